package org.bellwether.simulation.world;

import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.bellwether.simulation.world.SimulatedLoop.Clock;
import org.jspecify.annotations.Nullable;

/// The wall clocks of all machines. In some runs they go wrong while a node is down, and clients set keys that expire at a
/// date. In others, a [WrongMinority] is the only fault of any clock.
public final class WallClocks {
    private static final int FAULTY_PERCENT = 25;
    private static final int MINORITY_PERCENT = 40;
    private static final long READING_NANOS_MAX = 4 * World.SECOND;
    private static final long DAY_MILLIS = 24L * 60 * 60 * 1000;

    private final World world;
    private final List<Clock> clocks;
    private final Chance chance;
    private final boolean isFaulty;
    private final @Nullable WrongMinority minority;
    private boolean isOver;

    /// @param founders the number of nodes among which a wrong minority may be chosen; 0 for none
    public WallClocks(World world, Chance chance, List<Clock> clocks, int founders) {
        this.world = world;
        this.chance = chance;
        this.isFaulty = chance.percent(FAULTY_PERCENT);
        this.clocks = clocks;
        this.minority = !isFaulty && founders >= 3 && chance.percent(MINORITY_PERCENT)
                ? new WrongMinority(world, chance, clocks.subList(0, founders))
                : null;
        if (isFaulty) clocks.forEach(clock -> clock.onRestart(down -> restarted(clock, down)));
    }

    /// Whether clients should set keys that expire at a date.
    public boolean isFaulty() {
        return isFaulty || minority != null;
    }

    /// Returns null unless this run has one.
    public @Nullable WrongMinority minority() {
        return minority;
    }

    /// Returns the machines' clocks, or the true time in place of a wrong minority's.
    private LongStream shown(ToLongFunction<Clock> reading) {
        return minority == null
                ? clocks.stream().mapToLong(reading)
                : LongStream.of(Clock.trueMillis(world));
    }

    /// Without a battery, a wall clock continues where it stopped.
    private void restarted(Clock clock, long downNanos) {
        if (isOver) return;
        clock.boot(chance);
        switch (chance.below(6)) {
            case 0, 1 -> {
                world.counts().count(FaultCounts.Kind.STOPPED_WALL_CLOCKS);
                move(clock, -downNanos / World.MILLI);
            }
            case 2 -> move(clock, chance.between(-3_000, 3_000));
            case 3 -> move(clock, chance.between(-DAY_MILLIS, DAY_MILLIS));
            default -> {
            }
        }
    }

    private void move(Clock clock, long millis) {
        world.counts().count(FaultCounts.Kind.WALL_CLOCK_JUMPS);
        clock.setWall(clock.wallOff() + millis);
    }

    /// Ends the faults, and sets all clocks so that no date of a key is far away.
    public void stop() {
        isOver = true;
        if (minority != null) minority.stop();
        if (isFaulty) setToLatest();
    }

    /// Sets all clocks to the latest time that any of them has reached.
    public void setToLatest() {
        long latest = latestEverMillis();
        for (var clock : clocks) {
            if (clock.wallMillis() < latest) move(clock, latest - clock.wallMillis());
        }
    }

    public long millisOf(int node) {
        return minority == null ? clocks.get(node).wallMillis() : Clock.trueMillis(world);
    }

    /// No clock shows an earlier time now.
    public long earliestMillis() {
        return shown(Clock::wallMillis).min().orElseThrow();
    }

    /// No clock has ever shown a later time.
    public long latestEverMillis() {
        return shown(Clock::wallMillisMax).max().orElseThrow();
    }

    /// Whether the nodes have had the time to read each other's clocks since the last step.
    public boolean wereSteady() {
        return minority != null
                || clocks.stream().allMatch(clock -> clock.wasSteadyFor(READING_NANOS_MAX));
    }

    /// Returns how far a monotonic clock has gone wrong. The date runs by such a clock between two
    /// readings of the voters' clocks, and while these disagree.
    public long monotonicErrorMillis() {
        return clocks.stream().mapToLong(Clock::errorMillis).max().orElseThrow();
    }
}
