package org.bellwether.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.bellwether.fields.RemoteCall;

/// Gives each open write a slot and a number; see [NumberedWrite]. The slot that was freed last is
/// used first, so the cluster keeps no more rows than there were open writes. The [CallLanes] have
/// fewer of those than there are slots. Safe for several threads.
final class WriteSlots {
    /// Twice the longest timeout.
    private static final long KEPT_MILLIS = Duration.ofMinutes(2).toMillis();
    /// A row whose deadline stays the same needs no change in the index of deadlines.
    private static final long STEP_MILLIS = Duration.ofSeconds(30).toMillis();

    private final Deque<Integer> free = new ArrayDeque<>();
    private int used;
    private long lastNumber;

    /// @param elapsedMillis the cluster's clock for durations
    synchronized RemoteCall.Numbering take(long elapsedMillis) {
        return new RemoteCall.Numbering(free.isEmpty() ? used++ : free.pop(), ++lastNumber,
                Math.ceilDiv(elapsedMillis + KEPT_MILLIS, STEP_MILLIS) * STEP_MILLIS);
    }

    synchronized void release(RemoteCall.Numbering taken) {
        free.push(taken.slot());
    }
}
