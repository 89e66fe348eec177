package org.bellwether.simulation.world;

import java.util.List;
import org.bellwether.simulation.world.SimulatedLoop.Clock;

/// The wall clocks of all machines. In some runs they go wrong while a node is down, and clients set keys that expire at a
/// date.
public final class WallClocks {
    private static final int FAULTY_PERCENT = 25;
    private static final long DAY_MILLIS = 24L * 60 * 60 * 1000;

    private final World world;
    private final List<Clock> clocks;
    private final Chance chance;
    private final boolean isFaulty;
    private boolean isOver;

    public WallClocks(World world, Chance chance, List<Clock> clocks) {
        this.world = world;
        this.chance = chance;
        this.isFaulty = chance.percent(FAULTY_PERCENT);
        this.clocks = clocks;
        if (isFaulty) clocks.forEach(clock -> clock.onRestart(down -> restarted(clock, down)));
    }

    public boolean isFaulty() {
        return isFaulty;
    }

    /// A machine that boots has a new monotonic clock. Without a battery, its wall clock continues where it stopped.
    private void restarted(Clock clock, long downNanos) {
        if (isOver) return;
        clock.jump(chance.between(0, 1000 * World.SECOND) - clock.now());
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
        return clocks.get(node).wallMillis();
    }

    /// No clock shows an earlier time now.
    public long earliestMillis() {
        return clocks.stream().mapToLong(Clock::wallMillis).min().orElseThrow();
    }

    /// No clock has ever shown a later time.
    public long latestEverMillis() {
        return clocks.stream().mapToLong(Clock::wallMillisMax).max().orElseThrow();
    }
}
