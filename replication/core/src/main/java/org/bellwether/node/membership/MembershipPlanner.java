package org.bellwether.node.membership;

import java.util.Comparator;
import java.util.function.Predicate;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// Finds the membership changes that a leader makes by itself. It promotes learners that have caught up until
/// the cluster has as many voters as wanted, and replaces voters that have been silent for long.
///
/// After each change a majority of the new voters is alive. A learner is promoted before a voter is
/// removed.
final class MembershipPlanner {
    private final NodeId self;
    private final int silentTicksMax;
    private final long deadTicks;
    private final LivenessCheck livenessCheck;
    /// A learner has caught up if its log reaches the commit index of two heartbeats ago.
    private long commitIndexTwoHeartbeatsAgo = Long.MAX_VALUE;
    private long commitIndexOneHeartbeatAgo = Long.MAX_VALUE;

    MembershipPlanner(NodeId self, ClusterConfig config) {
        this.self = self;
        this.silentTicksMax = config.ticks(config.electionTimeout());
        this.deadTicks = config.deadAfter().isZero()
                ? Long.MAX_VALUE
                : config.ticks(config.deadAfter());
        this.livenessCheck = new LivenessCheck(
                Math.ceilDiv(silentTicksMax, config.ticks(config.heartbeat())));
    }

    void onHeartbeat(Raft core) {
        commitIndexTwoHeartbeatsAgo = commitIndexOneHeartbeatAgo;
        commitIndexOneHeartbeatAgo = core.commitIndex();
        livenessCheck.onHeartbeat();
    }

    /// Whether the leader received something from this node in its term, and within the last election timeout.
    boolean isHeard(Raft core, NodeId node) {
        if (node.equals(self)) return true;
        var report = core.report(node);
        return report != null && report.heardEver() && mayBeAlive(core, node);
    }

    /// Returns false if the node's link is closed, or if the node has been silent for an election timeout. True
    /// proves nothing: the link of a dead machine stays open for a while.
    boolean mayBeAlive(Raft core, NodeId node) {
        if (node.equals(self)) return true;
        var report = core.report(node);
        return report != null && report.connected() && report.silentTicks() < silentTicksMax;
    }

    private boolean isDead(Raft core, NodeId node) {
        if (node.equals(self)) return false;
        var report = core.report(node);
        return report != null && report.silentTicks() >= deadTicks;
    }

    /// Returns the learner that can become a voter now, or null if none has caught up.
    ///
    /// @param except a learner that must not be chosen
    @Nullable
    NodeId caughtUpLearner(Raft core, @Nullable NodeId except) {
        return core.membership().members().stream().filter(member -> !member.voter())
                .map(Member::id)
                .filter(id -> !id.equals(except) && isHeard(core, id)
                        && matchOf(core, id) >= commitIndexTwoHeartbeatsAgo)
                .max(Comparator.<NodeId>comparingLong(id -> matchOf(core, id))
                        .thenComparing(Comparator.reverseOrder()))
                .orElse(null);
    }

    /// Whether a membership may take effect.
    enum Safety {
        /// A majority of its voters is alive.
        SAFE,
        /// The answer comes with a later heartbeat; ask again then.
        CHECKING,
        /// Too few of its voters are alive.
        UNSAFE
    }

    Safety safety(Raft core, Membership next) {
        var safety = Safety.CHECKING;
        if (isMajority(next, voter -> isAlive(core, voter))) {
            safety = Safety.SAFE;
        } else if (!isMajority(next, voter -> mayBeAlive(core, voter))) {
            safety = Safety.UNSAFE;
        }
        if (safety != Safety.CHECKING) livenessCheck.reset();
        return safety;
    }

    private boolean isAlive(Raft core, NodeId voter) {
        return voter.equals(self)
                || livenessCheck.hasAnswered(core, voter) && mayBeAlive(core, voter);
    }

    private static boolean isMajority(Membership membership, Predicate<NodeId> which) {
        var voters = membership.voters();
        return voters.stream().filter(which).count() > voters.size() / 2;
    }

    /// A change that the leader should make.
    ///
    /// @param dead the voter that is removed because it was silent for too long
    record PlannedChange(Membership next, @Nullable Member dead) {}

    /// Returns the next change, or null if there is none.
    @Nullable
    PlannedChange nextChange(Raft core) {
        var membership = core.membership();
        int voters = membership.voters().size();
        if (voters > membership.votersTarget()) return withFewerVoters(core, membership);
        boolean wanted = voters < membership.votersTarget() || deadVoter(core, membership) != null;
        var learner = wanted ? caughtUpLearner(core, null) : null;
        return learner == null
                ? null
                : ifSafe(core, membership.withVoter(learner, true), null);
    }

    /// Removes a dead voter for good. If all are alive, the one that is furthest behind becomes a learner.
    private @Nullable PlannedChange withFewerVoters(Raft core, Membership membership) {
        var dead = deadVoter(core, membership);
        var leaving = dead != null ? dead : furthestBehind(core, membership);
        if (leaving == null) return null;
        return dead == null
                ? ifSafe(core, membership.withVoter(leaving, false), null)
                : ifSafe(core, membership.without(leaving), membership.find(dead));
    }

    private @Nullable PlannedChange ifSafe(Raft core, Membership next, @Nullable Member dead) {
        return safety(core, next) == Safety.SAFE ? new PlannedChange(next, dead) : null;
    }

    private @Nullable NodeId deadVoter(Raft core, Membership membership) {
        return membership.voters().stream().filter(id -> isDead(core, id)).findFirst()
                .orElse(null);
    }

    private @Nullable NodeId furthestBehind(Raft core, Membership membership) {
        return membership.voters().stream().filter(id -> !id.equals(self))
                .min(Comparator.<NodeId>comparingInt(id -> isHeard(core, id) ? 1 : 0)
                        .thenComparingLong(id -> matchOf(core, id)).thenComparing(id -> id))
                .orElse(null);
    }

    private static long matchOf(Raft core, NodeId id) {
        var report = core.report(id);
        return report == null ? 0 : report.matchIndex();
    }
}
