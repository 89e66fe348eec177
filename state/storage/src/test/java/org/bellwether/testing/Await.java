package org.bellwether.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Waits for a condition, and fails the test after a minute.
public final class Await {
    /// Also for replies to Jedis, whose own timeout of 2 s is too short on a busy machine.
    public static final int TIMEOUT_MILLIS = 60_000;
    private static final Duration TIMEOUT = Duration.ofMillis(TIMEOUT_MILLIS);
    /// Doubled after each look, because most conditions are true within milliseconds.
    private static final Duration FIRST_INTERVAL = Duration.ofMillis(1);
    private static final Duration INTERVAL_MAX = Duration.ofMillis(32);
    private static final Duration EAGER_INTERVAL = Duration.ofNanos(100_000);

    /// An exception from a condition ends the wait.
    public interface Condition<E extends Exception> {
        boolean holds() throws E;
    }

    private Await() {}

    public static <E extends Exception> void until(Supplier<String> what, Condition<E> condition)
            throws E {
        within(TIMEOUT, what, condition);
    }

    public static <E extends Exception> void within(Duration timeout, Supplier<String> what,
            Condition<E> condition) throws E {
        poll(timeout, INTERVAL_MAX, what, condition);
    }

    /// Polls without backing off, for a cheap condition that may hold only briefly.
    public static <E extends Exception> void eagerly(String what, Condition<E> condition) throws E {
        poll(TIMEOUT, EAGER_INTERVAL, () -> what, condition);
    }

    private static <E extends Exception> void poll(Duration timeout, Duration intervalMax,
            Supplier<String> what,
            Condition<E> condition) throws E {
        long deadline = System.nanoTime() + timeout.toNanos();
        long interval = Math.min(FIRST_INTERVAL.toNanos(), intervalMax.toNanos());
        while (!condition.holds()) {
            if (System.nanoTime() > deadline)
                throw new AssertionError("timed out waiting for " + what.get());
            LockSupport.parkNanos(interval);
            interval = Math.min(2 * interval, intervalMax.toNanos());
        }
    }

    public static <E extends Exception> void until(String what, Condition<E> condition) throws E {
        until(() -> what, condition);
    }
}
