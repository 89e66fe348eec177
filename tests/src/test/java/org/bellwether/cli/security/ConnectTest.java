package org.bellwether.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.cli.Typed;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.server.directory.AccessFiles;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.NodeJs;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Pastes the lines of `bell connect` into programs, and runs them.
class ConnectTest {
    private static final String PYTHON = "/usr/bin/python3";

    /// Each program writes a key for each line of its input, until that succeeds.
    private static final String PYTHON_PROGRAM = """
            import os, sys, time, redis
            LINES
            for _ in sys.stdin:
                while True:
                    try:
                        print(client.set('python', 'v') and 'OK', flush=True)
                        break
                    except redis.RedisError:
                        time.sleep(0.1)
            """;
    private static final String NODE_PROGRAM = """
            const fs = require('fs'), Redis = require('ioredis');
            LINES
            client.on('error', () => {});
            const write = () => client.set('node', 'v').then(console.log, () => setTimeout(write, 100));
            process.stdin.on('data', write);
            """;
    private static final String LETTUCE_PROGRAM = """
            import io.lettuce.core.*;
            import io.lettuce.core.codec.StringCodec;
            import io.lettuce.core.masterreplica.MasterReplica;
            void main() throws Exception {
                LINES
                while (IO.readln() != null) {
                    while (true) {
                        try {
                            IO.println(connection.sync().set("java", "v"));
                            break;
                        } catch (RedisException failed) {
                            Thread.sleep(100);
                        }
                    }
                }
            }
            """;

    /// This one needs no loop for a failover.
    private static final String JAVA_PROGRAM = """
            import org.bellwether.client.Bellwether;
            void main() {
                LINES
                var keys = store.with(store.consistency(), Duration.ofMinutes(1)).blocking();
                while (IO.readln() != null) {
                    keys.put("own", "OK");
                    IO.println(keys.get("own").orElseThrow());
                }
            }
            """;

    @TempDir
    private Path dir;
    private String printed = "";
    private final List<Process> started = new ArrayList<>();

    @AfterEach
    void stop() {
        started.forEach(Process::destroyForcibly);
    }

    @Test
    void linesNameEveryNode_andQuoteWhatNeedsIt() {
        var lines = new ClientLines(List.of("a:7401", "[::1]:7402"),
                List.of(new Address("a", 6401), new Address("::1", 6402)),
                List.of("a:2379", "[::1]:2380"));
        printed = lines.forSecureCluster("me@shop", Path.of("/my <user>/$1.pem"));
        assertTrue(section("HTTP").contains("in a:7401 '[::1]:7402'; do"), printed);
        assertTrue(section("redis-cli").contains("--cacert '/my <user>/$1.pem'"), printed);
        assertTrue(section("Python").startsWith("nodes = [(\"a\", 6401), (\"::1\", 6402)]"),
                printed);
        assertTrue(section("Go").contains("[]string{\"a:6401\", \"[::1]:6402\"}"), printed);
        assertTrue(section("etcdctl").contains(" 'https://a:2379,https://[::1]:2380' "), printed);
        assertTrue(section("Java (bellwether-client)").contains(
                "builder(\"a:7401\", \"[::1]:7402\").ca(Path.of(\"/my <user>/$1.pem\"))"), printed);
        assertEquals("https://a:7401/ui", section("console"));
        assertEquals("rediss://me%40shop:${BELLWETHER_PASSWORD}@a:6401", section("URL"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    @Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void linesSurviveTheLossOfANode(boolean secure) throws Exception {
        assumeTrue(Stream.of("curl", "redis-cli").allMatch(Terminal::has)
                && start(PYTHON, "-c", "import redis").waitFor() == 0,
                "not run: it needs curl, redis-cli and python3-redis");
        try (var cluster = secure
                ? TestCluster.secureWithEtcd(dir, 3)
                : TestCluster.steadyWithRedis(dir)) {
            cluster.nodes().forEach(cluster::awaitReady);
            if (secure)
                Await.until("ca.pem",
                        () -> Files.exists(cluster.directory(1).resolve(AccessFiles.AUTHORITIES)));
            Await.until("every node to announce its etcd port", () -> {
                printed = Typed.run(Exit.OK, "connect", "--node", cluster.http(1).toString(),
                        "--timeout", "60s");
                return !secure || cluster.nodes().stream()
                        .allMatch(node -> printed.contains(cluster.etcd(node).toString()));
            });
            assertEquals("PONG", shell("redis-cli --no-auth-warning " + (secure
                    ? "--cacert " + cluster.directory(1).resolve(AccessFiles.AUTHORITIES)
                    : "") + " -u " + section("URL") + " ping"));
            var programs = List.of(start(PYTHON, paste("Python", PYTHON_PROGRAM, "client.py")),
                    start(NodeJs.command(Path.of(paste("Node.js", NODE_PROGRAM, "client.js")))
                            .toArray(String[]::new)),
                    startJava(paste("Java (Lettuce)", LETTUCE_PROGRAM, "Lettuce.java")),
                    startJava(paste("Java (bellwether-client)", JAVA_PROGRAM, "Client.java")));
            expectAnswers(programs);

            // The first node of the lines is the leader too.
            Await.until("n1 as the leader", () -> {
                Typed.run("transfer", "n1", "--node", cluster.http(1).toString());
                return cluster.awaitLeader(cluster.nodes()) == 1;
            });
            expectAnswers(programs);
            cluster.kill(1);
            expectAnswers(programs);
            if (!secure) return;
            assumeTrue(Terminal.has("etcdctl"), "the last line is not run: it needs etcdctl");
            assertEquals(3, shell(section("etcdctl")).lines().count());
        }
    }

    private void expectAnswers(List<Process> programs) throws Exception {
        for (var program : programs) {
            program.outputWriter(UTF_8).append('\n').flush();
            assertEquals("OK", program.inputReader(UTF_8).readLine(), errors());
        }
        assertEquals("PONG", shell(section("redis-cli")));
        assertTrue(shell(section("HTTP")).contains("\"members\""));
    }

    /// Returns the lines below a comment, up to the next empty line.
    private String section(String comment) {
        return printed.lines().dropWhile(line -> !line.startsWith("# " + comment))
                .takeWhile(line -> !line.isEmpty()).filter(line -> !line.startsWith("#"))
                .collect(joining("\n"));
    }

    private String paste(String comment, String program, String file) throws IOException {
        return Files.writeString(dir.resolve(file), program.replace("LINES", section(comment)))
                .toString();
    }

    private String shell(String script) throws Exception {
        var process = start("bash", "-c", script);
        var said = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertEquals(0, process.waitFor(), script + "\n" + errors());
        return said;
    }

    private Process startJava(String file) throws IOException {
        return start(System.getProperty("java.home") + "/bin/java", "-cp",
                System.getProperty("java.class.path"), file);
    }

    private Process start(String... command) throws IOException {
        var builder = new ProcessBuilder(command).directory(dir.toFile())
                .redirectError(ProcessBuilder.Redirect.appendTo(dir.resolve("errors").toFile()));
        builder.environment().put("BELLWETHER_PASSWORD", TestCluster.ADMIN_PASSWORD);
        builder.environment().put("no_proxy", "127.0.0.1");
        started.add(builder.start());
        return started.getLast();
    }

    private String errors() throws IOException {
        return Files.readString(dir.resolve("errors"));
    }
}
