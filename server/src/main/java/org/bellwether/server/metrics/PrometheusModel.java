package org.bellwether.server.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.Arrays;
import org.bellwether.frontend.connections.DurationHistogram;
import org.bellwether.server.metrics.Samples.Family;
import org.bellwether.server.metrics.Samples.Point;
import org.jspecify.annotations.Nullable;

/// Converts samples to the types of the Prometheus client library, which writes them as text.
final class PrometheusModel {
    private static final double NANOS = 1e9;
    private static final String TOTAL = "_total";
    /// The last bucket has no upper bound.
    private static final double[] BOUNDS_SECONDS = bounds();

    private PrometheusModel() {}

    private static double[] bounds() {
        var nanos = DurationHistogram.boundsNanos();
        var bounds = Arrays.copyOf(Arrays.stream(nanos).mapToDouble(each -> each / NANOS).toArray(),
                nanos.length + 1);
        bounds[nanos.length] = Double.POSITIVE_INFINITY;
        return bounds;
    }

    static MetricSnapshot of(Family family) {
        return switch (family.type()) {
            case GAUGE -> {
                var gauge = GaugeSnapshot.builder().name(family.name()).help(family.help())
                        .unit(unit(family.name()));
                for (var point : family.points())
                    gauge.dataPoint(new GaugeDataPointSnapshot(point.value(), labels(point), null));
                yield gauge.build();
            }
            case COUNTER -> {
                // The library adds the suffix.
                var name = family.name().substring(0, family.name().length() - TOTAL.length());
                var counter = CounterSnapshot.builder().name(name).help(family.help());
                for (var point : family.points()) {
                    counter.dataPoint(CounterDataPointSnapshot.builder().value(point.value())
                            .labels(labels(point)).build());
                }
                yield counter.build();
            }
            case HISTOGRAM -> {
                var histogram = HistogramSnapshot.builder().name(family.name()).help(family.help())
                        .unit(unit(family.name()));
                for (var point : family.points())
                    histogram.dataPoint(histogram(point));
                yield histogram.build();
            }
        };
    }

    private static HistogramDataPointSnapshot histogram(Point point) {
        var durations = point.durations();
        if (durations == null) throw new IllegalArgumentException("a histogram without durations");
        return HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(
                        ClassicHistogramBuckets.of(BOUNDS_SECONDS, durations.counts()))
                .sum(durations.sumNanos() / NANOS).labels(labels(point)).build();
    }

    private static Labels labels(Point point) {
        return Labels.of(point.labels().toArray(String[]::new));
    }

    private static @Nullable Unit unit(String name) {
        if (name.endsWith("_seconds")) return Unit.SECONDS;
        return name.endsWith("_bytes") ? Unit.BYTES : null;
    }
}
