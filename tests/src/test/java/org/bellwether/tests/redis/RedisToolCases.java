package org.bellwether.tests.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.bellwether.api.Address;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `redis-cli` and `redis-benchmark` against all nodes. Debian 12 has no memtier_benchmark.
@Timeout(300)
abstract class RedisToolCases {
    private final TestCluster cluster;

    RedisToolCases(TestCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    static void requireTools() {
        assumeTrue(Terminal.has("redis-cli") && Terminal.has("redis-benchmark"),
                "redis-cli and redis-benchmark are not on the PATH: they were not tried");
    }

    private static Process begin(String program, Address server, String... options)
            throws IOException {
        var command = new ArrayList<>(List.of(program, "-h", server.host(), "-p",
                Integer.toString(server.port()), "--user", ApplicationUser.NAME, "-a",
                ApplicationUser.PASSWORD));
        if (program.equals("redis-cli")) command.add("--no-auth-warning");
        // Line by line, although the output is no terminal.
        if (Terminal.has("stdbuf")) command.addAll(0, List.of("stdbuf", "-oL"));
        command.addAll(List.of(options));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /// @param said the standard input
    private static String converse(String said, String program, Address server, String... options)
            throws IOException, InterruptedException {
        var process = begin(program, server, options);
        try (var in = process.outputWriter(UTF_8)) {
            in.write(said);
        }
        var text = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), text);
        return text;
    }

    private static String run(String program, Address server, String... options)
            throws IOException, InterruptedException {
        return converse("", program, server, options);
    }

    /// For commands that do not end by themselves.
    private static void awaitLine(BufferedReader out, Predicate<String> wanted)
            throws IOException {
        var heard = new ArrayList<String>();
        for (var line = out.readLine(); line != null; line = out.readLine()) {
            heard.add(line);
            if (wanted.test(line)) return;
        }
        throw new AssertionError("it ended: " + heard);
    }

    @Test
    void redisCliPrintsReplies() throws Exception {
        var server = cluster.resp(3);
        assertEquals("OK\n", run("redis-cli", server, "SET", "cli", "a b"));
        assertEquals("a b\n", run("redis-cli", server, "-3", "GET", "cli"));
        assertTrue(run("redis-cli", server, "INFO", "server").contains("redis_version:"));
    }

    /// At its start, `redis-cli` asks for `COMMAND DOCS`, and uses the answer for its hints.
    @Test
    void redisCliKnowsOurCommands() throws Exception {
        var text = converse("help delifeq\nset interactive 1\nget interactive\nexit\n",
                "redis-cli", cluster.resp(1));
        assertTrue(
                text.contains("Deletes a key if it has a certain value") && text.contains("9.0.0"),
                text);
        assertTrue(text.endsWith("OK\n1\n"), text);
    }

    @Test
    void redisCliFollowsRedirectsToTheLeader() throws Exception {
        int leader = cluster.awaitLeader(cluster.nodes());
        var replica = cluster.respCluster(cluster.others(leader).getFirst());
        assertTrue(run("redis-cli", replica, "SET", "moved", "1").startsWith("MOVED "),
                "a replica sends writes away");
        assertEquals("OK\n", run("redis-cli", replica, "-c", "SET", "moved", "1"));
        assertEquals("1\n", run("redis-cli", replica, "-c", "GET", "moved"));
    }

    @Test
    void redisCliScansKeys() throws Exception {
        var server = cluster.resp(2);
        for (int i = 0; i < 25; i++)
            run("redis-cli", server, "SET", "walk:" + i, "x".repeat(i + 1_000));
        var keys = run("redis-cli", server, "--scan", "--pattern", "walk:*");
        assertEquals(25, keys.lines().distinct().count(), keys);
        var sizes = run("redis-cli", server, "--bigkeys");
        assertTrue(sizes.contains("Biggest string found '\"walk:24\"' has 1024 bytes"), sizes);
    }

    @Test
    void redisCliMonitorsAndSubscribes() throws Exception {
        assumeTrue(Terminal.has("stdbuf"), "stdbuf is not on the PATH: this was not tried");
        var stat = begin("redis-cli", cluster.resp(1), "--stat", "-i", "0.05");
        try (var out = stat.inputReader(UTF_8)) {
            awaitLine(out, line -> line.startsWith("keys"));
            for (int i = 0; i < 3; i++)
                awaitLine(out, line -> line.matches("\\d+ .*\\d+ \\(\\+\\d+\\).*"));
        } finally {
            stat.destroyForcibly().waitFor();
        }
        var listener = begin("redis-cli", cluster.resp(1), "SUBSCRIBE", "cli:news");
        try (var out = listener.inputReader(UTF_8)) {
            awaitLine(out, "1"::equals);
            run("redis-cli", cluster.resp(2), "PUBLISH", "cli:news", "good");
            awaitLine(out, "good"::equals);
        } finally {
            listener.destroyForcibly().waitFor();
        }
    }

    private static void benchmark(Address server, String... options) throws Exception {
        var all = new ArrayList<>(List.of("-n", "2000", "-c", "20", "--csv"));
        all.addAll(List.of(options));
        var text = run("redis-benchmark", server, all.toArray(String[]::new));
        assertTrue(text.contains("\"SET\",") && text.contains("\"GET\","), text);
    }

    /// `redis-benchmark` ends at the first error.
    @Test
    @Tag("long")
    void redisBenchmark() throws Exception {
        int leader = cluster.awaitLeader(cluster.nodes());
        var replicas = cluster.others(leader);
        benchmark(cluster.resp(leader), "-t", "ping,set,get,incr,mset");
        benchmark(cluster.resp(replicas.getFirst()), "-t", "ping,set,get,incr,mset", "-P", "16");
        benchmark(cluster.resp(replicas.getLast()), "-t", "ping,set,get,incr,mset", "-3", "-P",
                "16");
        benchmark(cluster.respCluster(leader), "-t", "set,get,incr", "-P", "16");
    }

    /// `redis-benchmark` reads `CLUSTER NODES`, but requires at least two masters, also with Redis. We have one shard.
    @Test
    void redisBenchmarkRequiresTwoShards() throws Exception {
        var process = begin("redis-benchmark", cluster.respCluster(1), "--cluster", "-t", "set");
        var text = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(1, process.waitFor());
        assertTrue(text.contains("Invalid cluster: 1 node(s)."), text);
    }
}
