package org.bellwether.node.reads;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingRead;
import org.bellwether.node.requests.TimeoutCheck;
import org.jspecify.annotations.Nullable;

/// Linearizable reads. Those of one loop turn share a ticket, and wait until Raft releases it.
///
/// A released ticket also proves how fresh this node is: its state shows every write that was acknowledged
/// before the ticket was issued. So the node regularly issues a ticket without reads. Its *staleness* is the
/// time since the newest released ticket was issued, by its own clock.
final class LinearizableReads {

    private List<PendingRead> currentTurn = new ArrayList<>();
    private final Deque<Batch> batches = new ArrayDeque<>();
    private int size;
    private long lastTicket;
    private boolean probing;
    private @Nullable Long freshAsOfNanos;

    private record Batch(long ticket, long issuedNanos, List<PendingRead> reads) {
        boolean isAnswered() {
            for (var read : reads) {
                if (!read.isAnswered()) return false;
            }
            return true;
        }
    }

    int size() {
        return size;
    }

    void add(PendingRead read) {
        currentTurn.add(read);
        size++;
    }

    /// Has a ticket issued at the end of this turn, to prove freshness. Returns false if a ticket is already out.
    boolean probeFreshness() {
        if (!batches.isEmpty() || !currentTurn.isEmpty()) return false;
        probing = true;
        return true;
    }

    /// Returns the ticket for the reads of this turn, or 0 if none is needed.
    long ticketForTurn(long nowNanos) {
        if (currentTurn.isEmpty() && !probing) return 0;
        probing = false;
        batches.addLast(new Batch(++lastTicket, nowNanos, currentTurn));
        currentTurn = new ArrayList<>();
        return lastTicket;
    }

    /// Hands over the reads of all tickets up to this one.
    ///
    /// @param serve gets one list per ticket; some reads in it may be answered already
    void release(long ticket, Consumer<? super List<PendingRead>> serve) {
        while (!batches.isEmpty() && batches.peekFirst().ticket <= ticket) {
            var batch = batches.removeFirst();
            freshAsOfNanos = batch.issuedNanos;
            size -= batch.reads.size();
            serve.accept(batch.reads);
        }
    }

    /// Answers overdue reads. Their tickets stay, since they may still prove freshness.
    void expire(TimeoutCheck now, Outcome late) {
        for (var batch : batches)
            PendingCall.expire(batch.reads, now, late);
        // If several tickets have no waiting reads, the newest is enough: it proves more.
        while (batches.size() > 1 && batches.getFirst().isAnswered())
            size -= batches.removeFirst().reads.size();
    }

    void answerAll(Outcome outcome) {
        var all = currentTurn;
        for (var batch : batches)
            all.addAll(batch.reads);
        currentTurn = new ArrayList<>();
        batches.clear();
        size = 0;
        PendingCall.answerAll(all, outcome);
    }

    /// Returns the time up to which this node is known to be fresh, or null if nothing was proven since its start.
    @Nullable
    Long freshAsOfNanos() {
        return freshAsOfNanos;
    }
}
