package org.bellwether.simulation.world;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.bellwether.simulation.world.SimulatedLoop.Clock;
import org.bellwether.storage.Stamp;

/// Gives a minority of the machines clock steps of decades, while they run and when they boot. All other
/// clocks stay right, so no key may expire early. The wrong clocks are never corrected for good.
public final class WrongMinority {

    private static final long YEAR_MILLIS = 365L * 24 * 60 * 60 * 1000;
    private static final long ERROR_MILLIS = 150;
    private static final long MEAN_NANOS_BETWEEN = World.SECOND;

    private final World world;
    private final Chance chance;
    private final List<Clock> wrong = new ArrayList<>();
    private boolean isStepping;

    public WrongMinority(World world, Chance chance, List<Clock> founders) {
        this.world = world;
        this.chance = chance;
        int first = chance.below(founders.size());
        for (int i = 0; i < (founders.size() - 1) / 2; i++)
            wrong.add(founders.get((first + i) % founders.size()));
    }

    /// @param isSupported whether the cluster's version lets the majority decide
    public void start(BooleanSupplier isSupported) {
        isStepping = true;
        for (var clock : wrong) {
            clock.onRestart(_ -> {
                clock.boot(chance);
                if (isSupported.getAsBoolean()) step(clock);
            });
        }
        stepLater(isSupported);
    }

    private void stepLater(BooleanSupplier isSupported) {
        world.after(chance.untilNext(MEAN_NANOS_BETWEEN), () -> {
            if (!isStepping) return;
            if (isSupported.getAsBoolean()) step(wrong.get(chance.below(wrong.size())));
            stepLater(isSupported);
        });
    }

    private void step(Clock clock) {
        if (!isStepping) return;
        world.counts().count(FaultCounts.Kind.WRONG_CLOCKS);
        long millis = chance.between(10 * YEAR_MILLIS, 53 * YEAR_MILLIS);
        clock.setWall(chance.percent(20) ? 0 : chance.percent(50) ? millis : -millis);
    }

    public void stop() {
        isStepping = false;
    }

    /// Both of the cluster's clocks begin at the true time, and can only lack downtime.
    ///
    /// @param driftPerMille of the monotonic clocks
    public void check(Stamp logged, int driftPerMille) {
        long passed = world.now() / World.MILLI;
        long error = ERROR_MILLIS + passed * Math.abs(driftPerMille) / 1000;
        long now = Clock.trueMillis(world);
        if (Math.max(logged.elapsedMillis(), logged.dateMillis()) > now + error
                || logged.dateMillis() < now - passed - error)
            world.violated("at " + now + ", a minority has moved the clocks to " + logged);
    }
}
