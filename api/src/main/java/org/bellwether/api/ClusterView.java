package org.bellwether.api;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// All nodes as one node sees them: the membership comes from the log, the state of each node from live messages.
///
/// @param leader       the known leader, or null
/// @param votersTarget how many voters the leader tries to keep
/// @param leaseReads   whether leaders may serve reads by lease
/// @param toldAgo      age of the leader's last report about the other nodes, if this node does not lead
/// @param warnings     what an operator should know, one sentence each
/// @param rules        which rules the state machine follows
public record ClusterView(ClusterId id, long term, @Nullable NodeId leader, int votersTarget,
        boolean leaseReads, List<Peer> members, Duration toldAgo, List<String> warnings,
        Rules rules) {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

    public ClusterView(ClusterId id, long term, @Nullable NodeId leader, int votersTarget,
            boolean leaseReads, List<Peer> members, Duration toldAgo, List<String> warnings) {
        this(id, term, leader, votersTarget, leaseReads, members, toldAgo, warnings, Rules.UNKNOWN);
    }

    /// Returns the same view with other rules.
    public ClusterView withRules(Rules inEffect) {
        return new ClusterView(id, term, leader, votersTarget, leaseReads, members, toldAgo,
                warnings, inEffect);
    }

    /// The rules of the state machine. A program can follow older rules, so that nodes can be upgraded one by one.
    ///
    /// @param version   in effect; 0 if unknown
    /// @param newest    the newest version that this node knows; see [Command.Upgrade]
    /// @param upgradeAt when newer rules come into effect by themselves; null if that is not known
    public record Rules(int version, int newest, @Nullable Instant upgradeAt) {
        static final Rules UNKNOWN = new Rules(0, 0, null);
    }

    /// Returns how many more voters may fail before writes stop; 0 also if they have stopped already.
    public int failuresTolerated() {
        var voters = members.stream().filter(peer -> peer.member().voter()).toList();
        long storing = voters.stream().filter(Peer::canStore).count();
        return (int) Math.max(0, storing - (voters.size() / 2 + 1));
    }

    /// The state of one member.
    ///
    /// @param appliedIndex  the last entry that the node is known to have applied
    /// @param lag           how many entries the node is behind the highest commit index that this node knows
    /// @param lagBytes      the size of these entries, counted or estimated by the leader; -1 if unknown
    /// @param sinceLevel    upper bound for the time since the node had last applied everything that was committed;
    ///                      null if that was never observed
    /// @param sinceHeard    time since the leader last heard from the node, or since this node did if one of the two
    ///                      is this node; null if never. A node that does not answer the leader counts as silent
    /// @param catchUp       null if the leader does not see the node far behind
    /// @param troubles      problems of the node that the leader has detected
    /// @param linkTroubles  problems of its links to the other voters
    public record Peer(Member member, long appliedIndex, long lag, long lagBytes,
            @Nullable Duration sinceLevel, @Nullable Duration sinceHeard,
            @Nullable CatchUp catchUp, Set<Trouble> troubles, Set<LinkTrouble> linkTroubles) {
        public Peer(Member member, long appliedIndex, long lag, long lagBytes,
                @Nullable Duration sinceLevel, @Nullable Duration sinceHeard,
                @Nullable CatchUp catchUp, Set<Trouble> troubles) {
            this(member, appliedIndex, lag, lagBytes, sinceLevel, sinceHeard, catchUp, troubles,
                    Set.of());
        }

        /// Whether the node was heard within the last 2 s.
        public boolean isUp() {
            return sinceHeard != null && sinceHeard.compareTo(SILENCE_MAX) < 0;
        }

        /// Whether a quorum can count on the node: it is up, has disk space, and keeps up with the log.
        public boolean canStore() {
            return isUp() && catchUp == null && !troubles.contains(Trouble.DISK_FULL)
                    && !troubles.contains(Trouble.FAR_BEHIND);
        }
    }

    /// A problem of a voter's network that needs an operator's attention.
    public enum LinkTrouble {
        /// Its round trip to a majority takes much longer than that of another voter.
        SLOW_LINK("its links to the other voters are slow"),
        /// It reaches fewer voters than another voter does. Both ends of a link have this problem.
        BROKEN_LINK("its link to another voter is broken");

        private final String text;

        LinkTrouble(String text) {
            this.text = text;
        }

        /// Returns a short sentence for users.
        public String text() {
            return text;
        }
    }

    /// A problem that needs an operator's attention.
    public enum Trouble {
        /// Syncs to its disk take long, or much longer than those of another voter.
        SLOW_DISK("its disk is slow"),
        /// The disk of its log or of its tables is full.
        DISK_FULL("its disk is full"),
        /// It answers, but has not caught up for a while. A silent node is not [up][Peer#isUp] instead.
        FAR_BEHIND("it is far behind"),
        /// Its process stands still for at least two thirds of the time: because of other processes, the limit of its container,
        /// or a heap that is too small.
        SLOW_PROCESSOR("it stalls for lack of CPU time, or in GC pauses for lack of memory");

        private final String text;

        Trouble(String text) {
            this.text = text;
        }

        /// Returns a short sentence for users.
        public String text() {
            return text;
        }
    }
}
