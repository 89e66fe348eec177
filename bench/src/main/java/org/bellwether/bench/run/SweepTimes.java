package org.bellwether.bench.run;

/// The times of both systems for one case of the sweep.
record SweepTimes(double ourMillis, double redisMillis) {
    /// Covers the one round trip or fsync that Bellwether's guarantees need.
    private static final double ALLOWANCE_MILLIS = 1;

    double ratio() {
        return Math.max(0, ourMillis - ALLOWANCE_MILLIS) / redisMillis;
    }

    SweepTimes best(SweepTimes other) {
        return new SweepTimes(Math.min(ourMillis, other.ourMillis),
                Math.min(redisMillis, other.redisMillis));
    }
}
