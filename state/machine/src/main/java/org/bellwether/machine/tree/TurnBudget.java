package org.bellwether.machine.tree;

import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/// Limits how long one command or one read holds the event loop, and its memory. Unlike the limit of [Work], it never decides an
/// outcome, so it may differ between nodes: work that exceeds it is dropped, and done again on another thread.
public final class TurnBudget {
    /// Steps between two readings of the clock: some rows, which may come from a slow disk.
    private static final int CLOCK_STEPS = 500;
    /// A small command is not timed: a pause of the JVM within it would make its whole entry start again.
    private static final int UNTIMED_STEPS = 2_000;

    /// Smaller amounts of memory are checked together with the time.
    private static final int UNCHECKED_BYTES_MAX = 256 * 1024;

    private final LongSupplier nanoClock;
    private final long nanosMax;
    private final boolean countsLaterWork;
    private final long stepsPerCommand;
    private long stepsMax;
    private long steps;
    private long nextCheck;
    /// Time counts from the first check.
    private boolean isTiming;
    private long startNanos;
    private LongPredicate hasMemory = _ -> true;
    private LongSupplier entryBytes = () -> 0;
    private long commandBytes;

    public TurnBudget(long stepsMax, LongSupplier nanoClock, long nanosMax) {
        this(stepsMax, nanoClock, nanosMax, true);
    }

    private TurnBudget(long stepsMax, LongSupplier nanoClock, long nanosMax,
            boolean countsLaterWork) {
        this.countsLaterWork = countsLaterWork;
        this.nanoClock = nanoClock;
        this.nanosMax = nanosMax;
        this.stepsPerCommand = stepsMax;
        setStepsMax(stepsMax);
    }

    /// Returns a budget without a clock, whose [#steps] are exactly those of its commands.
    public static TurnBudget unlimited() {
        return new TurnBudget(Long.MAX_VALUE, () -> 0, Long.MAX_VALUE, false);
    }

    /// Returns a budget for work on another thread, which lasts until the work is cancelled.
    public static TurnBudget until(BooleanSupplier isCancelled) {
        return new TurnBudget(Long.MAX_VALUE, () -> {
            if (isCancelled.getAsBoolean()) throw new TurnOverException();
            return 0;
        }, Long.MAX_VALUE, false);
    }

    /// @param limit told the memory of all the work, and whether that may go on
    public TurnBudget withMemory(LongPredicate limit) {
        hasMemory = limit;
        return this;
    }

    /// @param bytes returns the memory that the work holds beside its running command
    public void countMemory(LongSupplier bytes) {
        entryBytes = bytes;
    }

    /// Sets the memory of the running command.
    public void setCommandBytes(long bytes) {
        long growth = bytes - commandBytes;
        commandBytes = bytes;
        if (growth > UNCHECKED_BYTES_MAX) checkMemory(0);
    }

    /// Called before the work allocates so much more.
    public void requireMemory(long moreBytes) {
        if (moreBytes > UNCHECKED_BYTES_MAX) checkMemory(moreBytes);
    }

    /// @throws TurnOverException if the work holds too much
    public void checkMemory(long moreBytes) {
        if (nextCheck != Long.MAX_VALUE
                && !hasMemory.test(entryBytes.getAsLong() + commandBytes + moreBytes))
            throw new TurnOverException();
    }

    /// Gives the next command the whole budget.
    public void renew() {
        commandBytes = 0;
        steps = 0;
        isTiming = false;
        setStepsMax(stepsPerCommand);
    }

    /// Lets all work pass until the next [#renew].
    public void suspend() {
        nextCheck = Long.MAX_VALUE;
    }

    /// @param stepsMax includes the [#steps] so far
    public void setStepsMax(long stepsMax) {
        this.stepsMax = stepsMax;
        nextCheck = Math.min(stepsMax, Math.max(UNTIMED_STEPS, steps + CLOCK_STEPS));
    }

    public long steps() {
        return steps;
    }

    /// @throws TurnOverException if the steps or the time are used up
    void add(long more) {
        steps += more;
        if (steps > nextCheck) check();
    }

    void addLater(long more) {
        if (countsLaterWork) add(more);
    }

    void checkTime() {
        if (nextCheck != Long.MAX_VALUE) check();
    }

    private void check() {
        long now = nanoClock.getAsLong();
        if (!isTiming) startNanos = now;
        isTiming = true;
        if (steps > stepsMax || now - startNanos > nanosMax) throw new TurnOverException();
        checkMemory(0);
        setStepsMax(stepsMax);
    }
}
