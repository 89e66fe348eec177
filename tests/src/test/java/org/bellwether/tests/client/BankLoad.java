package org.bellwether.tests.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.bellwether.api.Ack;
import org.bellwether.api.BlockingClient;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyValueClient;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.client.Bellwether;
import org.bellwether.tests.soak.SoakRun;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// The loops of the bank on its clients, and the pauses that they see.
final class BankLoad {
    /// Without it, the loops would take the CPUs from a node that starts.
    private static final Duration PACE = Duration.ofMillis(300);

    private final SoakRun run;
    private final List<KeyValueClient> clients = new ArrayList<>();
    private final List<BlockingClient> stores = new ArrayList<>();
    private final Map<String, Long> writeMillis = new ConcurrentSkipListMap<>();
    private final Map<String, Long> readMillis = new ConcurrentSkipListMap<>();
    private volatile String fault = "START";
    private volatile boolean isRushing;

    /// Notes how long the calls of the loops take. Watches and locks have shorter timeouts.
    private final class TimedClient implements KeyValueClient {
        private final KeyValueClient client;

        TimedClient(KeyValueClient client) {
            this.client = client;
        }

        @Override
        public Duration timeout() {
            return client.timeout();
        }

        @Override
        public CompletableFuture<Outcome> write(Command command, Ack ack, Duration timeout) {
            return timed(client.write(command, ack, timeout), timeout, writeMillis);
        }

        @Override
        public CompletableFuture<Outcome> read(Read read, Consistency consistency,
                Duration timeout) {
            return timed(client.read(read, consistency, timeout), timeout, readMillis);
        }

        private CompletableFuture<Outcome> timed(CompletableFuture<Outcome> call, Duration timeout,
                Map<String, Long> longest) {
            if (!timeout.equals(BankCluster.TIMEOUT)) return call;
            long beganNanos = System.nanoTime();
            return call.whenComplete((_, _) -> longest.merge(fault,
                    (System.nanoTime() - beganNanos) / 1_000_000, Math::max));
        }
    }

    BankLoad(SoakRun run, List<Bellwether> connected) {
        this.run = run;
        for (var client : connected) {
            clients.add(new TimedClient(client));
            stores.add(clients.getLast().blocking());
        }
    }

    List<KeyValueClient> clients() {
        return clients;
    }

    /// Returns the blocking calls of each client, which its threads share.
    List<BlockingClient> stores() {
        return stores;
    }

    KeyValueClient anyClient() {
        return clients.getFirst();
    }

    BlockingClient anyStore() {
        return stores.getFirst();
    }

    <T extends AutoCloseable> T own(T resource) {
        return run.own(resource);
    }

    /// Repeats a step on so many virtual threads. Any exception is a violation.
    ///
    /// @param client the index of the client that it uses
    void repeat(String name, int client, int threads, ThrowingConsumer<Random> step) {
        for (int i = 0; i < threads; i++) {
            run.repeat(name + "-" + client + "." + i, Duration.ZERO, random -> {
                step.accept(random);
                var pause = PACE.multipliedBy(random.nextInt(200)).dividedBy(100);
                if (!isRushing) run.pause(pause);
            });
        }
    }

    /// Waits until each loop has begun and completed a step.
    void awaitProgress() {
        run.awaitSteps(2);
    }

    /// Lets the loops run without pauses, so that a fault meets writes at every stage.
    void rushDuring(Runnable harm) {
        isRushing = true;
        awaitProgress();
        harm.run();
        isRushing = false;
    }

    void attributePausesTo(String name) {
        fault = name;
    }

    void printPauses() {
        writeMillis.forEach((name, millis) -> run
                .print("%-20s longest write %5d ms, longest read %5d ms".formatted(name, millis,
                        readMillis.getOrDefault(name, 0L))));
    }
}
