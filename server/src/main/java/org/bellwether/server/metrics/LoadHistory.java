package org.bellwether.server.metrics;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.stream.LongStream;
import org.bellwether.frontend.connections.ClientPort;
import org.bellwether.frontend.connections.DurationHistogram;
import org.bellwether.frontend.connections.RequestStatistics;

/// The load of one node in the last hour. Used on the node's loop.
public final class LoadHistory {
    static final Duration STEP = Duration.ofSeconds(2);
    private static final int POINTS_MAX = (int) Duration.ofHours(1).dividedBy(STEP);
    /// Health checks and the console's own requests are of the kind `OTHER`.
    private static final List<RequestStatistics.Operation> COUNTED = List.of(
            RequestStatistics.Operation.READ, RequestStatistics.Operation.WRITE,
            RequestStatistics.Operation.TRANSACTION);
    private static final long[] BOUNDS_NANOS = DurationHistogram.boundsNanos();

    private final Collection<ClientPort<?>> ports;
    private final Deque<Point> points = new ArrayDeque<>();
    private Totals before = Totals.of(List.of());
    private long beforeNanos = System.nanoTime();

    /// One step. Rates are per second.
    ///
    /// @param millis at its end, since 1970
    public record Point(long millis, float reads, float writes, float errors, int p50Micros,
            int p99Micros, Sizes sizes) {}

    /// In bytes; 0 if unknown.
    ///
    /// @param disk the files of the node
    public record Sizes(long memory, long disk, long diskFree) {}

    private record Totals(long reads, long all, long errors, long[] durations) {
        static Totals of(Collection<ClientPort<?>> ports) {
            long reads = 0;
            long ok = 0;
            var durations = new long[BOUNDS_NANOS.length + 1];
            for (var port : ports) {
                for (var operation : COUNTED) {
                    var counts = port.requests().durations(operation).counts();
                    Arrays.setAll(durations, i -> durations[i] + counts[i]);
                    ok += port.requests().count(operation, RequestStatistics.Ending.OK);
                    if (operation == RequestStatistics.Operation.READ)
                        reads += LongStream.of(counts).sum();
                }
            }
            long all = LongStream.of(durations).sum();
            return new Totals(reads, all, all - ok, durations);
        }
    }

    LoadHistory(Collection<ClientPort<?>> ports) {
        this.ports = ports;
    }

    /// Ends a step.
    void add(Sizes sizes) {
        var now = Totals.of(ports);
        long nanos = System.nanoTime();
        float seconds = Math.max(1, nanos - beforeNanos) / 1e9f;
        var durations = now.durations.clone();
        Arrays.setAll(durations, i -> durations[i] - before.durations[i]);
        long reads = now.reads - before.reads;
        if (points.size() == POINTS_MAX) points.removeFirst();
        points.addLast(new Point(System.currentTimeMillis(), reads / seconds,
                (now.all - before.all - reads) / seconds, (now.errors - before.errors) / seconds,
                percentileMicros(durations, 0.5), percentileMicros(durations, 0.99), sizes));
        before = now;
        beforeNanos = nanos;
    }

    /// Estimates it as Prometheus does: the durations within a bucket are spread evenly. Returns 0 for none.
    static int percentileMicros(long[] counts, double share) {
        double rank = share * LongStream.of(counts).sum();
        for (int i = 0; rank > 0 && i < BOUNDS_NANOS.length; rank -= counts[i++]) {
            long low = i == 0 ? 0 : BOUNDS_NANOS[i - 1];
            if (rank <= counts[i])
                return (int) ((low + (BOUNDS_NANOS[i] - low) * rank / counts[i]) / 1e3);
        }
        return rank > 0 ? (int) (BOUNDS_NANOS[BOUNDS_NANOS.length - 1] / 1_000) : 0;
    }

    /// Returns the steps that have ended after a time, the newest last.
    public List<Point> after(long millis) {
        return points.reversed().stream().takeWhile(point -> point.millis > millis).toList()
                .reversed();
    }
}
