package org.bellwether.resp.session;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.archive.backups.BackupNote;
import org.bellwether.archive.exporting.DumpFile;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.session.SaveNote.Stage;
import org.jspecify.annotations.Nullable;

/// Asks for saves on a node with a [DumpFile], and answers `LASTSAVE` and `INFO` about them. Used on
/// the event loop.
///
/// A backup job copies a file as soon as these replies change, and each of its connections may
/// reach another node. So all nodes save, and all answer from the [SaveNote]. A save counts only
/// when every member's file has the writes that were acknowledged before the latest request.
public final class DumpSaves {
    /// A node of an earlier release never begins.
    private static final long BEGIN_SECONDS_MAX = 30;

    private final DumpFile file;
    private final KeyValueStore store;
    private final List<Consumer<@Nullable String>> waiters = new ArrayList<>();
    /// The number of the latest save when a client last got an error for another one.
    private long rejectedAfter = -1;
    private boolean isRewriteRejected;

    DumpSaves(DumpFile file, KeyValueStore store) {
        this.file = file;
        this.store = store;
    }

    /// Called for any request. `redis-cli` exits with 0 after an error, so a job may see it only in
    /// `INFO`.
    public void onErrorReply(Arguments request) {
        if (request.count() == 0) return;
        if (request.is(0, "bgsave") || request.is(0, "save"))
            rejectedAfter = SaveNote.of(store).number();
        isRewriteRejected |= request.is(0, "bgrewriteaof");
    }

    /// Whether a client has asked for an AOF, which no node writes.
    public boolean isRewriteRejected() {
        return isRewriteRejected;
    }

    /// Asks all members to save.
    ///
    /// @param backupIndex see [SaveNote]
    /// @param asked       is called once this node shows the request in its replies
    public void request(long backupIndex, Consumer<Outcome> asked) {
        SaveNote.change(store, last -> {
            var members = new TreeMap<NodeId, Stage>();
            store.cluster().members().forEach(peer -> members.put(peer.member().id(), Stage.ASKED));
            return new SaveNote(last.cluster(), last.number() + 1, nowSeconds(), lastSaveSeconds(),
                    backupIndex, 0, members);
        }, (outcome, _) -> {
            if (outcome instanceof Outcome.Applied)
                store.awaitCaughtUp(Consistency.LINEARIZABLE, RespRequest.TIMEOUT, asked::accept);
            else
                asked.accept(outcome);
        });
    }

    /// @param done gets the reason why the latest save has failed, or null once it has succeeded
    public void awaitEnd(Consumer<@Nullable String> done) {
        waiters.add(done);
        answerWaiters();
    }

    /// Called when the settings have changed, and every second.
    void answerWaiters() {
        if (waiters.isEmpty() || isInProgress()) return;
        var failure = failure();
        var ended = List.copyOf(waiters);
        waiters.clear();
        ended.forEach(done -> done.accept(failure));
    }

    private long nowSeconds() {
        return store.clusterMillis() / 1000;
    }

    /// Returns the members that have not saved. A node that was removed does not count.
    private List<ClusterView.Peer> unfinished(SaveNote note) {
        return store.cluster().members().stream()
                .filter(peer -> note.unfinished().containsKey(peer.member().id())).toList();
    }

    /// Returns why an unfinished member is not saving; null if it is.
    private @Nullable String obstacleOf(ClusterView.Peer peer, SaveNote note) {
        var stage = note.unfinished().get(peer.member().id());
        if (stage == Stage.FAILED) return "could not write its file; see its log";
        if (!peer.isUp()) return "is down";
        return stage == Stage.ASKED && nowSeconds() - note.askedSeconds() > BEGIN_SECONDS_MAX
                ? "has not begun to save"
                : null;
    }

    public boolean isInProgress() {
        var note = SaveNote.of(store);
        return unfinished(note).stream().anyMatch(peer -> obstacleOf(peer, note) == null);
    }

    private @Nullable String failure() {
        var note = SaveNote.of(store);
        for (var peer : unfinished(note)) {
            var obstacle = obstacleOf(peer, note);
            if (obstacle != null) return "the node " + peer.member().peer() + " " + obstacle;
        }
        return null;
    }

    public boolean hasFailed() {
        return rejectedAfter == SaveNote.of(store).number() || failure() != null;
    }

    /// Returns the time of the files. With a schedule, a save counts once its backup is verified.
    public long lastSaveSeconds() {
        var note = SaveNote.of(store);
        // Only one of several nodes has the imported file.
        if (note.number() == 0)
            return store.cluster().members().size() == 1 ? file.state().seconds() : 0;
        var backups = BackupNote.of(store.settings());
        boolean awaitsBackup = backups != null
                && backups.number(BackupNote.Field.FULL_INDEX) < note.backupIndex();
        return awaitsBackup || !unfinished(note).isEmpty()
                ? note.heldSeconds()
                : note.savedSeconds();
    }

    /// Returns the number of revisions that this node's file lacks.
    public long unsavedChanges() {
        var mark = file.state().mark();
        long saved = mark != null && mark.cluster().equals(store.cluster().id().toString())
                ? mark.revision()
                : 0;
        return Math.max(0, store.node().revision().number() - saved);
    }
}
