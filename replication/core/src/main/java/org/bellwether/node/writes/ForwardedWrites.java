package org.bellwether.node.writes;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.node.requests.InFlightRequests;
import org.bellwether.node.requests.KnownLeader;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.SentForward;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.PeerMessage.Forward;
import org.bellwether.transport.PeerMessage.ForwardReply;

/// Forwards writes to the leader, and passes its replies to their callers, which wait in
/// [InFlightRequests].
///
/// This node never sends a write again if its outcome is unknown. Only a write that the leader
/// refused, because it no longer leads, goes to the next leader, before all later writes
/// ([WriteOrder]).
final class ForwardedWrites {
    private final Limits limits;
    private final WriteOrder order;
    private final BiConsumer<NodeId, PeerMessage> send;
    private final InFlightRequests inFlight;
    /// Without changes of the membership, and transfers of leadership: those may end only after
    /// later writes.
    private int unansweredWrites;
    private long unansweredBytes;
    private long lastId;

    /// @param firstId above all IDs that this node has ever used, also before a restart
    ForwardedWrites(Limits limits, long firstId, WriteOrder order, InFlightRequests inFlight,
            BiConsumer<NodeId, PeerMessage> send) {
        this.limits = limits;
        this.order = order;
        this.inFlight = inFlight;
        this.lastId = firstId;
        this.send = send;
    }

    int unansweredWrites() {
        return unansweredWrites;
    }

    /// Takes the writes that may be forwarded now. The others wait until the leader has answered
    /// earlier ones, because its inbox must hold the writes of all other nodes. It may be smaller
    /// than the one here, with a smaller heap, but never smaller than that of [Limits#DEFAULT].
    ///
    /// @param nodes in the cluster
    List<PendingWrite> takeFrom(Inbox inbox, int nodes) {
        int commandsMax = Math.min(limits.inboxCommandsMax(), Limits.DEFAULT.inboxCommandsMax());
        int bytesMax = Math.min(limits.inboxBytesMax(), Limits.DEFAULT.inboxBytesMax());
        int count = Math.min(limits.forwardsMax(), commandsMax / 2 / nodes) - unansweredWrites;
        long bytes = bytesMax / 2 / nodes - unansweredBytes;
        return unansweredWrites > 0 && (count <= 0 || bytes <= 0)
                ? List.of()
                : inbox.take(count, Math.min(bytes, limits.entryBytesMax()));
    }

    /// Sends the writes in order. Consecutive writes share a message if they wait for the same
    /// acknowledgement.
    void forward(Raft core, List<PendingWrite> writes, long nowNanos) {
        var part = new ArrayList<PendingWrite>();
        long bytes = 0;
        for (var write : writes) {
            if (!part.isEmpty() && (!canShare(part.getLast(), write)
                    || bytes + write.command.bytes > limits.entryBytesMax())) {
                send(core, part, nowNanos);
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(write);
            bytes += write.command.bytes;
        }
        if (!part.isEmpty()) send(core, part, nowNanos);
    }

    /// Writes with [Ack#ALL] travel alone, because the leader answers each at its own deadline.
    private static boolean canShare(PendingWrite one, PendingWrite next) {
        return one.ack == next.ack && one.ack != Ack.ALL
                && (one.command.change == null) == (next.command.change == null);
    }

    private void send(Raft core, List<PendingWrite> writes, long nowNanos) {
        var leader = Objects.requireNonNull(core.leader());
        var ack = writes.getFirst().ack;
        // The longest timeout counts. This node itself answers callers with a shorter one.
        long timeoutNanos = 0;
        long bytes = 0;
        var commands = new ArrayList<byte[]>(writes.size());
        for (var write : writes) {
            timeoutNanos = Math.max(timeoutNanos, write.deadlineNanos - nowNanos);
            commands.add(write.command.encoded());
            bytes += write.command.bytes;
        }
        // The leader answers at its deadline, and the reply must arrive before the caller's.
        if (ack == Ack.ALL) timeoutNanos -= timeoutNanos / 4;
        long id = ++lastId;
        inFlight.addForward(new SentForward(id, new KnownLeader(leader, core.term()), writes,
                holdBackLaterWrites(writes, bytes, core)));
        int millis = Math.clamp(timeoutNanos / 1_000_000, 1, limits.timeoutMillisMax());
        send.accept(leader, new Forward(id, order.hops(core.term()), millis, ack, commands));
    }

    /// Counts a message as unanswered, and returns the task that undoes this. Later writes must not
    /// wait for a transfer of leadership: its reply comes only after the next leader has served
    /// them.
    private Runnable holdBackLaterWrites(List<PendingWrite> writes, long bytes, Raft core) {
        if (writes.getFirst().command.change != null) return () -> {
        };
        unansweredWrites += writes.size();
        unansweredBytes += bytes;
        order.sent(core.term());
        return () -> {
            unansweredWrites -= writes.size();
            unansweredBytes -= bytes;
            order.settled();
        };
    }

    /// @return writes that must be sent again, because the receiver no longer leads
    List<PendingWrite> received(NodeId from, ForwardReply reply) {
        var forward = inFlight.forward(reply.id());
        if (forward == null || !forward.leader.node().equals(from)) return List.of();
        var refused = new ArrayList<PendingWrite>(0);
        for (var answer : reply.answers()) {
            if (answer.index() < 0 || answer.index() >= forward.callers.size()) continue;
            var write = forward.callers.get(answer.index());
            if (answer.outcome() instanceof Outcome.NotLeader) {
                order.refused(forward.leader.term());
                var again = write.resendAfterRefusal(reply.id());
                if (again != null) refused.add(again);
            } else {
                write.answer(answer.outcome());
            }
        }
        inFlight.removeIfAnswered(forward);
        return refused;
    }
}
