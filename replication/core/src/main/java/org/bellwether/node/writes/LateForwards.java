package org.bellwether.node.writes;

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

        Held(Forward forward, long nowNanos) {
            this.forward = forward;
            this.arrivedNanos = nowNanos;
            this.askedNanos = nowNanos;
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
            late.isWanted = _ -> true;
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
            late.isWanted = new TreeSet<>(answer.indexes())::contains;
            release(from);
        } else {
            late.answerNanosMax = 2 * nanos;
            late.askedNanos += nanos;
            ask(from, late);
        }
    }

    private void release(NodeId node) {
        var ofNode = held.get(node);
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

    /// Repeats the open questions. A node that never answers has no clients.
    void onHeartbeat() {
        long oldestNanos = parts.loop().nanoTime() - parts.limits().timeoutMillisMax() * 1_000_000L;
        for (var node : List.copyOf(held.keySet())) {
            for (var late : held.getOrDefault(node, new LinkedHashMap<>()).values()) {
                if (late.isWanted != null) continue;
                if (late.arrivedNanos - oldestNanos < 0)
                    late.isWanted = _ -> false;
                else
                    ask(node, late);
            }
            release(node);
        }
    }

    /// Called when the term has ended. The receiver refuses its forwards, and their nodes decide
    /// again.
    void releaseAll() {
        held.values()
                .forEach(ofNode -> ofNode.values().forEach(late -> late.isWanted = _ -> false));
        List.copyOf(held.keySet()).forEach(this::release);
    }
}
