package org.bellwether.tests.released;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.cli.Typed;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.LogCheck;
import org.bellwether.server.LocalServers;
import org.bellwether.server.Server;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.CaseSample;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisAccessControlException;
import redis.clients.jedis.exceptions.JedisException;

/// Starts the clusters of three nodes that `src/test/released/store-case` has stored with old
/// releases.
///
/// In a killed cluster, n1 ends with entries that a later term has replaced, n2 with entries that
/// only it has, and n3 before those. So the pair that starts first decides which tail is committed.
@Tag("integration")
@Timeout(180)
class ReleasedClusterTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    /// Nodes find each other only at the addresses in their logs, so the ports are those of
    /// `store-case`. They are above the blocks of [Ports], and below those of outgoing connections.
    private static final int FIRST_PORT = 31_401;
    /// Test runs on one machine take turns with these ports, by a lock on this file.
    private static final Path PORTS_LOCK = Path.of("/tmp/bellwether-test-stored-ports");
    /// The SHA-1 of the script that the secure cluster has loaded. It pushes to a list.
    private static final String PUSH_SCRIPT = "b9705020f551c492b7692cdba607bbdb64837972";

    @TempDir
    Path dir;

    private final List<Server> servers = new ArrayList<>();
    private FileChannel portsLock;

    @BeforeEach
    void lockPorts() throws IOException {
        portsLock = FileChannel.open(PORTS_LOCK, CREATE, WRITE);
        portsLock.lock();
        for (int port = FIRST_PORT; port <= peer(NODES.getLast()).port(); port++)
            assertTrue(Ports.isFree(port), "another program uses port " + port);
    }

    @AfterEach
    void stopNodes() throws IOException {
        try {
            servers.forEach(Server::close);
        } finally {
            portsLock.close();
        }
    }

    /// Cluster versions 3, 4 and 8, each with another node as the one that starts last. The
    /// [CaseSample] chooses which.
    static List<Arguments> releasesAndLastNodes() {
        var sample = CaseSample.OF_THIS_RUN;
        System.out.println("ReleasedClusterTest: " + sample);
        var cases = new ArrayList<Arguments>();
        for (int shift : sample.oneIn(NODES.size(), NODES, sample.newRandom())) {
            for (var release : List.of(OldRelease.FIRST, OldRelease.V0_1_0, OldRelease.V0_5_0))
                cases.add(Arguments.of(release, NODES.get((cases.size() + shift) % NODES.size())));
        }
        return cases;
    }

    @ParameterizedTest(name = "{0}, n{1} starts last")
    @MethodSource("releasesAndLastNodes")
    void everyPairOfKilledNodesHasAllAcknowledgedWrites(OldRelease release, int last)
            throws Exception {
        ReleasedFiles.unzip(release, "killed", dir);
        assertTrue(log(1).last() < log(3).last() && log(3).last() < log(2).last());

        startPairAndThen(last, StorageKind.MEMORY);
    }

    /// Where n1 is one of the pair, nothing is committed before it has installed the snapshot.
    @ParameterizedTest(name = "{0}, n{1} starts last")
    @MethodSource("releasesAndLastNodes")
    void killedNodeBehindTheOtherLogsCatchesUp(OldRelease release, int last) throws Exception {
        ReleasedFiles.unzip(release, "behind", dir);
        assertTrue(log(1).last() < Math.min(log(2).base(), log(3).base()));
        assertTrue(log(3).last() < log(2).last());

        startPairAndThen(last, StorageKind.ROCKSDB);
    }

    private void startPairAndThen(int last, StorageKind storage) throws Exception {
        var writes = new RecordedWrites(dir.resolve("writes"));
        var pair = NODES.stream().filter(node -> node != last).toList();
        start(pair, storage);
        for (int node : pair) {
            try (var redis = connect(node)) {
                writes.check(redis);
                redis.incr("after-the-start");
            }
        }

        start(List.of(last), storage);
        for (int node : NODES) {
            try (var redis = connect(node)) {
                writes.check(redis);
                assertEquals("2", redis.get("after-the-start"));
                assertFalse(redis.exists("never-committed"));
                // n2 has the most complete log, so it wins the election in each of its pairs.
                assertEquals(pair.contains(2), redis.exists("only-on-n2"));
            }
        }
        verify();
    }

    /// The stored CA is valid for 100 years, and each node issues its certificate when it starts.
    @Test
    void secureClusterConnectsItsNodesAndKeepsItsUsers() throws Exception {
        ReleasedFiles.unzip(OldRelease.V0_1_0, "secure", dir);
        start(NODES, StorageKind.ROCKSDB);

        for (int node : NODES) {
            try (var app = login(node, "app", "password-of-app");
                    var reader = login(node, "reader", "password-of-reader")) {
                assertEquals(1L + node,
                        app.evalsha(PUSH_SCRIPT, List.of("app:list"), List.of("n" + node)));
                assertThrows(JedisAccessControlException.class, () -> app.get("other"));
                assertEquals("value", reader.get("app:key"));
                assertEquals("stored", reader.lindex("app:list", 0));
                assertThrows(JedisAccessControlException.class, () -> reader.del("app:key"));
            }
            assertThrows(JedisAccessControlException.class,
                    () -> login(node, "app", "password-of-reader").close());
            assertThrows(JedisException.class, () -> {
                try (var withoutTls = connect(node)) {
                    withoutTls.auth("app", "password-of-app");
                }
            });
        }
        var password = Files.writeString(dir.resolve("password"), "password-of-admin");
        verify("--ca", dir.resolve("ca.pem").toString(), "--user", "admin", "--password-file",
                password.toString());
    }

    /// Returns when all running nodes are ready.
    private void start(List<Integer> nodes, StorageKind storage) throws StartException {
        for (int node : nodes) {
            servers.add(LocalServers.startExisting(LocalServers
                    .config(directory(node), http(node), peer(node), resp(node))
                    .withStorage(storage)));
        }
        for (var server : servers) {
            Await.until(() -> "a node to be ready: " + server.view(),
                    () -> Objects.requireNonNull(server.view()).notReady() == null);
        }
    }

    /// Compares the checksums of all nodes.
    private static void verify(String... login) {
        var output = Typed.run(Exit.OK, Stream.concat(
                Stream.of("verify", "--node", http(1).toString(), "--timeout", "30s"),
                Stream.of(login)).toArray(String[]::new));
        assertTrue(output.contains("3 nodes have the same data"), output);
    }

    private LogCheck.Report log(int node) throws IOException {
        try (var disk = new DirectoryDisk(directory(node).resolve("log"))) {
            return LogCheck.run(disk);
        }
    }

    private static Jedis connect(int node) {
        return new Jedis(resp(node).host(), resp(node).port(), Await.TIMEOUT_MILLIS);
    }

    private Jedis login(int node, String user, String password) throws IOException {
        var tls = ClientTls.trusting(Files.readString(dir.resolve("ca.pem")));
        var socket = tls.context().getSocketFactory().createSocket(resp(node).host(),
                resp(node).port());
        socket.setSoTimeout(Await.TIMEOUT_MILLIS);
        return new Jedis(() -> socket,
                DefaultJedisClientConfig.builder().user(user).password(password).build());
    }

    private Path directory(int node) {
        return dir.resolve("n" + node);
    }

    private static Address http(int node) {
        return address(node, 0);
    }

    private static Address resp(int node) {
        return address(node, 1);
    }

    private static Address peer(int node) {
        return address(node, 2);
    }

    private static Address address(int node, int offset) {
        return new Address("127.0.0.1", FIRST_PORT + 3 * (node - 1) + offset);
    }
}
