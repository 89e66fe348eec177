package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/// A Java client with its servers. It makes the requests of [JavaClientComparison], and checks the
/// replies.
final class ClientSubject {
    static final int THREADS = 64;
    private static final int KEYS = 10_000;
    private static final int VALUE_BYTES = 128;
    private static final int NAME_BYTES = VALUE_BYTES - Long.BYTES;
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(10);
    private static final Duration BEFORE_KILL = Duration.ofSeconds(2);
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(1);

    private final MeasuredClient client;
    private final Supplier<ServerGroup> restore;
    /// The version of each thread's own key.
    private final long[] versions = new long[THREADS];

    /// @param restore restarts a killed server, and returns the running ones
    ClientSubject(MeasuredClient client, Supplier<ServerGroup> restore) {
        this.client = client;
        this.restore = restore;
    }

    /// Creates the keys, and returns the servers.
    ServerGroup fill() {
        new VirtualClients(THREADS).runOnEach(thread -> {
            versions[thread] = client.create(ownKey(thread), newValue(ownKey(thread)));
            for (int i = thread; i < KEYS; i += THREADS)
                client.create(key(i), newValue(key(i)));
        });
        return restore.get();
    }

    void put() {
        var key = randomKey();
        if (client.put(key, newValue(key)) <= 0)
            throw new IllegalStateException(key + " got no version");
    }

    void compareAndSet(int thread) {
        var key = ownKey(thread);
        long version = client.compareAndSet(key, versions[thread], newValue(key));
        if (version <= versions[thread]) throw new IllegalStateException(key + " kept its version");
        versions[thread] = version;
    }

    void get() {
        var key = randomKey();
        var value = client.get(key);
        if (value.length != VALUE_BYTES
                || !Arrays.equals(value, 0, NAME_BYTES, newValue(key), 0, NAME_BYTES))
            throw new IllegalStateException(key + " has a wrong value");
    }

    /// Kills the leader, and returns the time until a later write has completed.
    double failoverMillis() {
        var servers = restore.get();
        Polling.pause(BEFORE_KILL);
        awaitWrite();
        var leader = servers.processes().getFirst();
        long began = System.nanoTime();
        leader.destroyForcibly();
        double millis = (awaitWrite() - began) / 1e6;
        leader.onExit().join();
        System.err.printf("kill -9, %s: %.0f ms%n", servers.name(), millis);
        return millis;
    }

    /// Starts one write after the other, and returns the `nanoTime` of the first success. They
    /// overlap, because a write that was lost with the leader would measure only its timeout.
    private long awaitWrite() {
        var written = new CompletableFuture<Long>();
        Polling.await("a write", OUTAGE_MAX, () -> {
            var _ = CompletableFuture.runAsync(this::put, Thread::startVirtualThread)
                    .thenRun(() -> written.complete(System.nanoTime()));
            Polling.pause(BETWEEN_WRITES);
            return written.isDone();
        });
        return written.join();
    }

    void close() {
        client.close();
    }

    private static String key(int number) {
        return "/key-" + number;
    }

    private static String randomKey() {
        return key(ThreadLocalRandom.current().nextInt(KEYS));
    }

    private static String ownKey(int thread) {
        return "/own-" + thread;
    }

    /// A value names its key, so a reply to another request is noticed. Its end is random, so each
    /// write changes it.
    private static byte[] newValue(String key) {
        return ByteBuffer.allocate(VALUE_BYTES).put(key.getBytes(UTF_8))
                .putLong(NAME_BYTES, ThreadLocalRandom.current().nextLong()).array();
    }
}
