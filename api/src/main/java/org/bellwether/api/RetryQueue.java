package org.bellwether.api;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Lets the transactions of one [BlockingClient] that have had a conflict take turns, if they share a
/// key. Otherwise many threads on a hot key would spend their time on attempts of which one can win.
/// It only saves work: the cluster still checks each commit.
final class RetryQueue {
    /// The last place that was taken for each key.
    private final Map<Bytes, Place> last = new HashMap<>();

    /// It waits only for older places, so there is no deadlock.
    final class Place implements AutoCloseable {
        private final Set<Bytes> keys;
        private final CountDownLatch left = new CountDownLatch(1);
        private final Deque<CountDownLatch> older = new ArrayDeque<>();

        private Place(Set<Bytes> keys) {
            this.keys = keys;
        }

        /// Returns when the older places are closed, or at the timeout.
        void awaitTurn(Duration timeout) {
            long beganNanos = System.nanoTime();
            long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
            try {
                while (!older.isEmpty()) {
                    long leftNanos = timeoutNanos - (System.nanoTime() - beganNanos);
                    if (!older.removeFirst().await(leftNanos, TimeUnit.NANOSECONDS)) return;
                }
            } catch (InterruptedException interrupted) {
                throw BlockingCalls.cancelledByInterrupt();
            }
        }

        @Override
        public void close() {
            synchronized (RetryQueue.this) {
                keys.forEach(key -> last.remove(key, this));
            }
            left.countDown();
        }
    }

    synchronized Place enter(Set<Bytes> keys) {
        var place = new Place(keys);
        for (var key : keys) {
            var before = last.put(key, place);
            if (before != null) place.older.add(before.left);
        }
        return place;
    }
}
