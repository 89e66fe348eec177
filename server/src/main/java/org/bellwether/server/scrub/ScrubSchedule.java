package org.bellwether.server.scrub;

import java.time.Duration;
import java.util.Random;
import org.bellwether.api.NodeId;

/// When a node scrubs. All delays shrink with an interval of less than a day.
///
/// @param interval positive
/// @param stagger  from 0 to 1, and different on each node
record ScrubSchedule(Duration interval, double stagger) {
    private static final Duration DAY = Duration.ofDays(1);

    static ScrubSchedule of(Duration interval, NodeId node) {
        return new ScrubSchedule(interval,
                new Random(node.uuid().hashCode() * 0x9E3779B97F4A7C15L).nextDouble());
    }

    /// Returns the time until the next pass is due; negative if it is late.
    Duration untilDue(ScrubRecord record, long nowMillis) {
        // The first pass is due after 1 to 18 hours.
        return record.passMillis() == 0
                ? hours(1 + 17 * stagger).minusMillis(nowMillis - record.sinceMillis())
                : interval.minusMillis(nowMillis - record.passMillis());
    }

    /// A node that has just started catches up and fills its caches first: 5 to 10 minutes.
    Duration afterStart() {
        return hours((1 + stagger) / 12);
    }

    /// The pause after a pass that was dropped, or has left a corrupt file.
    Duration untilRetry() {
        return hours(1);
    }

    /// A pass is overdue if it is not complete this long after it was due.
    Duration grace() {
        return interval.compareTo(DAY) > 0 ? interval : DAY;
    }

    private Duration hours(double count) {
        return Duration.ofNanos((long) (Math.min(interval.toNanos(), DAY.toNanos()) * count / 24));
    }
}
