package org.bellwether.node.membership;

import java.util.List;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// Slows writes for a limited time, so that a learner can catch up and get its vote. If clients
/// write as fast as the voters can replicate, an equally fast learner keeps its lag for ever.
///
/// The leader compares the lag once in each *period*. If it has hardly shrunk, the leader appends
/// in bursts. Once a burst is committed, it pauses for as long as that took. This halves the
/// throughput at any bottleneck, whereas a fixed pause would only shorten the queue of uncommitted
/// entries.
///
/// A slow or distant learner must not set the pace. So an attempt ends after a period without gain,
/// or after [#ATTEMPT_PERIODS_MAX], and the wait for the next one doubles.
final class PromotionPace {
    private static final int PERIOD_ELECTION_TIMEOUTS = 10;
    private static final int ATTEMPT_PERIODS_MAX = 3;
    private static final int WAIT_PERIODS_MIN = 3;

    private final long electionNanos;
    private final int burstTicks;
    private final int pauseTicksMax;

    private List<Member> members = List.of();
    private long matchIndex;
    private long progressNanos;
    private boolean isProgressing;
    private long periodStartNanos;
    private long periodStartMatchIndex;
    /// In entries; -1 while no period runs.
    private long periodStartLag = -1;
    private int attemptPeriodsLeft;
    private long waitPeriodsLeft;
    private long nextWaitPeriods = WAIT_PERIODS_MIN;

    private int ticksSinceBurstStart;
    private long burstLastIndex;
    private int pauseTicksLeft;

    PromotionPace(ClusterConfig config) {
        this.electionNanos = config.electionTimeout().toNanos();
        this.burstTicks = Math.ceilDiv(config.ticks(config.heartbeat()), 2);
        this.pauseTicksMax = config.ticks(config.electionTimeout());
    }

    void onHeartbeat(Raft raft, @Nullable NodeId learner, long nowNanos) {
        // The next learner does not wait because of the attempts for an earlier one.
        if (!members.equals(raft.membership().members())) {
            members = raft.membership().members();
            waitPeriodsLeft = 0;
            nextWaitPeriods = WAIT_PERIODS_MIN;
        }
        var report = learner == null ? null : raft.report(learner);
        if (report == null) {
            isProgressing = false;
            periodStartLag = -1;
            attemptPeriodsLeft = 0;
            return;
        }
        if (report.matchIndex() != matchIndex) progressNanos = nowNanos;
        matchIndex = report.matchIndex();
        isProgressing = matchIndex > 0 && nowNanos - progressNanos < electionNanos;
        long lag = raft.last().index() - matchIndex;
        if (periodStartLag >= 0) {
            if (nowNanos - periodStartNanos < PERIOD_ELECTION_TIMEOUTS * electionNanos) return;
            endPeriod(lag);
        }
        periodStartNanos = nowNanos;
        periodStartMatchIndex = matchIndex;
        periodStartLag = lag;
    }

    private void endPeriod(long lag) {
        if (attemptPeriodsLeft > 0) {
            // The learner must outpace the writes by a tenth. A smaller gain may be noise.
            boolean isGaining = 10 * (periodStartLag - lag) > matchIndex - periodStartMatchIndex;
            attemptPeriodsLeft = isGaining ? attemptPeriodsLeft - 1 : 0;
            return;
        }
        if (waitPeriodsLeft > 0) waitPeriodsLeft--;
        boolean hasGainedTenth = 10 * lag < 9 * periodStartLag;
        if (waitPeriodsLeft > 0 || hasGainedTenth || !isProgressing) return;
        attemptPeriodsLeft = ATTEMPT_PERIODS_MAX;
        waitPeriodsLeft = nextWaitPeriods;
        nextWaitPeriods *= 2;
    }

    void onTick(Raft raft) {
        if (attemptPeriodsLeft == 0 || !isProgressing) {
            ticksSinceBurstStart = 0;
            pauseTicksLeft = 0;
        } else if (pauseTicksLeft > 0) {
            if (--pauseTicksLeft == 0) ticksSinceBurstStart = 0;
        } else {
            if (++ticksSinceBurstStart == burstTicks) burstLastIndex = raft.last().index();
            if (holdsWrites() && raft.commitIndex() >= burstLastIndex)
                pauseTicksLeft = Math.min(ticksSinceBurstStart, pauseTicksMax);
        }
    }

    boolean holdsWrites() {
        return ticksSinceBurstStart >= burstTicks;
    }
}
