package org.bellwether.tests.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.bellwether.cli.Typed;
import org.bellwether.disk.Directories;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.Machines;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that have only `BELLWETHER_NODES` and `BELLWETHER_SECRET`, each in a network namespace.
@Tag("integration")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class NodeListTest {
    private static final String PASSWORD = "a-password";

    private final String secret = newSecret();
    private Machines machines;

    private static String newSecret() { return Typed.run(0, "ca", "secret").strip(); }

    @BeforeEach
    void createNetwork(@TempDir Path dir) throws Exception { machines = new Machines(dir, 3); }

    @AfterEach
    void stopNodes() { if (machines != null) machines.close(); }

    private BellProcess start(int machine, String variables) throws IOException {
        return machines.start(machine,
                "BELLWETHER_DRAIN=0s " + variables + " bell redis-server --requirepass " + PASSWORD
                        + " --appendonly yes --dir "
                        + Files.createDirectories(machines.directory(machine)));
    }

    /// Each node has the list in another order.
    private BellProcess startListed(int machine, String ownSecret) throws IOException {
        var hosts = IntStream.range(0, 3).mapToObj(i -> Machines.address((machine + i) % 3 + 1))
                .toList();
        return start(machine, ownSecret + " BELLWETHER_NODES=" + String.join(",", hosts));
    }

    private void saveWithRedis(int machine, String key) throws IOException {
        Files.writeString(
                Files.createDirectories(machines.directory(machine)).resolve("appendonly.aof"),
                "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$1\r\n1\r\n".formatted(key.length(), key));
    }

    private String ask(int machine, String command) throws Exception {
        return ask(machine, command, "head -2");
    }

    private String ask(int machine, String command, String filter) throws Exception {
        return machines.shell(machine, """
                exec 3<>/dev/tcp/127.0.0.1/6379 || exit 0
                printf 'AUTH %s\\n%s\\n' >&3; %s <&3 | tail -1""".formatted(PASSWORD, command,
                filter));
    }

    private BellProcess bell(int machine, String arguments) {
        var process = machines.start(machine,
                "BELLWETHER_DIR=" + machines.directory(machine) + "/bellwether bell " + arguments);
        process.awaitExit();
        return process;
    }

    private void awaitThreeVoters(int machine) {
        Await.until("three voters",
                () -> bell(machine, "status").text().contains("3 of 3 voters are up"));
    }

    private static void awaitText(BellProcess node, String text) {
        Await.until(node::text, () -> node.text().contains(text));
    }

    private static void stop(BellProcess node) { node.signal("TERM"); node.awaitExit(); }

    private void loseVolume(BellProcess node, int machine) throws IOException {
        node.close();
        Directories.delete(machines.directory(machine));
    }

    @Test
    void oneNodeMayHaveRedissFiles_andALostMajorityWaitsForARecovery() throws Exception {
        saveWithRedis(2, "kept");
        saveWithRedis(3, "dropped");
        var first = startListed(1, secret);
        var second = startListed(2, secret);
        var third = startListed(3, secret);
        awaitText(second, "10.77.0.3:7401 has data, and so has this node");
        awaitText(third, "10.77.0.2:7401 has data, and so has this node");
        for (int machine = 1; machine <= 3; machine++)
            assertTrue(ask(machine, "PING").contains("refused"));

        loseVolume(third, 3);
        third = startListed(3, secret);
        List.of(first, second, third).forEach(node -> node.awaitLine("serving"));
        awaitThreeVoters(3);
        assertEquals(":2", ask(3, "INCR kept"));
        assertEquals(":1", ask(3, "DBSIZE"));

        // The node's own dump.rdb is no data that it brings.
        stop(first);
        assertTrue(Files.exists(machines.directory(1).resolve("dump.rdb")));
        Directories.delete(machines.directory(1).resolve("bellwether"));
        first = startListed(1, secret);
        first.awaitLine("serving");
        awaitThreeVoters(1);

        loseVolume(first, 1);
        loseVolume(second, 2);
        first = startListed(1, secret);
        startListed(2, secret);
        awaitText(first, "run `bell recover` there");
        stop(third);
        assertEquals(0,
                bell(3, "recover --force --dir " + machines.directory(3) + "/bellwether")
                        .awaitExit());
        startListed(3, secret);
        first.awaitLine("serving");
        assertEquals(":3", ask(1, "INCR kept"));
    }

    @Test
    void anExistingNodeAdoptsTheSecretOnce_andASingleWrongOneChangesNothing() throws Exception {
        var third = start(3, "");
        third.awaitLine("serving");
        assertEquals(":1", ask(3, "INCR n"));
        stop(third);
        third = startListed(3, secret);
        var first = startListed(1, secret);
        var second = startListed(2, newSecret());
        awaitText(third, "all nodes need the same secret");
        second.close();
        second = startListed(2, secret);
        List.of(first, second, third).forEach(node -> node.awaitLine("serving"));
        awaitThreeVoters(1);
        assertEquals(":2", ask(1, "INCR n"));
        assertFalse(third.text().contains(secret.substring(secret.length() - 20)));

        var certificate = bell(3, "ca show").text();
        stop(first);
        first = startListed(1, newSecret());
        awaitText(first, "has another secret");
        assertEquals(certificate, bell(3, "ca show").text());

        assertEquals(0, bell(3, "scale --keep 10.77.0.3").awaitExit());
        assertEquals(0, bell(3, "ca rotate").awaitExit());
        stop(third);
        third = start(3, secret + " BELLWETHER_NODES=10.77.0.3");
        awaitText(third, "its secret is not the cluster's");
        assertFalse(bell(3, "ca show").text().contains(certificate));

        stop(third);
        machines.shell(3, "ip addr flush eth0");
        start(3, "").awaitLine("serving");
        assertEquals(":3", ask(3, "INCR n"));
    }

    @Test
    void removedNodesJoinAgain_andAnOldVolumeServesNoSecondCluster(@TempDir Path aside)
            throws Exception {
        saveWithRedis(2, "n");
        var nodes = startAll();
        assertEquals(0, bell(1, "scale --keep 10.77.0.1").awaitExit());
        awaitText(nodes.get(1), "waits to be stopped");
        awaitText(nodes.get(2), "waits to be stopped");
        stop(nodes.getFirst());
        try (var restarted = startListed(1, secret)) {
            restarted.awaitLine("serving");
        }
        nodes.subList(1, 3).forEach(NodeListTest::stop);
        try (var alone = start(1, "")) {
            alone.awaitLine("serving");
            assertEquals(":2", ask(1, "INCR n"));
        }
        machines.shell(1, "cp -a '%s' '%s'".formatted(machines.directory(1), aside.resolve("old")));
        nodes = startAll();
        assertEquals(":3", ask(2, "INCR n"));

        nodes.forEach(BellProcess::close);
        var old = startOldVolume(nodes.getFirst(), aside);
        Await.until(old::text,
                () -> old.text().contains("must run") || old.text().contains("serving"));
        assertTrue(ask(1, "INCR n").contains("refused"), old::text);
        nodes = List.of(old, startListed(2, secret), startListed(3, secret));
        assertWaitsBesideOtherData(old);
        Await.until("a quorum", () -> bell(2, "status").text().contains("2 of 3 voters are up"));
        assertEquals(":4", ask(2, "INCR n"));

        for (int machine = 1; machine <= 3; machine++)
            loseVolume(nodes.get(machine - 1), machine);
        assertWaitsBesideOtherData(startOldVolume(startAll().getFirst(), aside));
    }

    private BellProcess startOldVolume(BellProcess first, Path aside) throws Exception {
        loseVolume(first, 1);
        machines.shell(1, "cp -a '%s' '%s'".formatted(aside.resolve("old"), machines.directory(1)));
        return startListed(1, secret);
    }

    private void assertWaitsBesideOtherData(BellProcess old) throws Exception {
        awaitText(old, "this node has other data");
        assertTrue(ask(1, "INCR n").contains("refused"), old::text);
    }

    private List<BellProcess> startAll() throws IOException {
        var nodes = List.of(startListed(1, secret), startListed(2, secret), startListed(3, secret));
        nodes.forEach(node -> node.awaitLine("serving"));
        awaitThreeVoters(1);
        return nodes;
    }

    @Test
    void aBackupJobMayReachAnyNode_andCopyAnyVolume() throws Exception {
        saveWithRedis(1, "imported");
        var nodes = startAll();
        assertEquals("+OK", ask(1, "SET first-order 1"));
        assertEquals("+Background saving started", ask(2, "BGSAVE"));
        Await.until("the save", () -> !lastSave(3).equals(":0"));
        var saved = lastSave(3);
        for (int machine = 1; machine <= 3; machine++) {
            assertTrue(dumpOf(machine).contains("first-order"));
            assertEquals(saved, lastSave(machine));
        }

        stop(nodes.getFirst());
        assertEquals("+OK", ask(2, "SET second-order 1"));
        assertEquals("-ERR the node 10.77.0.1:7501 is down", ask(2, "SAVE"));
        assertTrue(dumpOf(3).contains("second-order"));
        assertEquals(saved, lastSave(3));

        try (var returned = startListed(1, secret)) {
            returned.awaitLine("serving");
            assertEquals("+OK", ask(3, "SAVE"));
            assertTrue(dumpOf(1).contains("second-order"));
        }
        nodes.get(1).close();
        Await.until("the status of a node that may miss a request",
                () -> assertDoesNotThrow(() -> ask(3,
                        "INFO persistence", "grep -m1 rdb_last_bgsave_status")).endsWith(":err"));
    }

    private String lastSave(int machine) {
        return assertDoesNotThrow(() -> ask(machine, "LASTSAVE"));
    }

    private String dumpOf(int machine) throws IOException {
        return Files.readString(machines.directory(machine).resolve("dump.rdb"), ISO_8859_1);
    }

    @Test
    void aPasswordIsNoSecret() throws IOException {
        for (var wrong : List.of("", "hunter2.hunter2",
                secret.substring(secret.indexOf('=') + 1, secret.length() - 8))) {
            var node = startListed(1, "BELLWETHER_SECRET=" + wrong);
            assertEquals(2, node.awaitExit());
            assertTrue(node.text().contains("`bell ca secret`") && !node.text().contains("hunter2"),
                    node::text);
        }
    }
}
