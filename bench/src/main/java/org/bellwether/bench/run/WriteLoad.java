package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Clients of the two replicas that write at a moderate rate, and connect again after an error.
final class WriteLoad implements AutoCloseable {
    private static final int CLIENTS = 10;
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(10);
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(1);

    private final ServerGroup servers;
    /// When each client sent its last acknowledged write.
    private final List<AtomicLong> sentNanos = new ArrayList<>();
    private volatile boolean closed;

    WriteLoad(ServerGroup servers) {
        this.servers = servers;
        for (int i = 0; i < CLIENTS; i++) {
            int client = i;
            var sent = new AtomicLong(System.nanoTime());
            sentNanos.add(sent);
            Thread.ofVirtual().start(() -> write(client, sent));
        }
    }

    private void write(int client, AtomicLong lastSent) {
        while (!closed) {
            try (var line = servers.connect(1 + client % 2)) {
                while (!closed) {
                    long sent = System.nanoTime();
                    line.call(List.of("SET", RedisLoads.key(client), RedisLoads.VALUE));
                    lastSent.set(sent);
                    Polling.pause(BETWEEN_WRITES);
                }
            } catch (IOException | IllegalStateException failed) {
                Polling.pause(BETWEEN_WRITES);
            }
        }
    }

    /// Waits until every client has the acknowledgement of a write that it sent after this call.
    void awaitNewWrites() {
        long now = System.nanoTime();
        Polling.await("a write of each client", OUTAGE_MAX,
                () -> sentNanos.stream().allMatch(sent -> sent.get() - now > 0));
    }

    @Override
    public void close() {
        closed = true;
    }
}
