package org.bellwether.node.loop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/// Reports the pauses of this process, in which its loop stands still: because of a CPU limit, garbage
/// collection, a long task or a suspended machine. A pause is a long interval between two ticks. Those
/// that an idle node sleeps through on purpose count as on time.
///
/// A pause says nothing about peers or disks, so the parts with timeouts ask here.
public final class Pauses {

    /// A longer interval is a pause for [#runningNanos].
    private static final int RUNNING_TICKS_MAX = 3;

    private final long runningNanosMax;
    private final List<Listener> listeners = new ArrayList<>();
    private boolean hasTicked;
    private long lastTickNanos;
    private long intervalNanos;
    private long runningNanos;

    private record Listener(long nanosMin, LongConsumer action) {}

    public Pauses(Duration tick) {
        this.runningNanosMax = RUNNING_TICKS_MAX * tick.toNanos();
    }

    /// The action gets the nanoseconds of each pause of at least this length, before the tick that
    /// ends it.
    public void listen(Duration min, LongConsumer action) {
        listeners.add(new Listener(min.toNanos(), action));
    }

    /// @param nanos for a slept tick, the time at which it was due
    public void onTick(long nanos) {
        runningNanos = runningNanos(nanos);
        intervalNanos = sinceTickNanos(nanos);
        hasTicked = true;
        lastTickNanos = nanos;
        for (var listener : listeners) {
            if (intervalNanos >= listener.nanosMin) listener.action.accept(intervalNanos);
        }
    }

    /// Returns the time between the last two ticks.
    public long intervalNanos() {
        return intervalNanos;
    }

    /// Returns the time since the last tick. After a pause, other tasks run before the tick that
    /// reports it.
    public long sinceTickNanos(long nowNanos) {
        return hasTicked ? nowNanos - lastTickNanos : 0;
    }

    /// Returns a clock that stands still during pauses.
    public long runningNanos(long nowNanos) {
        return runningNanos + Math.min(sinceTickNanos(nowNanos), runningNanosMax);
    }
}
