package org.bellwether.node.writes;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.bellwether.api.NodeId;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.PeerMessage.Forward;
import org.jspecify.annotations.Nullable;

/// Holds a forward that arrives long after its node last saw its clients, and asks that node which
/// of them are still there (ADR 4). The writes of the others are dropped.
///
/// Later forwards of the node wait behind it. To the rest of the write path, that is only a longer
/// delay in the network, so no write changes its place or is sent twice. And a wrong estimate of
/// the cluster's time costs one round trip.
final class LateForwards {
    private static final long DELAY_NANOS_MAX = ClientPresence.ABSENCE_MAX.toNanos();

    private final WriteParts parts;
    private final Receiver receiver;
    /// For each node by their IDs, in the order of their arrival.
    private final Map<NodeId, SequencedMap<Long, Held>> held = new LinkedHashMap<>();
    private long bytes;

    interface Receiver {
        /// @param isWanted tests the index of a write
        void accept(NodeId from, Forward forward, IntPredicate isWanted);
    }

    private static final class Held {
        final Forward forward;
        final long arrivedNanos;
        long askedNanos;
        /// It grows with each late answer, because a slow link must only make writes slower.
        long answerNanosMax = DELAY_NANOS_MAX;
        /// Null until the node has answered.
        @Nullable
        IntPredicate isWanted;
        /// When [#isWanted] was known to be right.
        long knownNanos;

        Held(Forward forward, long nowNanos) {
            this.forward = forward;
            this.arrivedNanos = nowNanos;
            this.askedNanos = nowNanos;
        }

        void decide(IntPredicate wanted, long nowNanos) {
            isWanted = wanted;
            knownNanos = nowNanos;
        }
    }

    LateForwards(WriteParts parts, Receiver receiver) {
        this.parts = parts;
        this.receiver = receiver;
    }

    long bytes() {
        return bytes;
    }

    private static long bytesOf(Forward forward) {
        return forward.commands().stream().mapToLong(command -> command.length).sum();
    }

    void received(NodeId from, Forward forward) {
        boolean isLate = forward.seenMillis() < parts.context().now().elapsedMillis()
                - ClientPresence.ABSENCE_MAX.toMillis();
        if (!isLate && (held.isEmpty() || !held.containsKey(from))) {
            receiver.accept(from, forward, _ -> true);
            return;
        }
        var late = new Held(forward, parts.loop().nanoTime());
        held.computeIfAbsent(from, _ -> new LinkedHashMap<>()).put(forward.id(), late);
        bytes += bytesOf(forward);
        if (isLate)
            ask(from, late);
        else
            late.decide(_ -> true, late.arrivedNanos);
    }

    private void ask(NodeId node, Held late) {
        parts.context().send(node, new PeerMessage.LateForward(late.forward.id(), late.askedNanos));
    }

    void received(NodeId from, PeerMessage.WantedWrites answer) {
        var ofNode = held.get(from);
        var late = ofNode == null ? null : ofNode.get(answer.id());
        if (late == null || late.isWanted != null || late.askedNanos != answer.askedNanos()) return;
        long nanos = parts.loop().nanoTime() - late.askedNanos;
        if (nanos <= late.answerNanosMax) {
            late.decide(new TreeSet<>(answer.indexes())::contains, late.askedNanos + nanos);
            release(from, nanos);
        } else {
            late.answerNanosMax = 2 * nanos;
            late.askedNanos += nanos;
            ask(from, late);
        }
    }

    /// @param roundTripNanos of the answer that has just come; otherwise 0
    private void release(NodeId node, long roundTripNanos) {
        var ofNode = held.get(node);
        if (ofNode != null && ofNode.firstEntry().getValue().isWanted != null)
            askAgainIfOutdated(node, ofNode.values(), DELAY_NANOS_MAX + 2 * roundTripNanos);
        while (ofNode != null && !ofNode.isEmpty()) {
            var first = ofNode.firstEntry().getValue();
            var isWanted = first.isWanted;
            if (isWanted == null) return;
            ofNode.pollFirstEntry();
            bytes -= bytesOf(first.forward);
            receiver.accept(node, first.forward, isWanted);
        }
        held.remove(node);
    }

    /// Clients can give up while their forward waits behind another.
    ///
    /// @param ageNanosMax grows with the link's delay, or the questions on a slow link would never end
    private void askAgainIfOutdated(NodeId node, Collection<Held> forwards, long ageNanosMax) {
        long now = parts.loop().nanoTime();
        for (var late : forwards) {
            if (late.isWanted == null || now - late.knownNanos <= ageNanosMax) continue;
            late.isWanted = null;
            late.askedNanos = now;
            ask(node, late);
        }
    }

    /// Repeats the open questions. A node that never answers has no clients.
    void onHeartbeat() {
        long now = parts.loop().nanoTime();
        long oldestNanos = now - parts.limits().timeoutMillisMax() * 1_000_000L;
        for (var node : List.copyOf(held.keySet())) {
            for (var late : held.getOrDefault(node, new LinkedHashMap<>()).values()) {
                if (late.isWanted != null) continue;
                if (late.arrivedNanos - oldestNanos < 0)
                    late.decide(_ -> false, now);
                else
                    ask(node, late);
            }
            release(node, 0);
        }
    }

    /// Called when the term has ended. The receiver refuses its forwards, and their nodes decide
    /// again.
    void releaseAll() {
        var all = new LinkedHashMap<>(held);
        held.clear();
        bytes = 0;
        all.forEach((node, ofNode) -> ofNode.values()
                .forEach(late -> receiver.accept(node, late.forward, _ -> false)));
    }
}
