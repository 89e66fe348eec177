package org.bellwether.resp.session;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.Setting;
import org.bellwether.archive.backups.BackupNote;
import org.bellwether.archive.exporting.DumpFile;
import org.bellwether.archive.exporting.Exports;
import org.bellwether.archive.exporting.SaveMark;
import org.bellwether.redis.dump.RdbFormat;
import org.bellwether.redis.toolkit.Arguments;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs `SAVE` and `BGSAVE` on a node with a [DumpFile], and answers `LASTSAVE` and `INFO` about it.
/// Used on the event loop.
///
/// A backup job copies the file as soon as these replies change. So a save has all writes that
/// were acknowledged before its request: a request during a save gets another one, and the replies
/// change only after the last.
public final class DumpSaves {
    private static final Logger log = LoggerFactory.getLogger(DumpSaves.class);

    private final DumpFile file;
    private final KeyValueStore store;
    private final Exports exports;
    private final Executor loop;
    /// The requests that wait for this node to catch up.
    private int starting;
    private boolean isWriting;
    /// The save that begins when the file is free.
    private @Nullable PendingSave next;
    /// The reply to `LASTSAVE` until the latest request has succeeded.
    private long heldSeconds;
    private LastResult last = LastResult.NONE;
    private boolean isSaveRejected;
    private boolean isRewriteRejected;

    /// The fate of the latest request since the start.
    private enum LastResult {
        NONE, ACCEPTED, FAILED
    }

    /// @param error completes with the reply to a failure, or an empty text
    private record PendingSave(long backupIndex, Supplier<List<Bytes>> functions,
            CompletableFuture<String> error) {}

    DumpSaves(DumpFile file, KeyValueStore store, Exports exports, Executor loop) {
        this.file = file;
        this.store = store;
        this.exports = exports;
        this.loop = loop;
    }

    /// Called when a request arrives. Either [#onRefused] or [#save] must follow.
    public void onRequest() {
        heldSeconds = lastSaveSeconds();
        starting++;
    }

    public void onRefused() {
        starting--;
        last = LastResult.FAILED;
    }

    /// Called for any request. `redis-cli` exits with 0 after an error, so a job may see it only in
    /// `INFO`.
    public void onErrorReply(Arguments request) {
        if (request.count() == 0) return;
        isSaveRejected |= request.is(0, "bgsave") || request.is(0, "save");
        isRewriteRejected |= request.is(0, "bgrewriteaof");
    }

    /// Whether a client has asked for an AOF, which no node writes.
    public boolean isRewriteRejected() {
        return isRewriteRejected;
    }

    /// Called when this node has all writes from before the request.
    ///
    /// @param backupIndex see [SaveMark]
    /// @param functions   returns the code of all libraries
    /// @return completes on the loop, with an error reply or an empty text
    public CompletableFuture<String> save(long backupIndex, Supplier<List<Bytes>> functions) {
        starting--;
        var error = next == null ? new CompletableFuture<String>() : next.error;
        next = new PendingSave(backupIndex, functions, error);
        last = LastResult.ACCEPTED;
        isSaveRejected = false;
        writeNext();
        return error;
    }

    private void writeNext() {
        var save = next;
        if (isWriting || save == null) return;
        next = null;
        isWriting = true;
        var cluster = store.cluster().id().toString();
        long previousSeconds = heldSeconds;
        var format = Objects
                .requireNonNull(RdbFormat.named(store.settings().get(Setting.RDB_FORMAT)));
        long dataBytes = dataBytes();
        var _ = exports.withSnapshot(save.functions, snapshot -> file.replace(snapshot,
                new SaveMark(cluster, snapshot.revision().number(), save.backupIndex,
                        previousSeconds),
                format, dataBytes))
                .whenCompleteAsync((_, failure) -> onWritten(save, failure), loop);
    }

    private long dataBytes() {
        var keys = store.statistics();
        var usage = keys == null ? null : keys.usage();
        return usage == null ? 0 : usage.bytes();
    }

    private void onWritten(PendingSave save, @Nullable Throwable failure) {
        isWriting = false;
        if (failure != null && next == null) last = LastResult.FAILED;
        writeNext();
        if (failure == null) {
            log.info("saved {}", file.path());
            save.error.complete("");
            return;
        }
        var cause = failure;
        while (cause.getCause() != null)
            cause = cause.getCause();
        var why = "cannot save " + file.path() + ": " + cause;
        log.warn("{}", why);
        save.error.complete("ERR " + why);
    }

    public boolean isInProgress() {
        return starting > 0 || isWriting;
    }

    public boolean hasFailed() {
        if (isSaveRejected) return true;
        return last == LastResult.NONE ? file.state().hasFailed() : last == LastResult.FAILED;
    }

    /// Returns the time of the file. With a schedule, a save counts once its backup is verified.
    public long lastSaveSeconds() {
        if (isInProgress() || last == LastResult.FAILED) return heldSeconds;
        var state = file.state();
        var mark = ownMark(state);
        var backups = BackupNote.of(store.settings());
        return mark != null && backups != null
                && backups.number(BackupNote.Field.FULL_INDEX) < mark.backupIndex()
                        ? mark.previousSeconds()
                        : state.seconds();
    }

    /// Returns the number of revisions that the file lacks.
    public long unsavedChanges() {
        var mark = ownMark(file.state());
        return Math.max(0, store.node().revision().number() - (mark == null ? 0 : mark.revision()));
    }

    private @Nullable SaveMark ownMark(DumpFile.State state) {
        var mark = state.mark();
        return mark != null && mark.cluster().equals(store.cluster().id().toString()) ? mark : null;
    }
}
