package org.bellwether.node.writes;

import java.util.ArrayList;
import org.bellwether.api.Command;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.Write;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// Forwards the waiting writes to the leader. Without a leader, they wait until their deadlines.
record FollowerWrites(WriteParts parts, WriteStages stages) implements WriteRole {
    /// More than a frame adds to a single forwarded write.
    private static final int FRAME_FIELDS_BYTES = 128;

    @Override
    public void enqueue(PendingWrite write) {
        stages.inbox.add(write);
    }

    @Override
    public Execution execution() {
        return Execution.NONE;
    }

    @Override
    public void dispatch(Raft raft) {
        var leader = raft.leader();
        if (stages.inbox.isEmpty() || leader == null || !parts.transport().isLinked(leader)) return;
        if (parts.context().isUnderstoodBy(leader) && !parts.order().holdsBack(raft.term()))
            forward(raft, leader);
    }

    /// Whether earlier writes may still return to the inbox. Later ones must not overtake them.
    boolean awaitsEarlierWrites(long term) {
        boolean isInDoubt = parts.sent().hasFencedForwards() || stages.hasExecutedCallers();
        return parts.order().holdsBack(term) || (isInDoubt && parts.order().holdsBackInDoubt());
    }

    /// Stops of scripts and renewals of leases pass the other writes, because a script holds those up.
    /// It also holds up a fence, which the leader confirms only after the writes that it has received.
    private void forward(Raft raft, NodeId leader) {
        var accepted = new ArrayList<PendingWrite>();
        var taken = new ArrayList<>(stages.inbox.takeStops());
        if (!awaitsEarlierWrites(raft.term()))
            taken.addAll(stages.forwarded.take(raft.membership().members().size()));
        taken.addAll(stages.inbox.takeRenewals());
        long nowNanos = parts.loop().nanoTime();
        for (var write : taken) {
            if (write.dropIfUnwanted(parts.loop())
                    || stages.clients.dropIfAbandoned(write, nowNanos))
                continue;
            var refusal = refusalToForward(write.command);
            // `bell upgrade` must reach the leader itself, to learn which binary that runs.
            if (write.addressee.isSent() || write.command.change instanceof Command.Upgrade) {
                write.answer(new Outcome.NotLeader(raft.membership().find(leader)));
            } else if (refusal != null) {
                write.answer(new Outcome.Refused(refusal));
            } else {
                accepted.add(write);
            }
        }
        stages.forwarded.forward(raft, accepted, nowNanos);
        if (!taken.isEmpty() && !stages.inbox.isEmpty()) parts.context().scheduleTurn();
    }

    /// The limits may have fallen since the write arrived. A leader ignores a frame above its own
    /// limit, so the write would be offered for ever.
    private @Nullable Refusal refusalToForward(Write write) {
        int bytesMax = parts.context().writeLimits().frameBytesMax() - FRAME_FIELDS_BYTES;
        return write.bytes > bytesMax
                ? new Refusal.OverLimit("encoded write", write.bytes, bytesMax, "bytes")
                : null;
    }
}
