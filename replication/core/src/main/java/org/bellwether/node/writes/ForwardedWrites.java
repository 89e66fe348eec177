package org.bellwether.node.writes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.bellwether.api.Ack;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.machine.Machine;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.InvariantChecks;
import org.bellwether.node.requests.KnownLeader;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.SentForward;
import org.bellwether.node.requests.SentRequests;
import org.bellwether.raft.Raft;
import org.bellwether.transport.Addressee;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.PeerMessage.Forward;

/// Forwards writes to the leader. Their callers then wait in [SentRequests].
///
/// This node sends a write again only if it has proof that the write never ran. It then goes before
/// all later writes ([WriteOrder]).
final class ForwardedWrites {
    /// The leader gives a write up this long before its deadline. The caller then learns that it
    /// was not applied, whereas this node could only say that it does not know.
    private static final long REPLY_NANOS = Duration.ofMillis(500).toNanos();
    /// A message has one timeout for all its writes.
    private static final long DEADLINE_SPREAD_NANOS = Duration.ofMillis(50).toNanos();

    private final Limits limits;
    private final Machine machine;
    private final WriteOrder order;
    private final NodeContext context;
    private final ClientPresence clients;
    private final SentRequests sent;
    private final Inbox inbox;
    /// Changes of the membership and transfers of leadership are not counted, because they may end
    /// only after later writes.
    private int unansweredWrites;
    private long unansweredBytes;

    ForwardedWrites(WriteParts parts, Inbox inbox, ClientPresence clients) {
        this.limits = parts.limits();
        this.machine = parts.machine();
        this.inbox = inbox;
        this.order = parts.order();
        this.sent = parts.sent();
        this.context = parts.context();
        this.clients = clients;
    }

    long unansweredBytes() {
        return unansweredBytes;
    }

    int unansweredWrites() {
        return unansweredWrites;
    }

    /// Takes the writes that may be forwarded now. The others wait until the leader has answered
    /// earlier ones, because its inbox must hold the writes of all other nodes. It may be smaller
    /// than the one here, with a smaller heap, but never smaller than that of [Limits#DEFAULT].
    ///
    /// @param nodes in the cluster
    List<PendingWrite> take(int nodes) {
        int commandsMax = Math.min(limits.inboxCommandsMax(), Limits.DEFAULT.inboxCommandsMax());
        int bytesMax = Math.min(limits.inboxBytesMax(), Limits.DEFAULT.inboxBytesMax());
        int count = Math.min(limits.forwardsMax(), commandsMax / 2 / nodes) - unansweredWrites;
        long bytes = bytesMax / 2 / nodes - unansweredBytes;
        return unansweredWrites > 0 && (count <= 0 || bytes <= 0)
                ? List.of()
                : inbox.take(count, Math.min(bytes, limits.entryBytesMax()));
    }

    /// Sends the writes in order. Consecutive writes share a message if they wait for the same
    /// acknowledgement, and about as long.
    void forward(Raft raft, List<PendingWrite> writes, long nowNanos) {
        var part = new ArrayList<PendingWrite>();
        long bytes = 0;
        for (var write : writes) {
            if (!part.isEmpty() && (!canShare(part.getFirst(), write)
                    || bytes + write.command.bytes > limits.entryBytesMax())) {
                send(raft, part, nowNanos);
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(write);
            bytes += write.command.bytes;
        }
        if (!part.isEmpty()) send(raft, part, nowNanos);
    }

    /// Writes with [Ack#ALL] travel alone, because the leader answers each at its own deadline.
    private static boolean canShare(PendingWrite one, PendingWrite next) {
        return one.ack == next.ack && one.ack != Ack.ALL
                && (one.command.change == null) == (next.command.change == null)
                && one.isPatient() == next.isPatient() && (one.isPatient()
                        || Math.abs(
                                one.deadlineNanos - next.deadlineNanos) <= DEADLINE_SPREAD_NANOS);
    }

    private void send(Raft raft, List<PendingWrite> writes, long nowNanos) {
        var leader = Objects.requireNonNull(raft.leader());
        var ack = writes.getFirst().ack;
        // The longest timeout counts. This node itself answers callers with a shorter one.
        long timeoutNanos = 0;
        long absentNanos = 0;
        long bytes = 0;
        var commands = new ArrayList<byte[]>(writes.size());
        var callers = new ArrayList<Forward.Caller>(writes.size());
        for (var write : writes) {
            timeoutNanos = Math.max(timeoutNanos, write.deadlineNanos - nowNanos);
            timeoutNanos = Math.max(timeoutNanos, write.patienceNanos());
            absentNanos = Math.max(absentNanos, clients.absentNanos(write));
            callers.add(new Forward.Caller(write.isPatient(), write.pipelineId()));
            commands.add(write.command.encoded());
            bytes += write.command.bytes;
        }
        // The leader answers at its deadline, and the reply must arrive before the caller's.
        boolean changesTables = writes.getFirst().command.change == null;
        if (ack == Ack.ALL)
            timeoutNanos -= timeoutNanos / 4;
        else if (changesTables && !writes.getFirst().isPatient())
            timeoutNanos -= Math.min(timeoutNanos / 4, REPLY_NANOS);
        int millis = Math.clamp(timeoutNanos / 1_000_000, 1, limits.timeoutMillisMax());
        var message = new Forward(sent.nextId(), Addressee.leaderOf(raft.term()), millis, ack,
                commands,
                changesTables
                        ? sent.oldestUnanswered()
                        : Forward.NO_RECEIPTS,
                changesTables ? callers : List.of(),
                changesTables && !machine.isBelowFloor()
                        ? context.now().elapsedMillis() - absentNanos / 1_000_000
                        : Forward.UNSEEN);
        // Later writes must not wait for a transfer of leadership: its reply comes only after the
        // next leader has served them.
        var unanswered = new Unanswered(raft.term(), changesTables ? writes.size() : 0, bytes);
        sent.add(
                new SentForward(message, new KnownLeader(leader, raft.term()), writes, unanswered));
        context.send(leader, message);
    }

    /// The leader repeats a question that gets no answer.
    void answer(NodeId leader, PeerMessage.LateForward question) {
        if (clients.isSettling()) return;
        var wanted = sent.indexesIn(question.id(), write -> !write.isAnswered()
                && !write.isCancelled(false) && clients.absentNanos(write) == 0);
        context.send(leader,
                new PeerMessage.WantedWrites(question.id(), question.askedNanos(), wanted));
    }

    void checkInvariants(InvariantChecks checks) {
        var sizes = sent.forwardedWrites().filter(write -> write.command.change == null)
                .mapToLong(write -> write.command.bytes).summaryStatistics();
        checks.expectTotal(unansweredWrites, "the forwarded writes", sizes.getCount());
        checks.expectTotal(unansweredBytes, "the bytes of forwarded writes", sizes.getSum());
    }

    /// Counts the writes of one message from now until they are settled. They hold back later ones.
    private final class Unanswered implements SentForward.Sender {
        private final long term;
        private final int writes;
        private final long bytes;

        Unanswered(long term, int writes, long bytes) {
            this.term = term;
            this.writes = writes;
            this.bytes = bytes;
            if (writes == 0) return;
            unansweredWrites += writes;
            unansweredBytes += bytes;
            order.sent(term);
        }

        @Override
        public void repeat(PendingWrite write) {
            inbox.repeat(write);
        }

        @Override
        public void onRefused(PendingWrite write) {
            inbox.putBack(write, false);
            order.refused(term);
        }

        @Override
        public void onSettled() {
            if (writes == 0) return;
            unansweredWrites -= writes;
            unansweredBytes -= bytes;
            order.settled();
        }
    }
}
