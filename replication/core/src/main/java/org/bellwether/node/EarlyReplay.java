package org.bellwether.node;

import java.time.Duration;
import java.util.List;
import org.bellwether.machine.MutationPayload;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// Replays a write in pieces before its last entry is committed. That can take seconds, and reads wait
/// for every committed entry. The leader holds the commit back until it is ready, so reads go on
/// meanwhile, and see the state before the write.
final class EarlyReplay {
    private final LocalState state;
    private final Loop loop;
    private final NodeContext context;
    private final EntrySlicer slicer;
    /// The newest last piece in the log.
    private @Nullable Entry entry;
    private boolean isReady;
    private boolean isScheduled;

    EarlyReplay(LocalState state, Loop loop, NodeContext context, EntrySlicer slicer) {
        this.state = state;
        this.loop = loop;
        this.context = context;
        this.slicer = slicer;
    }

    void appended(List<Entry> entries) {
        for (var each : entries) {
            if (each.kind() == Entry.Kind.COMMANDS && MutationPayload.isLastPiece(each.payload())) {
                entry = each;
                isReady = false;
            }
        }
    }

    /// Called when the log has lost its entries from this index on.
    void truncated(long fromIndex) {
        if (entry == null || entry.index() < fromIndex) return;
        entry = null;
        slicer.cancel();
    }

    /// Starts the replay once all earlier entries are applied. Called after each Raft event.
    ///
    /// @return the index of the entry whose commit should wait; 0 for none
    long proceed(Raft raft) {
        if (entry != null && entry.index() <= raft.commitIndex()) entry = null;
        if (entry == null || isReady || state.storage().isCongested()) return 0;
        if (!isScheduled && isNext(entry, raft)) {
            isScheduled = true;
            loop.schedule(Duration.ZERO, () -> context.guard(this::runTurn));
        }
        return entry.index();
    }

    private boolean isNext(Entry last, Raft raft) {
        long before = last.index() - 1;
        return raft.commitIndex() == before && state.storage().appliedIndex() == before
                && !state.machine().isSettling();
    }

    private void runTurn() {
        isScheduled = false;
        var raft = context.raft();
        if (raft == null || entry == null || !isNext(entry, raft)) return;
        isReady = slicer.prepare(entry) != null;
        context.scheduleTurn();
    }
}
