package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/// The connections of a [WebApplication]: a pool for its requests, and workers that fetch its jobs.
final class ApplicationClients implements AutoCloseable {
    private static final int WORKERS = 50;

    private final WebApplication application;
    private final LoadClients clients;
    private final List<LoadConnection> pool;

    ApplicationClients(ServerGroup servers) throws IOException {
        application = new WebApplication(servers);
        clients = new LoadClients(servers);
        pool = connect(RedisLoads.CONNECTIONS);
        for (var worker : connect(WORKERS))
            clients.execute(() -> fetchJobs(worker));
    }

    private List<LoadConnection> connect(int count) {
        return clients.await(IntStream.range(0, count).mapToObj(clients::connect).toList(),
                Duration.ZERO);
    }

    private static void fetchJobs(LoadConnection worker) {
        worker.send(WebApplication.FETCH_JOB, () -> fetchJobs(worker));
    }

    FixedRate.Delays runAt(int perSecond, Duration time) {
        return new FixedRate(pool, application::nextRequest, perSecond).run(clients, time);
    }

    /// Keeps the whole pool busy, and returns the requests per second.
    double saturate(Duration time) {
        long began = System.nanoTime();
        var counts = pool.stream().map(connection -> {
            var count = new CompletableFuture<Long>();
            clients.execute(() -> repeat(connection, began + time.toNanos(), 0, count));
            return count;
        }).toList();
        long requests = clients.await(counts, time).stream().mapToLong(Long::longValue).sum();
        return requests * 1e9 / (System.nanoTime() - began);
    }

    private void repeat(LoadConnection connection, long deadlineNanos, long answered,
            CompletableFuture<Long> count) {
        if (System.nanoTime() - deadlineNanos >= 0) {
            count.complete(answered);
            return;
        }
        connection.send(application.nextRequest(),
                () -> repeat(connection, deadlineNanos, answered + 1, count));
    }

    @Override
    public void close() {
        clients.close();
    }
}
