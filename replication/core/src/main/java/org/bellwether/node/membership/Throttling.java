package org.bellwether.node.membership;

import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.NodeId;
import org.bellwether.node.config.ClusterConfig;

/// Knows which nodes are *throttled*: their loops stand still again and again, for more than half
/// of the time. Unlike the [PauseMeter], it reacts within a few periods of a container's CPU limit.
///
/// Such a limit shows only while a node has much work, and a follower has less than its leader. So
/// a peer's warning is remembered, for longer while the load on this node lasts.
public final class Throttling {
    private static final int PAUSE_TICKS_MIN = 4;
    /// A longer pause counts as this long, so a single one proves nothing.
    private static final int PAUSE_TICKS_MAX = 10;
    private static final int THROTTLED_TICKS = 3 * PAUSE_TICKS_MAX;
    private static final int EXCESS_TICKS_MAX = 100;
    /// These are in election timeouts. Java is slow at the start of any process.
    private static final int START_TIMEOUTS = 5;
    private static final int MEMORY_TIMEOUTS = 30;
    private static final int MEMORY_UNDER_LOAD_TIMEOUTS = 600;

    private final long tickNanos;
    private final long electionNanos;
    private final long startNanos;
    private final Map<NodeId, Long> warningNanos = new TreeMap<>();
    private long lastTickNanos;
    private int missedTicks;
    /// Recent time in pauses, less the time between them.
    private int excessTicks;

    Throttling(ClusterConfig config, long nowNanos) {
        this.tickNanos = config.tick().toNanos();
        this.electionNanos = config.electionTimeout().toNanos();
        this.startNanos = nowNanos;
        this.lastTickNanos = nowNanos;
    }

    void onTick(long nowNanos, long intervalNanos) {
        int gap = Math.clamp(intervalNanos / tickNanos, 1, Integer.MAX_VALUE);
        lastTickNanos = nowNanos;
        boolean isPause = gap >= PAUSE_TICKS_MIN;
        missedTicks = isPause ? gap - 1 : 0;
        if (nowNanos - startNanos < START_TIMEOUTS * electionNanos) return;
        int change = isPause ? Math.min(gap, PAUSE_TICKS_MAX) : -gap;
        excessTicks = Math.clamp((long) excessTicks + change, 0, EXCESS_TICKS_MAX);
        if (warningNanos.isEmpty()) return;
        int timeouts = isThrottled() ? MEMORY_UNDER_LOAD_TIMEOUTS : MEMORY_TIMEOUTS;
        warningNanos.values().removeIf(nanos -> nowNanos - nanos > timeouts * electionNanos);
    }

    /// Returns the length of the pause before the latest tick; 0 if there was none.
    public int missedTicks() {
        return missedTicks;
    }

    public boolean isThrottled() {
        return excessTicks >= THROTTLED_TICKS;
    }

    public void warnedBy(NodeId peer) {
        warningNanos.put(peer, lastTickNanos);
    }

    public boolean hasWarnedWithin(NodeId peer, int electionTimeouts) {
        var nanos = warningNanos.get(peer);
        return nanos != null && lastTickNanos - nanos <= electionTimeouts * electionNanos;
    }

    /// Whether the peer would probably be starved as a leader.
    boolean hasWarned(NodeId peer) {
        return warningNanos.containsKey(peer);
    }
}
