package org.bellwether.tests.heap;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.bellwether.api.Address;
import org.bellwether.disk.OnDisk;
import org.bellwether.server.config.StorageKind;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.ControlGroup;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes of 512 MB, with a quarter of a core each, get [Bursts] through the leader and the
/// replicas. Latencies depend on the machine, so they are only printed.
@Tag("long")
class CpuLimitTest {
    private static final long MEMORY_BYTES = 512L << 20;
    private static final double CORES = 0.25;
    private static final int VOTERS = 3;

    private interface Burst {
        void send(BurstPhase phase) throws InterruptedException;
    }

    private final List<ConfinedNode> nodes = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    /// Files in a memory file system would count for the cgroup.
    @TempDir(factory = OnDisk.class)
    private Path dir;

    /// A whole core shortens the start, and the JVM sizes its thread pools as for a quarter.
    @BeforeEach
    void start() throws IOException {
        addNode(1).process.awaitLine("serving");
        for (int number = 2; number <= VOTERS; number++)
            addNode(1).process.awaitLine("n" + number + " has caught up");
        for (var node : nodes)
            node.group.limitCpu(CORES);
    }

    @AfterEach
    void stop() throws IOException {
        for (var node : nodes)
            System.out.println(node.process.text() + "\n");
        for (var node : nodes)
            node.close();
    }

    @Test
    void burstsCauseNoErrorAndNoElection() throws Exception {
        var terms = terms();
        run("bulk enqueue", Bursts::bulkEnqueue);
        var joining = addNode(CORES).process;
        run("mixed pipelines", Bursts::mixedPipelines);
        run("scans", Bursts::scans);
        run("large values", Bursts::largeValues);
        run("removals", Bursts::removals);
        assertAll(() -> assertEquals("", String.join("\n", problems)),
                () -> joining.awaitLine("n4 has caught up"),
                () -> assertEquals(":0", ask(0, "LLEN", "queue:bulk"), "jobs that have returned"),
                () -> assertEquals(terms, terms()), () -> assertAlive(nodes));
    }

    /// The failover may cause errors, so these are only printed.
    @Test
    void aStarvedClusterReplacesItsKilledLeader() throws Exception {
        var phase = new BurstPhase("failover", addresses());
        var isOver = new AtomicBoolean();
        var pipelines = new AtomicInteger();
        var producers = phase.start(12, (client, number) -> {
            for (int round = 0; !isOver.get(); round++) {
                client.pipeline(Bursts.scheduledJobs(number + ":" + round));
                pipelines.incrementAndGet();
            }
        });
        Await.within(BurstClient.TIMEOUT, () -> "the load", () -> pipelines.get() >= 3);
        assertEquals(1, terms().size(), "the first node still leads");
        nodes.getFirst().process.close();
        long killedNanos = System.nanoTime();
        Await.until("a new leader", () -> terms().size() > 1);
        long electedNanos = System.nanoTime();
        Await.until("a write through each survivor", () -> IntStream.range(1, VOTERS)
                .allMatch(node -> ask(node, "SET", "after", "failover").equals("+OK")));
        System.out.printf("CpuLimitTest: a leader after %d ms, writes after %d ms%n",
                (electedNanos - killedNanos) / 1_000_000,
                (System.nanoTime() - killedNanos) / 1_000_000);
        var terms = terms();
        isOver.set(true);
        phase.await(producers);
        phase.finish();
        assertEquals(terms, terms(), "the new leader stays");
        assertAlive(nodes.subList(1, VOTERS));
    }

    private ConfinedNode addNode(double cores) throws IOException {
        var name = "n" + (nodes.size() + 1);
        var group = new ControlGroup(name, MEMORY_BYTES);
        group.limitCpu(cores);
        nodes.add(new ConfinedNode(dir.resolve(name), group, StorageKind.ROCKSDB,
                nodes.isEmpty() ? List.of("--new", "--drop-in") : nodes.getFirst().joinOptions()));
        return nodes.getLast();
    }

    private void run(String name, Burst burst) throws InterruptedException {
        var phase = new BurstPhase(name, addresses());
        burst.send(phase);
        problems.addAll(phase.finish());
    }

    private List<Address> addresses() {
        return nodes.stream().limit(VOTERS).map(node -> node.address(ConfinedNode.Port.RESP))
                .toList();
    }

    private String ask(int node, String... words) {
        return DiscardingClient.ask(addresses().get(node), words);
    }

    private List<String> terms() {
        return ConfinedNode.termsOf(nodes);
    }

    private static void assertAlive(List<ConfinedNode> expected) {
        for (var node : expected)
            assertTrue(node.process.isAlive(),
                    () -> "a node has exited with code " + node.process.awaitExit());
    }
}
