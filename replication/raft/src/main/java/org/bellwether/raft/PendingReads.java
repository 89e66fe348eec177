package org.bellwether.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/// Linearizable reads of this node's callers that are not served yet (Raft §8). Tickets rise, and
/// are confirmed and released in order, so a few numbers represent any number of reads.
///
/// A read is *confirmed* when it is known which entry must be applied first: the commit index of a
/// leader that proved, after the read arrived, that it still led. A read is *released* when that
/// entry is applied.
final class PendingReads {
    /// So many rounds of heartbeats, or requests for a read index, can be under way. Further reads
    /// share the next one.
    static final int OPEN_PROOFS_MAX = 32;

    private long newest;
    private long confirmedThrough;
    private final Deque<Confirmed> confirmed = new ArrayDeque<>();

    /// Tickets up to `ticket` need the state as of `index`.
    private record Confirmed(long ticket, long index) {}

    void add(long ticket) {
        if (ticket <= newest) throw new IllegalStateException("ticket " + ticket + " is not new");
        newest = ticket;
    }

    boolean hasUnconfirmed() {
        return confirmedThrough < newest;
    }

    long newest() {
        return newest;
    }

    void confirm(long ticket, long index) {
        if (ticket <= confirmedThrough) return;
        confirmedThrough = ticket;
        confirmed.addLast(new Confirmed(ticket, index));
    }

    /// Returns the highest ticket that may be served from the state after this entry; 0 if no
    /// further read is released.
    long release(long applied) {
        long ticket = 0;
        while (!confirmed.isEmpty() && confirmed.peekFirst().index <= applied) {
            ticket = confirmed.removeFirst().ticket;
        }
        return ticket;
    }
}
