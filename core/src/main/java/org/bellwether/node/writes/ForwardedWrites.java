package org.bellwether.node.writes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.bellwether.api.Ack;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.PeerMessage.Answer;
import org.bellwether.transport.PeerMessage.Forward;
import org.bellwether.transport.PeerMessage.ForwardReply;
import org.jspecify.annotations.Nullable;

/// Writes that pass through another node: those that this node forwarded to the leader, and the replies to those
/// that other nodes forwarded to it.
///
/// This node never sends a write again if its outcome is unknown. When the link to the leader closes, all
/// unanswered writes are *unknown* at once, and their clients decide. Only a write that the leader refused,
/// because it no longer leads, goes to the next leader, before all later writes ([WriteOrder]).
final class ForwardedWrites {
    private final Limits limits;
    private final WriteOrder order;
    private final BiConsumer<NodeId, PeerMessage> send;
    private final Map<Long, Sent> sent = new LinkedHashMap<>();
    /// Without changes of the membership, and transfers of leadership: those may end only after later writes.
    private int unansweredWrites;
    private long unansweredBytes;
    private long lastId;

    /// Replies that leave at the end of this turn.
    private final Map<Origin, List<Answer>> replies = new LinkedHashMap<>();

    /// A message that was sent to a leader.
    private static final class Sent {
        final NodeId to;
        final long term;
        final List<PendingWrite> writes;
        final long bytes;
        /// When this node learned of a leader of a later term; null while there is none.
        @Nullable
        Long newLeaderNanos;

        Sent(NodeId to, long term, List<PendingWrite> writes, long bytes) {
            this.to = to;
            this.term = term;
            this.writes = writes;
            this.bytes = bytes;
        }

        /// Whether later writes must wait while a former leader has this message. They must not wait for a transfer of
        /// leadership: its reply comes only after the next leader has served them.
        boolean holdsBack() {
            return writes.getFirst().change == null;
        }
    }

    /// A message that another node sent to this one.
    private record Origin(NodeId node, long id) {}

    /// @param firstId above all IDs that this node has ever used, also before a restart
    ForwardedWrites(Limits limits, long firstId, WriteOrder order,
            BiConsumer<NodeId, PeerMessage> send) {
        this.limits = limits;
        this.order = order;
        this.lastId = firstId;
        this.send = send;
    }

    int unansweredWrites() {
        return unansweredWrites;
    }

    boolean isWaiting() {
        return !sent.isEmpty();
    }

    /// Takes the writes that may be forwarded now. The others wait until the leader has answered earlier ones, because its
    /// inbox must hold the writes of all other nodes. It may be smaller than the one here, with a smaller heap, but never
    /// smaller than that of [Limits#DEFAULT].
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

    /// Sends the writes in order. Consecutive writes share a message if they wait for the same acknowledgement.
    void forward(Raft core, List<PendingWrite> writes, long nowNanos) {
        var part = new ArrayList<PendingWrite>();
        long bytes = 0;
        for (var write : writes) {
            if (!part.isEmpty() && (!canShare(part.getLast(), write)
                    || bytes + write.bytes > limits.entryBytesMax())) {
                send(core, part, nowNanos);
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(write);
            bytes += write.bytes;
        }
        if (!part.isEmpty()) send(core, part, nowNanos);
    }

    /// Writes with [Ack#ALL] travel alone, because the leader answers each at its own deadline.
    private static boolean canShare(PendingWrite one, PendingWrite next) {
        return one.ack == next.ack && one.ack != Ack.ALL
                && (one.change == null) == (next.change == null);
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
            commands.add(write.encoded());
            bytes += write.bytes;
        }
        // The leader answers at its deadline, and the reply must arrive before the caller's.
        if (ack == Ack.ALL) timeoutNanos -= timeoutNanos / 4;
        long id = ++lastId;
        var forward = new Sent(leader, core.term(), writes, bytes);
        sent.put(id, forward);
        if (forward.holdsBack()) {
            unansweredWrites += writes.size();
            unansweredBytes += bytes;
        }
        if (forward.holdsBack()) order.sent(forward.term);
        int millis = Math.clamp(timeoutNanos / 1_000_000, 1, limits.timeoutMillisMax());
        send.accept(leader, new Forward(id, order.hops(forward.term), millis, ack, commands));
    }

    /// @return writes that must be sent again, because the receiver no longer leads
    List<PendingWrite> received(NodeId from, ForwardReply reply) {
        var forward = sent.get(reply.id());
        if (forward == null || !forward.to.equals(from)) return List.of();
        var refused = new ArrayList<PendingWrite>(0);
        for (var answer : reply.answers()) {
            if (answer.index() < 0 || answer.index() >= forward.writes.size()) continue;
            var write = forward.writes.get(answer.index());
            if (answer.outcome() instanceof Outcome.NotLeader) {
                order.refused(forward.term);
                var again = write.resendAfterRefusal(reply.id());
                if (again != null) refused.add(again);
            } else {
                write.answer(answer.outcome());
            }
        }
        removeIfAnswered(reply.id(), forward);
        return refused;
    }

    private void removeIfAnswered(long id, Sent forward) {
        for (var write : forward.writes) {
            if (!write.isAnswered()) return;
        }
        sent.remove(id);
        if (!forward.holdsBack()) return;
        unansweredWrites -= forward.writes.size();
        unansweredBytes -= forward.bytes;
        order.settled();
    }

    void linkClosed(NodeId peer) {
        abandon(forward -> forward.to.equals(peer),
                "the link to the leader closed after the write was forwarded");
    }

    void abandonAll(String why) {
        abandon(_ -> true, why);
    }

    private void abandon(Predicate<Sent> which, String why) {
        var unknown = new Outcome.Unknown(why);
        for (var entry : List.copyOf(sent.entrySet())) {
            if (!which.test(entry.getValue())) continue;
            PendingCall.answerAll(entry.getValue().writes, unknown);
            removeIfAnswered(entry.getKey(), entry.getValue());
        }
    }

    /// Stops waiting for former leaders that do not answer, because later writes wait for their replies. A former
    /// leader that handed over does answer, once it has applied its last entries.
    ///
    /// @param term    of the current leader
    /// @param silence time since the last message from a node
    /// @param timeout for the reply, and for the silence
    void giveUpFormerLeaders(long term, Function<NodeId, Duration> silence, Duration timeout,
            long nowNanos) {
        abandon(forward -> {
            if (forward.term == term) return false;
            if (forward.newLeaderNanos == null) forward.newLeaderNanos = nowNanos;
            return nowNanos - forward.newLeaderNanos > timeout.toNanos()
                    || silence.apply(forward.to).compareTo(timeout) > 0;
        }, "the leader was replaced before it answered");
    }

    void postpone(long nanos) {
        for (var forward : sent.values())
            PendingCall.postpone(forward.writes, nanos);
    }

    void expire(long nowNanos) {
        var late = new Outcome.Unknown("the leader did not answer in time");
        for (var entry : List.copyOf(sent.entrySet())) {
            PendingCall.expire(entry.getValue().writes, nowNanos, late);
            removeIfAnswered(entry.getKey(), entry.getValue());
        }
    }

    /// Adds the outcome of a write that another node forwarded to this one.
    ///
    /// @param id    of the forward
    /// @param index of the write in it
    void addReply(NodeId origin, long id, int index, Outcome outcome) {
        replies.computeIfAbsent(new Origin(origin, id), _ -> new ArrayList<>())
                .add(new Answer(index, outcome));
    }

    void sendReplies() {
        if (replies.isEmpty()) return;
        replies.forEach((to, answers) -> send.accept(to.node, new ForwardReply(to.id, answers)));
        replies.clear();
    }
}
