package org.bellwether.node.membership;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import org.bellwether.api.ClusterEvent.Kind;
import org.bellwether.api.ClusterView.Trouble;
import org.bellwether.api.NodeId;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.EventLog;
import org.bellwether.node.context.NodeContext;
import org.bellwether.raft.Event;
import org.bellwether.raft.Raft;

/// Hands leadership over to a voter that is well, if this leader is sick by the [Diagnosis] or gets
/// too little CPU time. Each attempt pauses writes, so a node makes only a few.
final class LeaderRelief {
    private static final int HANDOVERS_MAX = 3;
    private static final long PERIOD_NANOS = Duration.ofMinutes(10).toNanos();
    private static final int RETRY_ELECTION_TIMEOUTS = 5;

    private final NodeId self;
    private final boolean isPreferred;
    private final long retryNanos;
    private final NodeContext context;
    private final NodeHealth health;
    private final Diagnosis diagnosis;
    private final Throttling throttling;
    private final EventLog events;
    private final Deque<Long> electionNanos = new ArrayDeque<>();
    private final Deque<Long> attemptNanos = new ArrayDeque<>();

    LeaderRelief(NodeSettings settings, NodeContext context, NodeHealth health,
            Diagnosis diagnosis, Throttling throttling, EventLog events) {
        this.self = settings.self();
        this.isPreferred = settings.joinRecord().self().placement().isPreferredLeader();
        this.retryNanos = RETRY_ELECTION_TIMEOUTS * settings.cluster().electionTimeout().toNanos();
        this.context = context;
        this.health = health;
        this.diagnosis = diagnosis;
        this.throttling = throttling;
        this.events = events;
    }

    void leaderElected(long nowNanos) {
        electionNanos.addLast(nowNanos);
        if (electionNanos.size() > HANDOVERS_MAX + 1) electionNanos.removeFirst();
    }

    /// Called by a leader.
    void onHeartbeat(Raft raft, long nowNanos) {
        // The load may starve the next leader as well, so all changes of the leader count here.
        boolean isStarved = health.isStarvedForLong() && !isMajorityThrottled(raft)
                && countRecent(electionNanos, nowNanos) <= HANDOVERS_MAX;
        var symptom = diagnosis.symptomOf(self);
        // The operator may prefer a distant node, because the application is beside it.
        if (isPreferred && symptom == Diagnosis.Symptom.SLOW_LINK) symptom = null;
        if (!isStarved && symptom == null) return;
        if (raft.transferring() || !mayAttempt(nowNanos)) return;
        var reason = symptom == null ? Trouble.SLOW_PROCESSOR.text() : symptom.text;
        raft.membership().members().stream()
                .filter(member -> member.voter() && !member.placement().isStandby()
                        && health.canTakeOver(raft, member.id(), nowNanos)
                        // Before version 7 of the rules, no voter is known to be healthy.
                        && (isStarved
                                ? diagnosis.symptomOf(member.id()) == null
                                        && !throttling.hasWarned(member.id())
                                : diagnosis.isHealthy(member.id())))
                .max(Comparator.comparing(member -> member.placement().isPreferredLeader()))
                .ifPresent(next -> {
                    attemptNanos.addLast(nowNanos);
                    events.add(Kind.NODE_TROUBLED, self, raft.term(), raft.membership().nameOf(self)
                            + " transfers leadership to " + next.name() + ", because " + reason);
                    context.handle(new Event.Transfer(next.id()));
                });
    }

    /// Then each quorum includes a throttled voter, and the others probably have the same limit.
    private boolean isMajorityThrottled(Raft raft) {
        var voters = raft.membership().voters();
        return 2 * voters.stream().filter(id -> id.equals(self) || throttling.hasWarned(id))
                .count() > voters.size();
    }

    private boolean mayAttempt(long nowNanos) {
        return countRecent(attemptNanos, nowNanos) < HANDOVERS_MAX
                && (attemptNanos.isEmpty() || nowNanos - attemptNanos.getLast() >= retryNanos);
    }

    private static int countRecent(Deque<Long> times, long nowNanos) {
        times.removeIf(nanos -> nowNanos - nanos >= PERIOD_NANOS);
        return times.size();
    }
}
