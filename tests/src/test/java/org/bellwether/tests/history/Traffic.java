package org.bellwether.tests.history;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.bellwether.simulation.history.Linearizability;
import org.bellwether.simulation.history.Operation;
import org.bellwether.simulation.history.Operation.Answer;
import org.bellwether.simulation.history.Operation.Kind;
import org.bellwether.simulation.history.Verdict;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.TestCluster;

/// Clients that write and read through every node, and record all answers.
///
/// After a while they all switch to new keys, so that the history of each key stays short enough for the checker. Every key
/// is read once more at the end. The seed is part of each key, so tests with different seeds can share a cluster.
public final class Traffic implements AutoCloseable {
    private static final int CLIENTS = 6;
    private static final int ROOM = 8;
    private static final int KEYS = 4;
    private static final int OPERATIONS_PER_KEY = 40;
    /// The distance between values that are put, so that increments never reach the next one.
    private static final int VALUE_STEP = 1_000;
    private static final Duration SILENCE = Duration.ofMillis(200);
    /// Pause between two requests of a client. Otherwise the clients would take the processors from starting nodes.
    public static final Duration PACE = Duration.ofMillis(20);

    private final TestCluster cluster;
    private final long seed;
    private final Duration pace;
    private final Supplier<? extends Door> doors;
    private final AtomicIntegerArray acknowledged = new AtomicIntegerArray(ROOM);
    private final AtomicInteger operations = new AtomicInteger();
    private final AtomicInteger values = new AtomicInteger();
    private final Map<String, List<Operation>> histories = new TreeMap<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> clients = new ArrayList<>();
    private volatile boolean ended;

    public Traffic(TestCluster cluster, long seed) {
        this(cluster, seed, CLIENTS);
    }

    public Traffic(TestCluster cluster, long seed, int count) {
        this(cluster, seed, count, PACE);
    }

    public Traffic(TestCluster cluster, long seed, int count, Duration pace) {
        this(cluster, seed, count, pace, () -> new HttpDoor(cluster));
    }

    /// Uses the port for Redis clients.
    public static Traffic overRedis(TestCluster cluster, long seed) {
        return new Traffic(cluster, seed, CLIENTS, PACE, () -> new RedisDoor(cluster));
    }

    private Traffic(TestCluster cluster, long seed, int count, Duration pace,
            Supplier<? extends Door> doors) {
        if (cluster.room() >= ROOM) throw new IllegalArgumentException("too many nodes");
        this.cluster = cluster;
        this.seed = seed;
        this.pace = pace;
        this.doors = doors;
        var random = new SplittableRandom(seed);
        for (int i = 0; i < count; i++) {
            var name = "c" + i;
            var dice = random.split();
            clients.add(Thread.ofPlatform().name(name)
                    .uncaughtExceptionHandler((_, failure) -> failures.add(failure))
                    .start(() -> clientThrough(name, dice)));
        }
    }

    private void clientThrough(String name, SplittableRandom dice) {
        try (var door = doors.get()) {
            run(door, name, dice);
        }
    }

    private void run(Door door, String client, SplittableRandom dice) {
        var seen = new HashMap<String, Integer>();
        var silentUntil = new long[ROOM];
        Arrays.fill(silentUntil, System.nanoTime());
        while (!ended) {
            var nodes = cluster.nodes();
            int node = nodes.get(dice.nextInt(nodes.size()));
            // Like a real client: pause after a node did not answer.
            if (System.nanoTime() - silentUntil[node] < 0) {
                LockSupport.parkNanos(pace.toNanos());
                continue;
            }
            int generation = operations.getAndIncrement() / (KEYS * OPERATIONS_PER_KEY);
            String key = "k" + dice.nextInt(KEYS) + "-" + generation + "-" + seed;
            var asked = dice.nextInt(10) < 4
                    ? Door.Asked.GET
                    : door.write(dice.nextInt(10), seen.getOrDefault(key, Operation.ABSENT),
                            VALUE_STEP * values.incrementAndGet());
            try {
                ask(door, client, node, key, asked, seen);
            } catch (IOException unanswered) {
                // The outcome is already recorded.
                silentUntil[node] = System.nanoTime() + SILENCE.toNanos();
            }
            LockSupport.parkNanos(pace.toNanos());
        }
    }

    private void ask(Door door, String client, int node, String key, Door.Asked asked,
            Map<String, Integer> seen) throws IOException {
        long called = System.nanoTime();
        try {
            switch (door.ask(node, key, asked)) {
                case Door.Heard.Said(var guard, var answer) -> {
                    record(key, new Operation(client, called, System.nanoTime(), asked.kind(),
                            guard, asked.value(), answer));
                    if (asked.kind() != Kind.GET) acknowledged.incrementAndGet(node);
                    if (answer instanceof Answer.Saw(int value)) seen.put(key, value);
                }
                case Door.Heard.Nothing _ -> {
                    // The node says that nothing happened. A later read would show if that is wrong.
                }
                case Door.Heard.Unknown _ -> recordUnknown(client, called, key, asked);
            }
        } catch (ConnectException refused) {
            throw refused;
        } catch (IOException lost) {
            recordUnknown(client, called, key, asked);
            throw lost;
        }
    }

    /// Records a write without an answer. An unanswered read is not recorded.
    private void recordUnknown(String client, long called, String key, Door.Asked asked) {
        if (asked.kind() == Kind.GET) return;
        record(key, new Operation(client, called, Operation.NEVER, asked.kind(), asked.guard(),
                asked.value(), Operation.UNKNOWN));
    }

    private void record(String key, Operation operation) {
        synchronized (histories) {
            histories.computeIfAbsent(key, _ -> new ArrayList<>()).add(operation);
        }
    }

    /// Waits until each of these nodes has acknowledged `count` more writes.
    public void awaitAcknowledged(int count, List<Integer> nodes) {
        var goals = new TreeMap<Integer, Integer>();
        for (int node : nodes)
            goals.put(node, acknowledged.get(node) + count);
        goals.forEach((node, goal) -> Await.until(count + " writes through n" + node, () -> {
            assertTrue(failures.isEmpty(), () -> "clients failed: " + failures);
            return acknowledged.get(node) >= goal;
        }));
    }

    /// Ends the traffic, reads every key, and checks that the history is linearizable.
    public void expectOneStory() {
        expectOneStoryThrough(cluster.nodes());
    }

    public void expectOneStoryThrough(List<Integer> nodes) {
        close();
        assertTrue(failures.isEmpty(), () -> "clients failed: " + failures);
        try (var door = doors.get()) {
            readOnceMore(door, nodes);
        }
        for (var entry : histories.entrySet()) {
            var verdict = Linearizability.check(entry.getValue());
            assertInstanceOf(Verdict.Ok.class, verdict, () -> entry.getKey() + ": " + verdict);
        }
    }

    private void readOnceMore(Door door, List<Integer> nodes) {
        int turn = 0;
        for (var entry : histories.entrySet()) {
            var key = entry.getKey();
            var history = entry.getValue();
            int asked = nodes.get(turn++ % nodes.size());
            int before = history.size();
            Await.until("a last read of " + key, () -> {
                try {
                    ask(door, "last", asked, key, Door.Asked.GET, new HashMap<>());
                } catch (IOException again) {
                    return false;
                }
                return history.size() > before;
            });
        }
    }

    @Override
    public void close() {
        ended = true;
        for (var client : clients) {
            try {
                client.join();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
