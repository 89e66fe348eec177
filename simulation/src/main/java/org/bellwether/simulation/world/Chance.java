package org.bellwether.simulation.world;

import java.util.SplittableRandom;

/// The random numbers of a run. Each part of a run has its own source, split off in a fixed order,
/// so the parts do not influence each other. It uses only integer and strict arithmetic: a seed
/// gives the same run on every machine.
public final class Chance {
    private final SplittableRandom random;

    public Chance(long seed) {
        this(new SplittableRandom(seed));
    }

    private Chance(SplittableRandom random) {
        this.random = random;
    }

    public Chance split() {
        return new Chance(random.split());
    }

    /// From 0 (inclusive) to `bound` (exclusive).
    public int below(int bound) {
        return random.nextInt(bound);
    }

    /// Both ends inclusive.
    public int between(int low, int high) {
        return random.nextInt(low, high + 1);
    }

    public long between(long low, long high) {
        return random.nextLong(low, high + 1);
    }

    public boolean percent(int percent) {
        return random.nextInt(100) < percent;
    }

    /// True in `parts` of a million calls.
    public boolean perMillion(int parts) {
        return parts > 0 && random.nextInt(1_000_000) < parts;
    }

    /// The time until the next random event, if events are `meanNanos` apart on average.
    public long untilNext(long meanNanos) {
        double uniform = 1.0 - random.nextInt(1 << 20) / (double) (1 << 20);
        return (long) (-StrictMath.log(uniform) * meanNanos) + 1;
    }

    public long number() {
        return random.nextLong();
    }
}
