package org.bellwether.resp.session;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Setting;
import org.bellwether.archive.exporting.DumpFile;
import org.bellwether.archive.exporting.SaveMark;
import org.bellwether.redis.dump.RdbFormat;
import org.bellwether.resp.session.SaveNote.Stage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Does this node's part of a [SaveNote]: it writes the [DumpFile], and reports the result. A node
/// without such a file has nothing to write. Used on the event loop.
public final class DumpWriter {
    private static final Logger log = LoggerFactory.getLogger(DumpWriter.class);

    private final RespNode node;
    private final KeyValueStore store;
    private final Supplier<List<Bytes>> functions;
    private boolean isBusy;
    /// A result that the note does not have yet.
    private @Nullable UnaryOperator<SaveNote> unreported;

    /// @param functions returns the code of all libraries
    public DumpWriter(RespNode node, Supplier<List<Bytes>> functions) {
        this.node = node;
        this.store = node.store();
        this.functions = functions;
    }

    /// Called when the settings have changed, and every second to repeat a failed step.
    public void proceed() {
        var file = node.conf().dump();
        if (isBusy || (file != null && !file.isOpen())) return;
        if (unreported != null) {
            report(unreported);
            return;
        }
        if (!SaveNote.existsIn(store.settings())) return;
        var note = SaveNote.of(store);
        var stage = note.unfinished().get(self());
        if (stage == null || stage == Stage.FAILED) return;
        if (file == null) {
            finish(note, true);
        } else if (stage == Stage.WRITING) {
            // The save has not ended before this start. It may have caused a crash.
            finish(note, false);
        } else {
            begin(file);
        }
    }

    private NodeId self() {
        return store.node().self().id();
    }

    /// The change of the note also makes this node catch up with the request.
    private void begin(DumpFile file) {
        isBusy = true;
        SaveNote.change(store, note -> note.with(self(), Stage.WRITING), (outcome, note) -> {
            if (outcome instanceof Outcome.Applied && note.unfinished().containsKey(self()))
                write(file, note);
            else
                isBusy = false;
        });
    }

    private void write(DumpFile file, SaveNote note) {
        var format = Objects
                .requireNonNull(RdbFormat.named(store.settings().get(Setting.RDB_FORMAT)));
        var usage = node.usage();
        long dataBytes = usage == null ? 0 : usage.bytes();
        var _ = Objects.requireNonNull(node.exports())
                .withSnapshot(functions, snapshot -> file.replace(snapshot,
                        new SaveMark(note.cluster(), snapshot.revision().number()), format,
                        dataBytes))
                .whenCompleteAsync((_, failure) -> {
                    if (failure == null)
                        log.info("saved {}", file.path());
                    else
                        log.warn("cannot save {}: {}", file.path(), rootOf(failure).toString());
                    finish(note, failure == null);
                }, node.loop());
    }

    private static Throwable rootOf(Throwable failure) {
        return failure.getCause() == null ? failure : rootOf(failure.getCause());
    }

    /// A later request needs a later file, so the result does not count for it.
    private void finish(SaveNote asked, boolean isSaved) {
        long seconds = store.clusterMillis() / 1000;
        report(note -> {
            if (note.number() != asked.number()) return note;
            return isSaved ? note.savedBy(self(), seconds) : note.with(self(), Stage.FAILED);
        });
    }

    private void report(UnaryOperator<SaveNote> result) {
        isBusy = true;
        unreported = result;
        SaveNote.change(store, result, (outcome, _) -> {
            isBusy = false;
            if (outcome instanceof Outcome.Applied) unreported = null;
        });
    }
}
