package org.bellwether.tests.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.bellwether.etcd.Gateway;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.tests.harness.TestCluster;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Patroni promotes a real PostgreSQL replica while Redis clients keep the same cluster busy.
@Tag("long")
@Timeout(600)
class PatroniFailoverTest {
    /// Where Debian installs each version.
    private static final Path POSTGRESQL = Path.of("/usr/lib/postgresql");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    Path dir;

    /// One PostgreSQL with its Patroni.
    private record Instance(BellProcess patroni, int port) implements AutoCloseable {
        void awaitResult(String sql, String expected) {
            Await.within(TIMEOUT, patroni::text, () -> {
                try (var psql = BellProcess.startAs(List.of(programs().resolve("psql").toString()),
                        "-XAtq", "-h", "127.0.0.1", "-p",
                        Integer.toString(port), "-U", "postgres", "-c", sql)) {
                    return psql.awaitExit() == 0 && psql.text().equals(expected);
                }
            });
        }

        void awaitLog(String text) {
            Await.within(TIMEOUT, patroni::text, () -> patroni.text().contains(text));
        }

        /// Patroni stops its PostgreSQL, which would outlive a kill.
        void stop() {
            if (patroni.isAlive()) patroni.signal("TERM");
            patroni.awaitExitWithin(TIMEOUT);
        }

        @Override
        public void close() {
            try (patroni) {
                stop();
            }
        }
    }

    private static Path programs() {
        try (var versions = Files.list(POSTGRESQL)) {
            return versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private Instance start(String name, TestCluster cluster) throws IOException {
        var home = Files.createDirectory(dir.resolve(name));
        int port = Ports.row(2);
        var hosts = cluster.nodes().stream().map(node -> cluster.etcd(node).toString())
                .collect(Collectors.joining(","));
        var config = Files.writeString(home.resolve("patroni.yml"),
                """
                        scope: shop
                        name: %s
                        etcd3: {hosts: '%s'}
                        restapi: {listen: '127.0.0.1:%d', connect_address: '127.0.0.1:%3$d'}
                        watchdog: {mode: 'off'}
                        bootstrap:
                          dcs: {ttl: 60, loop_wait: 2, retry_timeout: 20}
                          initdb: [no-sync, auth: trust]
                        postgresql:
                          listen: 127.0.0.1:%d
                          connect_address: 127.0.0.1:%4$d
                          data_dir: %s/data
                          pgpass: %5$s/pgpass
                          bin_dir: %s
                          basebackup: {checkpoint: fast}
                          parameters: {unix_socket_directories: '', shared_buffers: 16MB}
                          authentication:
                            superuser: {username: postgres}
                            replication: {username: replicator}
                        """.formatted(name, hosts, port + 1, port, home, programs()));
        var command = new ArrayList<>(List.of("env", "-C", home.toString(), "HOME=" + home));
        // PostgreSQL does not run as root.
        if (System.getProperty("user.name").equals("root")) {
            Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwx--x--x"));
            Files.setOwner(home, home.getFileSystem().getUserPrincipalLookupService()
                    .lookupPrincipalByName("postgres"));
            command.addAll(
                    List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
        }
        return new Instance(BellProcess.startAs(command, "patroni", config.toString()), port);
    }

    @Test
    void theReplicaIsPromoted() throws Exception {
        assumeTrue(Terminal.has("patroni") && Files.isDirectory(POSTGRESQL),
                "patroni or postgresql is not installed");
        try (var cluster = TestCluster.largeWithEtcd(dir.resolve("cluster"));
                var gateway = new Gateway(cluster.etcd(1));
                var primary = start("one", cluster)) {
            primary.awaitLog("the leader with the lock");
            primary.awaitResult("CREATE TABLE orders AS SELECT 1 AS id", "");
            try (var replica = start("two", cluster);
                    var neighbours = new RedisNeighbours(cluster)) {
                replica.awaitLog("following a leader");
                replica.awaitResult("SELECT id FROM orders", "1");
                var leader = RangeRequest.newBuilder()
                        .setKey(Gateway.bytes("/service/shop/leader"));
                long before = gateway.range(leader.build()).getHeader().getRevision();
                neighbours.awaitMoreJobs();
                neighbours.fillAndDropCache();

                primary.stop();

                replica.awaitLog("promoted self to leader");
                replica.awaitResult("INSERT INTO orders VALUES (2); SELECT sum(id) FROM orders",
                        "3");
                neighbours.awaitMoreJobs();
                assertEquals(Gateway.bytes("two"),
                        gateway.range(leader.build()).getKvs(0).getValue());
                assertEquals(Gateway.bytes("one"),
                        gateway.range(leader.setRevision(before).build()).getKvs(0).getValue());
            }
        }
    }
}
