package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The times in which clients have held one lock with a lease that was certainly alive. Thread-safe.
final class LockTenures {
    private final NavigableMap<Duration, Duration> endByStart = new TreeMap<>();

    synchronized void add(Duration start, Duration end) {
        if (end.compareTo(start) <= 0) return;
        var other = endByStart.lowerEntry(end);
        assertTrue(other == null || other.getValue().compareTo(start) <= 0,
                "two holders: " + other + " and " + start + "=" + end);
        endByStart.put(start, end);
    }

    synchronized int count() {
        return endByStart.size();
    }
}
