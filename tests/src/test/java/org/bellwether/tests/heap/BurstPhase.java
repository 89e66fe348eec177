package org.bellwether.tests.heap;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.bellwether.api.Address;

/// The clients of one burst. It counts what goes wrong, and measures a bystander on each node.
final class BurstPhase {
    private static final Duration BYSTANDER_INTERVAL = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    interface Work {
        void perform(BurstClient client, int number) throws IOException, InterruptedException;
    }

    private final String name;
    private final List<Address> nodes;
    private final long beganNanos = System.nanoTime();
    private final Map<String, Integer> problems = new ConcurrentSkipListMap<>();
    private final List<Long> latencyMillis = new CopyOnWriteArrayList<>();
    private final List<Thread> bystanders;
    private volatile boolean isOver;

    BurstPhase(String name, List<Address> nodes) {
        this.name = name;
        this.nodes = nodes;
        this.bystanders = start(nodes.size(), this::measure);
    }

    private void measure(BurstClient client, int number) throws IOException, InterruptedException {
        for (int i = 0; !isOver; i++) {
            long began = System.nanoTime();
            client.call((i % 2 == 0 ? "INCR" : "GET") + " bystander:" + number);
            latencyMillis.add((System.nanoTime() - began) / 1_000_000);
            Thread.sleep(BYSTANDER_INTERVAL);
        }
    }

    /// Starts clients, which are spread over the nodes.
    List<Thread> start(int clients, Work work) {
        return IntStream.range(0, clients).mapToObj(number -> Thread.startVirtualThread(() -> {
            try (var client = new BurstClient(nodes.get(number % nodes.size()), this)) {
                work.perform(client, number);
            } catch (IOException | InterruptedException | RuntimeException failed) {
                report(failed.toString());
            }
        })).toList();
    }

    void run(int clients, Work work) throws InterruptedException {
        await(start(clients, work));
    }

    /// Has its own timeout, because a write to a socket has none.
    void await(List<Thread> clients) throws InterruptedException {
        long began = System.nanoTime();
        for (var client : clients) {
            if (client.join(TIMEOUT.minusNanos(System.nanoTime() - began))) continue;
            report("a client hangs");
            client.interrupt();
        }
    }

    /// Problems that differ only in numbers are counted together.
    void report(String problem) {
        problems.merge(problem.replaceAll("\\d+", "N"), 1, Integer::sum);
    }

    /// Prints the result, and returns each distinct problem with its count.
    List<String> finish() throws InterruptedException {
        isOver = true;
        await(bystanders);
        var sorted = latencyMillis.stream().sorted().toList();
        System.out.printf("CpuLimitTest: %s: %d s; bystander: %s%n", name,
                (System.nanoTime() - beganNanos) / 1_000_000_000, sorted.isEmpty()
                        ? "no reply"
                        : "p50 %d ms, p99 %d ms, max %d ms".formatted(sorted.get(sorted.size() / 2),
                                sorted.get(sorted.size() * 99 / 100), sorted.getLast()));
        var lines = problems.entrySet().stream()
                .map(each -> name + ": " + each.getValue() + " x " + each.getKey()).toList();
        lines.forEach(line -> System.out.println("CpuLimitTest: " + line));
        return lines;
    }
}
