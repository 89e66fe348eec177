package org.bellwether.bench.run;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Sends requests on a schedule, however slowly the servers answer. A latency begins at the planned
/// time, and includes the wait for a free connection. So a stall counts for each request that it
/// delays, which avoids *coordinated omission*.
///
/// The schedule is computed from a request's number, and waiting requests take no memory.
final class FixedRate {
    private static final long MILLI_NANOS = 1_000_000;

    private final Queue<LoadConnection> free;
    private final Supplier<List<List<String>>> requests;
    private final int perSecond;
    private final Delays delays = new Delays(new LatencyCounts(), new LatencyCounts());
    private final CompletableFuture<Delays> done = new CompletableFuture<>();
    private long beganNanos;
    private long total;
    private long due;
    private long sent;
    private long answered;

    /// @param replies   from the planned time until the reply
    /// @param generator the part until the clients' thread saw that the request was due
    record Delays(LatencyCounts replies, LatencyCounts generator) {}

    FixedRate(List<LoadConnection> pool, Supplier<List<List<String>>> requests, int perSecond) {
        this.free = new ArrayDeque<>(pool);
        this.requests = requests;
        this.perSecond = perSecond;
    }

    /// Can be called once. The calling thread keeps the time, because the timers of an event loop are
    /// up to a millisecond late.
    Delays run(LoadClients clients, Duration time) {
        total = perSecond * time.toMillis() / 1_000;
        beganNanos = System.nanoTime();
        for (long millis = 0; millis < time.toMillis() && !clients.hasFailed(); millis++) {
            long next = beganNanos + millis * MILLI_NANOS;
            while (System.nanoTime() - next < 0)
                LockSupport.parkNanos(next - System.nanoTime());
            clients.execute(this::sendDue);
        }
        return clients.await(List.of(done), Duration.ZERO).getFirst();
    }

    /// The requests of one millisecond are planned for its start.
    private long nanosSincePlanned(long request) {
        return System.nanoTime() - beganNanos - request * 1_000 / perSecond * MILLI_NANOS;
    }

    private void sendDue() {
        while (due < total && nanosSincePlanned(due) >= 0)
            delays.generator.add(nanosSincePlanned(due++));
        while (sent < due && !free.isEmpty())
            send(sent++, free.remove());
    }

    private void send(long request, LoadConnection connection) {
        connection.send(requests.get(), () -> {
            delays.replies.add(nanosSincePlanned(request));
            free.add(connection);
            sendDue();
            if (++answered == total) done.complete(delays);
        });
    }
}
