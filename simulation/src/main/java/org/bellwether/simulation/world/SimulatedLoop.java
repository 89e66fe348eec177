package org.bellwether.simulation.world;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongConsumer;
import org.bellwether.node.loop.Loop;
import org.jspecify.annotations.Nullable;

/// The event loop of a running node, on virtual time. Tasks that arrive during a turn, or before
/// the next one starts, are one batch in the next turn. Its clock has its own rate and may jump
/// forward. The loop may be paused (like a process after SIGSTOP, or during a long garbage
/// collection), and ends with its process.
public final class SimulatedLoop implements Loop {
    private static final long ROUNDING_NANOS = 2_000;

    private final World world;
    private final Chance chance;
    private final Clock clock;
    private final Runnable afterTurn;
    private final Deque<Runnable> inbox = new ArrayDeque<>();
    private List<Runnable> endOfTurn = new ArrayList<>();
    private boolean turnDue;
    private boolean inTurn;
    private boolean dead;
    private long stoppedUntil;
    /// How long the current turn has computed, by the node's clock.
    private long computedNanos;
    private long processorNanos;
    /// The disk thread whose task is running; null if there is none.
    private @Nullable DiskThread reporting;

    /// The monotonic clock of a machine; it continues across restarts of the node, unless [WallClocks] boots the machine.
    public static final class Clock {
        private static final long WALL_ORIGIN = 1_700_000_000_000L;

        private final World world;
        private final int perMille;
        private long origin;
        private long jumped;
        private long wallOff;
        private long wallOffMax;
        private long setAt = -1;
        private long endedAt;
        private LongConsumer onRestart = _ -> {
        };

        /// @param perMille milliseconds of this clock per true second
        public Clock(World world, int perMille, long origin) {
            this.world = world;
            this.perMille = perMille;
            this.origin = origin;
        }

        long now() {
            return origin + world.now() / 1000 * perMille + jumped;
        }

        /// The wall clock, which operators can set.
        public long wallMillis() {
            return trueMillis(world) + wallOff;
        }

        /// Returns what a right wall clock shows.
        public static long trueMillis(World world) {
            return WALL_ORIGIN + world.now() / World.MILLI;
        }

        public void setWall(long offMillis) {
            wallOff = offMillis;
            setAt = world.now();
            wallOffMax = Math.max(wallOffMax, offMillis);
        }

        long wallOff() {
            return wallOff;
        }

        /// Returns the time that the wall clock would show if it had never been set back.
        long wallMillisMax() {
            return wallMillis() - wallOff + wallOffMax;
        }

        /// @param listener gets the nanoseconds for which the node was down
        void onRestart(LongConsumer listener) {
            onRestart = listener;
        }

        public void processEnded() {
            endedAt = world.now();
        }

        public void processRestarts() {
            onRestart.accept(world.now() - endedAt);
        }

        public void jump(long nanos) {
            jumped += nanos;
        }

        /// A machine that boots has a new monotonic clock.
        void boot(Chance chance) {
            origin += chance.between(0, 1000 * World.SECOND) - now();
        }

        /// Returns the sum of the monotonic clock's drift and jumps.
        long errorMillis() {
            return (world.now() / 1000 * Math.abs(perMille - 1000) + jumped) / World.MILLI;
        }

        boolean wasSteadyFor(long nanos) {
            return setAt < 0 || world.now() - setAt > nanos;
        }

        long trueDelay(long nanos) {
            return nanos / perMille * 1000;
        }
    }

    public SimulatedLoop(World world, Chance chance, Clock clock, Runnable afterTurn) {
        this.world = world;
        this.chance = chance;
        this.clock = clock;
        this.afterTurn = afterTurn;
    }

    /// Runs a task of the disk thread; its reports to this loop may arrive late.
    void whileReporting(DiskThread from, Runnable task) {
        reporting = from;
        try {
            task.run();
        } finally {
            reporting = null;
        }
    }

    @Override
    public void execute(Runnable task) {
        if (dead || reporting != null && reporting.holdsBack(task)) return;
        inbox.add(task);
        wake();
    }

    @Override
    public long nanoTime() {
        return clock.now() + computedNanos;
    }

    @Override
    public long processorNanos() {
        return processorNanos;
    }

    /// Makes the current turn take longer. Its messages leave at its end.
    void compute(long nanos) {
        if (!inTurn) return;
        computedNanos += nanos;
        processorNanos += nanos;
    }

    /// Returns how long the current turn has taken so far, in true time.
    public long turnNanos() {
        return computedNanos == 0 ? 0 : clock.trueDelay(computedNanos) + ROUNDING_NANOS;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        if (!dead) world.after(clock.trueDelay(delay.toNanos()), () -> execute(task));
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        endOfTurn.add(task);
        if (!inTurn) wake();
    }

    private void wake() {
        if (turnDue || inTurn) return;
        turnDue = true;
        // Sometimes a turn starts late, because of the scheduler or a short garbage collection.
        long late = chance.perMillion(2_000)
                ? chance.between(World.MILLI, 20 * World.MILLI)
                : chance.between(World.MICRO, 60 * World.MICRO);
        world.at(Math.max(world.now() + late, stoppedUntil), this::turn);
    }

    private void turn() {
        if (dead) return;
        if (world.now() < stoppedUntil) {
            world.at(stoppedUntil, this::turn);
            return;
        }
        turnDue = false;
        inTurn = true;
        for (int left = inbox.size(); left > 0 && !dead; left--)
            run(inbox.remove());
        while (!endOfTurn.isEmpty() && !dead) {
            var tasks = endOfTurn;
            endOfTurn = new ArrayList<>();
            tasks.forEach(this::run);
        }
        inTurn = false;
        stopUntil(world.now() + turnNanos());
        computedNanos = 0;
        if (!dead) {
            afterTurn.run();
            if (!inbox.isEmpty()) wake();
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error escaped) {
            world.violated("a task of the loop threw " + FailureText.describe(escaped));
        }
    }

    public void stopUntil(long time) {
        stoppedUntil = Math.max(stoppedUntil, time);
    }

    public long stoppedUntil() {
        return stoppedUntil;
    }

    /// Stops the loop for good.
    public void die() {
        dead = true;
        inbox.clear();
        endOfTurn.clear();
    }

    boolean isDead() {
        return dead;
    }
}
