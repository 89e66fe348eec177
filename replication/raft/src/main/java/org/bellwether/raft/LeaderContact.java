package org.bellwether.raft;

import java.util.TreeSet;
import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// Tracks this node's contact with its last leader, and computes from it how long the node waits
/// before it campaigns.
final class LeaderContact {
    private final RaftConfig config;
    private @Nullable NodeId lastLeader;
    private int ticksSinceHeard;
    private int leaderlessTerms;
    /// Candidates that this node has waited for in this term, since it last heard a leader.
    private final TreeSet<NodeId> yieldedTo = new TreeSet<>();

    LeaderContact(RaftConfig config) {
        this.config = config;
    }

    void tick() {
        if (ticksSinceHeard < config.electionTicksMin()) ticksSinceHeard++;
    }

    void heard(NodeId leader) {
        lastLeader = leader;
        ticksSinceHeard = 0;
        leaderlessTerms = 0;
        yieldedTo.clear();
    }

    void termStarted() {
        leaderlessTerms++;
        yieldedTo.clear();
    }

    void becameLeader() {
        leaderlessTerms = 0;
    }

    /// The last leader that this node heard; null if it heard none since its start.
    @Nullable
    NodeId lastLeader() {
        return lastLeader;
    }

    /// Ticks since this node heard a leader of any term, or since its start: it may have heard one
    /// just before. Stops at the election timeout.
    int ticksSinceHeard() {
        return ticksSinceHeard;
    }

    /// Whether no term has begun since this node last heard a leader, or led.
    boolean isFirstElection() {
        return leaderlessTerms == 0;
    }

    /// Whether this node lets the candidate with its pre-vote go first. It does so once per
    /// candidate: a candidate that asks again and again does not hear the replies, and must not keep
    /// the other voters from an election.
    boolean yieldTo(NodeId candidate) {
        return yieldedTo.add(candidate);
    }

    /// The wait before an election, in ticks, when a hint says that there is no leader. It doubles
    /// with each term without a leader, up to an election timeout: otherwise, on a network that is
    /// slower than this wait, candidates would depose each leader right after its election.
    int hintTicks() {
        long hint = (long) config.hintTicksMax() << Math.min(leaderlessTerms, 16);
        return (int) Math.min(hint, config.electionTicksMin());
    }

    /// The same wait for a vote, which takes longer because it needs disks.
    int voteTicks() {
        return Math.min(2 * hintTicks(), config.electionTicksMin());
    }
}
