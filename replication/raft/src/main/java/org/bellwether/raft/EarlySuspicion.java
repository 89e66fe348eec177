package org.bellwether.raft;

/// Decides when a follower takes a silent leader for frozen, before the election timeout.
///
/// A needless election costs more than a late one. So only a leader that has been punctual for a
/// while is suspected, which excludes new and overloaded leaders. And any silence that is long
/// enough for a suspicion rules out the next one for a long time: it may have been a mere pause,
/// and a follower does not always learn that the old leader is alive. An election needs a majority
/// of suspecting voters, and majorities overlap, so this limit holds for the whole cluster.
///
/// A follower that is paused or starved misses ticks, so its own pauses do not count as silence.
final class EarlySuspicion {
    /// Both are in election timeouts.
    private static final int PUNCTUAL_TIMEOUTS = 10;
    private static final int FALLBACK_TIMEOUTS = 600;
    private static final int SILENT_HEARTBEATS_MIN = 4;

    private final long electionTicks;
    private final int suspectTicks;
    private long punctualTicks;
    private long fallbackTicksLeft;

    EarlySuspicion(RaftConfig config) {
        this.electionTicks = config.electionTicksMin();
        this.suspectTicks = Math.max(config.electionTicksMin() * 2 / 5,
                SILENT_HEARTBEATS_MIN * config.heartbeatTicks());
    }

    void tick() {
        if (fallbackTicksLeft > 0) fallbackTicksLeft--;
    }

    void leaderHeardAfter(int silentTicks) {
        punctualTicks = silentTicks > suspectTicks / 2 ? 0 : punctualTicks + silentTicks;
    }

    void resetPunctuality() {
        punctualTicks = 0;
    }

    /// Called at each tick while the link from the leader is open.
    ///
    /// @return whether the suspicion begins with this tick
    boolean leaderSilentFor(int silentTicks) {
        if (silentTicks != suspectTicks) return false;
        boolean suspects = fallbackTicksLeft == 0
                && punctualTicks >= PUNCTUAL_TIMEOUTS * electionTicks;
        fallbackTicksLeft = FALLBACK_TIMEOUTS * electionTicks;
        return suspects;
    }
}
