package org.bellwether.bench.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// Clients in three zones that wait for each reply, as Rails, Django and PHP do. A speed is the
/// reciprocal of the mean time, so that the leader's zone counts no more than the others.
final class ZoneLoads {
    static final Duration ROUND_TRIP = Duration.ofMillis(1);

    private static final int ZONES = 3;
    /// Several in each zone, so that the reads of a node overlap.
    private static final int CLIENTS = 3 * ZONES;
    private static final String VALUE = "x".repeat(200);
    /// In this time, a worker's pop reaches the leader, and its last job is confirmed.
    private static final Duration WORKER_PAUSE = Duration.ofMillis(8);

    static final List<Load> ALL = List.of(
            new Load("a page of 20 reads and 2 writes",
                    (servers, time, _) -> runPages(servers, time, 20, 2)),
            new Load("from a push to the waiting worker",
                    (servers, time, _) -> runJobs(servers, time)),
            new Load("ten writes in a row", (servers, time, _) -> runPages(servers, time, 0, 10)));

    private ZoneLoads() {}

    /// Returns a Redis whose primary is in the first zone. No reply waits for its replicas.
    static ServerGroup reachFromAllZones(ServerGroup redis, Launcher launcher) {
        int distant = DelayProxy.start(launcher, ROUND_TRIP, List.of(redis.port()));
        return new ServerGroup(redis.name(), List.of(redis.port(), distant, distant),
                redis.processes(), redis.login(), redis.compiles());
    }

    private static Load.Speed runPages(ServerGroup servers, Duration time, int reads, int writes) {
        try (var threads = Executors.newFixedThreadPool(CLIENTS)) {
            var running = IntStream.range(0, CLIENTS)
                    .mapToObj(client -> CompletableFuture.supplyAsync(() -> {
                        try (var line = servers.connect(client % ZONES)) {
                            return repeatPage(line, time, reads, writes);
                        } catch (IOException failed) {
                            throw new UncheckedIOException(failed);
                        }
                    }, threads)).toList();
            var speeds = running.stream().map(CompletableFuture::join).toList();
            return new Load.Speed(speeds.stream().mapToLong(Load.Speed::requests).sum(),
                    CLIENTS / speeds.stream().mapToDouble(each -> 1 / each.perSecond()).sum(),
                    Double.NaN);
        }
    }

    private static Load.Speed repeatPage(RedisLine line, Duration time, int reads, int writes)
            throws IOException {
        long began = System.nanoTime();
        long pages = 0;
        for (; System.nanoTime() - began < time.toNanos(); pages++) {
            for (int i = 0; i < reads; i++)
                line.call(List.of("GET", "page:" + i % writes));
            for (int i = 0; i < writes; i++)
                line.call(List.of("SET", "page:" + i, VALUE + pages));
        }
        return new Load.Speed(pages, pages * 1e9 / (System.nanoTime() - began), Double.NaN);
    }

    /// Each pair of zones gets the same share of the time.
    private static Load.Speed runJobs(ServerGroup servers, Duration time) throws IOException {
        int pairs = ZONES * ZONES;
        long jobs = 0;
        double meanNanos = 0;
        for (int pair = 0; pair < pairs; pair++) {
            try (var producer = servers.connect(pair / ZONES);
                    var worker = servers.connect(pair % ZONES)) {
                var nanos = new LongSummaryStatistics();
                for (long began = System.nanoTime(); System.nanoTime() - began < time.toNanos()
                        / pairs;)
                    nanos.accept(nanosOfJob(producer, worker));
                jobs += nanos.getCount();
                meanNanos += nanos.getAverage() / pairs;
            }
        }
        return new Load.Speed(jobs, 1e9 / meanNanos, Double.NaN);
    }

    private static long nanosOfJob(RedisLine producer, RedisLine worker) throws IOException {
        worker.send(List.of(List.of("BRPOP", "queue:zones", "0")));
        LockSupport.parkNanos(WORKER_PAUSE.toNanos());
        long began = System.nanoTime();
        producer.send(List.of(List.of("LPUSH", "queue:zones", VALUE)));
        worker.receive();
        long nanos = System.nanoTime() - began;
        producer.receive();
        return nanos;
    }
}
