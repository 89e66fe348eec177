package org.bellwether.node.time;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// The dates that a clock may show at one moment, in milliseconds since 1970. A reading from another
/// node is such a range, because it was taken at some moment of a round trip.
record ClockRange(long earliest, long latest) {

    /// Returns the range that a majority vouches for: a majority of the clocks shows at least its
    /// earliest date, and a majority at most its latest. So no minority can move either end beyond the
    /// other clocks. If all of an odd number of voters answer, it is their median.
    ///
    /// @return null without the clocks of a majority
    static @Nullable ClockRange ofMajority(Collection<ClockRange> clocks, int voters) {
        int majority = voters / 2 + 1;
        if (clocks.size() < majority) return null;
        long[] earliest = clocks.stream().mapToLong(ClockRange::earliest).sorted().toArray();
        long[] latest = clocks.stream().mapToLong(ClockRange::latest).sorted().toArray();
        return new ClockRange(earliest[earliest.length - majority], latest[majority - 1]);
    }

    static ClockRange at(long millis) {
        return new ClockRange(millis, millis);
    }

    ClockRange plus(long millis) {
        return new ClockRange(earliest + millis, latest + millis);
    }

    /// Returns how far the range is ahead of a date: 0 if it contains it, negative if it is behind.
    long distanceFrom(long millis) {
        return Math.clamp(millis, earliest, latest) - millis;
    }
}
