package org.bellwether.simulation.world;

import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Virtual time: one queue of events, in order of time, and in order of scheduling at the same
/// time. Everything in a run happens on this queue, one event after the other, on one thread.
public final class World {
    public static final long MICRO = 1_000;
    public static final long MILLI = 1_000_000;
    public static final long SECOND = 1_000_000_000;

    private final PriorityQueue<Due> queue = new PriorityQueue<>(
            Comparator.comparingLong(Due::time).thenComparingLong(Due::number));
    private final Trace trace;
    private final FaultCounts counts = new FaultCounts();
    private long now;
    private long planned;
    private long events;
    private @Nullable String violation;

    private record Due(long time, long number, Runnable task) {}

    public World(Trace trace) {
        this.trace = trace;
    }

    public long now() {
        return now;
    }

    public long events() {
        return events;
    }

    public Trace trace() {
        return trace;
    }

    /// Counts of faults and rare events.
    public FaultCounts counts() {
        return counts;
    }

    public void at(long time, Runnable task) {
        queue.add(new Due(Math.max(time, now), planned++, task));
    }

    public void after(long delay, Runnable task) {
        at(now + delay, task);
    }

    public void note(int node, String what, @Nullable Object detail, long number) {
        trace.add(now, node, what, detail, number);
    }

    /// Reports a violation. It is not thrown, because the code under test might catch it. The run
    /// ends after the current event. Only the first violation counts.
    public void violated(String what) {
        if (violation == null) {
            violation = what;
            note(-1, "VIOLATED", what, 0);
        }
    }

    public @Nullable String violation() {
        return violation;
    }

    /// Runs events up to this time, or until a violation.
    public void runUntil(long time) {
        while (violation == null) {
            var next = queue.peek();
            if (next == null || next.time() > time) {
                now = Math.max(now, time);
                return;
            }
            queue.remove();
            now = next.time();
            events++;
            next.task().run();
        }
    }
}
