package org.bellwether.node.reads;

import java.util.ArrayDeque;
import java.util.Deque;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.raft.Raft;

/// While the lease holds, the leader serves reads without a heartbeat round, because no other node
/// can have been elected (thesis §6.4.1, ADR 12).
///
/// The lease starts when the leader *sends* a heartbeat round that a majority of voters then
/// answers. The arrival time of the answers proves nothing: they may have waited while this process
/// was paused. Each of these voters is bound by the lease: it grants no vote for one election
/// timeout by its own clock. [ClusterConfig#lease] is shorter than that, even if clock rates differ
/// by 10 %. [Raft] has no clock, so this class records when each round was sent.
///
/// Not final: a test overrides a method to plant a bug, which the simulation must find.
public class Lease {
    /// Limit for rounds without an answer. A leader with more of them has no lease anyway.
    private static final int ROUNDS_MAX = 64;

    private final Deque<Round> sent = new ArrayDeque<>();
    private long term;
    private long newestRound;
    /// The latest round that a majority answered; 0 if there is no lease.
    private long confirmedRound;
    private long startNanos;

    private record Round(long number, long nanos) {}

    /// Called after each event that Raft has handled, before its messages are sent.
    ///
    /// @param beganNanos when Raft got the event, which is before its messages were sent
    public void afterEvent(Raft raft, long beganNanos) {
        if (term != raft.term() || !raft.leads()) {
            sent.clear();
            newestRound = 0;
            confirmedRound = 0;
            term = raft.term();
        }
        if (raft.round() > newestRound) {
            newestRound = raft.round();
            if (sent.size() == ROUNDS_MAX) sent.removeFirst();
            sent.addLast(new Round(newestRound, beganNanos));
        }
        long echoed = raft.leaseRound();
        if (echoed < confirmedRound) confirmedRound = 0;
        while (!sent.isEmpty() && sent.peekFirst().number <= echoed) {
            var round = sent.removeFirst();
            confirmedRound = round.number;
            startNanos = start(round.nanos, beganNanos);
        }
    }

    /// Returns when the lease starts. Hook for a planted bug.
    ///
    /// @param sentNanos   when the round was sent
    /// @param echoedNanos when a majority had answered it
    public long start(long sentNanos, long echoedNanos) {
        return sentNanos;
    }

    /// Whether a read may be served now. Valid for the state of Raft after its last event.
    public boolean holds(long nowNanos, long lengthNanos) {
        return confirmedRound > 0 && nowNanos - startNanos < lengthNanos;
    }
}
