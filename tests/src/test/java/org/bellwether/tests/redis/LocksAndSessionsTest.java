package org.bellwether.tests.redis;

import static org.bellwether.tests.redis.ApplicationCluster.PROGRAMS;
import static org.bellwether.tests.redis.ApplicationCluster.succeeds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.BellProgram;
import org.bellwether.tests.harness.Terminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Redisson's locks and Spring Session, with a client on each node, while the leader dies. The programs in `applications`
/// describe their output.
@Tag("long")
@Timeout(600)
class LocksAndSessionsTest {
    /// For each client, before the leader's death and again after it.
    private static final int ROUNDS = 10;

    @TempDir
    static Path libraries;
    @TempDir
    Path dir;
    private ApplicationCluster cluster;

    @BeforeAll
    static void resolveLibraries() throws Exception {
        assumeTrue(Terminal.has("mvn"), "mvn is not on the PATH");
        assertTrue(succeeds("mvn", "-B", "-q", "-f", PROGRAMS.resolve("pom.xml").toString(),
                "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath",
                "-Dmdep.outputFile=" + libraries.resolve("classpath")));
    }

    @BeforeEach
    void start() throws Exception {
        cluster = ApplicationCluster.ofManual(dir);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void locksOfRedissonHaveOneHolderAtATime() throws Exception {
        var program = run(cluster.ports(), "RedissonLocks.java");
        var clients = List.of("plain", "fair", "write").stream().flatMap(
                kind -> cluster.ports().stream().map(port -> "held " + kind + " " + port))
                .toList();
        awaitMore(program, clients);
        cluster.killLeader();
        awaitMore(program, clients);
        assertEquals(List.of(), cluster.refusals());
        assertEquals(List.of(),
                lines(program, "held").stream().filter(line -> !line.endsWith(" 1")).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "indexed"})
    void sessionsOfSpringSurvive(String repository) throws Exception {
        var program = run(cluster.ports(), "SpringSessions.java", repository);
        var clients = cluster.ports().stream().map(port -> "saved " + port).toList();
        awaitMore(program, clients);
        cluster.killLeader();
        awaitMore(program, clients);
        assertEquals(List.of(), cluster.refusals());
        program.type("check");
        program.awaitLine("checked");
        assertEquals(List.of(), lines(program, "lost"));
        if (repository.equals("indexed"))
            cluster.ports().forEach(port -> program.awaitLine("expired " + port));
    }

    /// Spring switches the notifications on only once, at its start.
    @Test
    void springHearsOfExpiredSessionsAfterARestartOfEachNode() throws Exception {
        var ports = cluster.nodePorts();
        var program = run(ports, "SpringSessions.java", "indexed");
        var clients = ports.stream().map(port -> "saved " + port).toList();
        awaitMore(program, clients);
        cluster.restartEach(_ -> awaitMore(program, clients));
        program.type("check");
        program.awaitLine("checked");
        assertEquals(List.of(), lines(program, "lost"));
        ports.forEach(port -> program.awaitLine("expired " + port));
    }

    private BellProcess run(List<String> ports, String file, String... args) throws Exception {
        var command = new ArrayList<>(List.of(BellProgram.JAVA, "-XX:TieredStopAtLevel=1", "-cp",
                Files.readString(libraries.resolve("classpath")),
                PROGRAMS.resolve(file).toString()));
        command.addAll(List.of(args));
        return cluster.start(command, ports.toArray(String[]::new));
    }

    private static void awaitMore(BellProcess program, List<String> beginnings) {
        for (var beginning : beginnings) {
            program.awaitLine(beginning);
            int enough = lines(program, beginning).size() + ROUNDS;
            Await.until("more of '" + beginning + "'",
                    () -> lines(program, beginning).size() >= enough);
        }
    }

    private static List<String> lines(BellProcess program, String beginning) {
        return program.lines().stream().filter(line -> line.startsWith(beginning)).toList();
    }
}
