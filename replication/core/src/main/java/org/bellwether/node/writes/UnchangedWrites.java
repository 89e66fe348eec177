package org.bellwether.node.writes;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.bellwether.api.Outcome;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.RequestId;
import org.bellwether.node.requests.TimeoutCheck;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.storage.AppliedState;
import org.bellwether.transport.Addressee;

/// Executed writes that have changed nothing, such as failed attempts at a lock. They take no entry
/// and no sync, but their outcomes show the state at the end of the leader's log. So they wait for two
/// proofs, like a linearizable read:
///
/// * That state exists: the last entry before them is committed.
/// * It was the latest one: a majority has answered this leader after they arrived, either by a round
///   of heartbeats or by committing a later entry of the same term. With three voters, a write
///   from a replica brings this proof along, because it names the term in which the replica sent it.
///
/// If a later term comes first, no write behind them has taken effect, so they run again.
final class UnchangedWrites {
    private static final Outcome NOT_CONFIRMED = Inbox.LOST_WITH_LEADERSHIP;

    private final Inbox inbox;
    private final NodeContext context;
    private final AppliedState tables;
    private final LeaderReads reads;
    private final WriteSafeguards safeguards;
    private final Deque<Batch> batches = new ArrayDeque<>();
    private long bytes;

    private static final class Batch {
        /// The end of the log when the writes were executed.
        final Position after;
        final ExecutedWrites writes;
        final long bytes;
        boolean isConfirmed;

        Batch(Position after, ExecutedWrites writes, long bytes) {
            this.after = after;
            this.writes = writes;
            this.bytes = bytes;
        }
    }

    UnchangedWrites(NodeContext context, AppliedState tables, LeaderReads reads,
            WriteSafeguards safeguards, Inbox inbox) {
        this.inbox = inbox;
        this.context = context;
        this.tables = tables;
        this.reads = reads;
        this.safeguards = safeguards;
    }

    boolean hasCallers() {
        for (var batch : batches) {
            if (!PendingCall.areAnswered(batch.writes.callers())) return true;
        }
        return false;
    }

    /// Returns the memory of the waiting outcomes.
    long bytes() {
        return bytes;
    }

    /// Whether writes wait that no entry follows.
    boolean areLast(Raft raft) {
        return !batches.isEmpty() && batches.getLast().after.equals(raft.last());
    }

    void add(Raft raft, ExecutedWrites writes, long heldBytes) {
        var batch = new Batch(raft.last(), writes, heldBytes);
        batches.addLast(batch);
        bytes += heldBytes;
        batch.isConfirmed = areConfirmedBySenders(raft, writes);
        if (batch.isConfirmed)
            applied(new Position(raft.term(), tables.appliedIndex()));
        else
            safeguards.confirmLeadership(reads, outcome -> confirmed(batch, outcome));
    }

    private static boolean areConfirmedBySenders(Raft raft, ExecutedWrites writes) {
        var thisLeader = Addressee.leaderOf(raft.term());
        for (var write : writes.callers()) {
            if (!(write.id instanceof RequestId.Forwarded id) || !write.addressee.equals(thisLeader)
                    || !raft.isConfirmedBy(id.node()))
                return false;
        }
        return true;
    }

    private void confirmed(Batch batch, Outcome outcome) {
        var raft = context.raft();
        if (raft == null || !raft.leads() || raft.term() != batch.after.term()) return;
        batch.isConfirmed = true;
        if (!(outcome instanceof Outcome.Applied))
            PendingCall.answerAll(batch.writes.callers(), outcome);
        applied(new Position(raft.term(), tables.appliedIndex()));
    }

    /// Called before the callers of an applied entry get their outcomes, which keeps all in order.
    void applying(Position at) {
        while (!batches.isEmpty()) {
            var first = batches.getFirst();
            if (at.term() > first.after.term()) {
                removeFirst().callers().forEach(inbox::repeat);
            } else if (at.term() == first.after.term() && at.index() > first.after.index()) {
                removeFirst().answerAll();
            } else {
                return;
            }
        }
    }

    void applied(Position at) {
        applying(at);
        while (!batches.isEmpty() && batches.getFirst().isConfirmed
                && batches.getFirst().after.equals(at))
            removeFirst().answerAll();
    }

    private ExecutedWrites removeFirst() {
        var first = batches.removeFirst();
        bytes -= first.bytes;
        return first.writes;
    }

    void expire(TimeoutCheck now) {
        for (var batch : List.copyOf(batches))
            for (var write : batch.writes.callers())
                if (!write.isTimedByOrigin() && write.isOverdue(now)) write.answer(NOT_CONFIRMED);
    }

    void abandon() {
        while (!batches.isEmpty())
            PendingCall.answerAll(removeFirst().callers(), NOT_CONFIRMED);
    }

    void checkInvariants() {
        context.checks().expectTotal(bytes, "the bytes of writes without changes",
                batches.stream().mapToLong(batch -> batch.bytes).sum());
    }
}
