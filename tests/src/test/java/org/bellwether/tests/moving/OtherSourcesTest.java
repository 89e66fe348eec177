package org.bellwether.tests.moving;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.bellwether.server.config.StartException;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.exceptions.JedisDataException;

/// Imports that are scanned, sharded, secured, too large or corrupt. They share one cluster.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
class OtherSourcesTest {
    private MovingCluster cluster;
    private Path dir;

    @BeforeAll
    void start(@TempDir Path directory) throws StartException {
        dir = directory;
        cluster = new MovingCluster(dir);
    }

    /// `--flush` deletes only keys.
    @AfterEach
    void removeFunctions() {
        try (var node = cluster.connect()) {
            if (!node.functionList().isEmpty()) node.functionFlush();
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void aServiceThatForbidsPsyncIsScanned_alsoAfterAGapInItsEvents() throws IOException {
        try (var source = SourceServer.start(SourceServer.USUAL, dir, "--rename-command", "PSYNC",
                "");
                var redis = source.connect();
                var node = cluster.connect()) {
            var load = new RandomWrites();
            load.write(redis, 3_000);
            redis.functionLoad("#!lua name=gone\nredis.register_function('gone', function() end)");
            load.start(source::connect);
            var importer = cluster.follow(source.url(), "--flush");
            assertTrue(importer.text().contains("so its keys are scanned"), importer::text);
            redis.functionDelete("gone");
            Contents.say(redis, "CLIENT", "KILL", "TYPE", "pubsub");
            load.awaitMore(3_000);
            Contents.say(redis, "SWAPDB", 0, 2);
            load.stop();
            redis.set("followed", "yes");
            Await.until(importer::text, () -> node.exists("followed"));

            cluster.run(0, "import", "finish");

            Contents.assertSame(redis, node);
            assertEquals(0, importer.awaitExit());
        }
    }

    @Test
    void aKeyThatIsRenewedLateStays_andEndsAfterTheImport() throws IOException {
        try (var source = SourceServer.start(SourceServer.USUAL, dir);
                var redis = source.connect();
                var node = cluster.connect()) {
            var importer = cluster.follow(source.url(), "--flush");
            Contents.say(redis, "PSETEX", "session", 1_500, "1");
            redis.waitReplicas(1, Await.TIMEOUT_MILLIS);
            importer.signal("KILL");
            redis.pexpire("session", 600_000);
            redis.incr("session");
            Await.until("the old deadline", () -> node.pttl("session") == 1);
            assertEquals("1", node.get("session"));

            cluster.follow(source.url());
            Await.until("the renewal", () -> "2".equals(node.get("session")));
            redis.pexpire("session", 1_000);
            redis.waitReplicas(1, Await.TIMEOUT_MILLIS);
            cluster.run(0, "import", "cancel");
            Await.until("its end", () -> !node.exists("session"));
        }
    }

    @Test
    void expiredFieldsThatValkeyLeavesOutOfACopyGo_alsoUnderANewName() throws IOException {
        try (var source = SourceServer.start(SourceServer.named("TEST_VALKEY_9"), dir,
                "--enable-debug-command", "local");
                var valkey = source.connect();
                var node = cluster.connect()) {
            var importer = cluster.follow(source.url(), "--flush");
            Contents.say(valkey, "DEBUG", "SET-ACTIVE-EXPIRE", 0);
            Contents.say(valkey, "HSET", "hash", "ended", 1, "renewed", 2, "plain", 3);
            Contents.say(valkey, "HPEXPIRE", "hash", 1, "FIELDS", 1, "ended");
            Await.until("the end of a field", () -> !valkey.hexists("hash", "ended"));
            valkey.waitReplicas(1, Await.TIMEOUT_MILLIS);
            importer.signal("KILL");
            importer.awaitExit();

            Contents.say(valkey, "HPEXPIRE", "hash", 2_000, "FIELDS", 1, "renewed");
            valkey.copy("hash", "copy", false);
            Contents.say(valkey, "HPERSIST", "copy", "FIELDS", 1, "renewed");
            valkey.rename("copy", "renamed");
            Await.until("the old deadline", () -> !valkey.hexists("hash", "renewed"));
            cluster.follow(source.url());
            valkey.incr("awaited");
            assertEquals(1, valkey.waitReplicas(1, Await.TIMEOUT_MILLIS));

            assertEquals(Map.of("renewed", "2", "plain", "3"), node.hgetAll("renamed"));
            cluster.run(0, "import", "cancel");
        }
    }

    @Test
    void aClusterIsFollowedShardByShard_andASlotThatMovesStopsTheImport() throws IOException {
        try (var one = shard();
                var other = shard();
                var a = one.connect();
                var b = other.connect();
                var node = cluster.connect()) {
            Contents.say(a, "CLUSTER", "ADDSLOTSRANGE", 0, 8_191);
            Contents.say(b, "CLUSTER", "ADDSLOTSRANGE", 8_192, 16_383);
            Contents.say(a, "CLUSTER", "MEET", "127.0.0.1", other.port,
                    Contents.list(b, "CONFIG", "GET", "cluster-port").get(1));
            Await.until("the cluster",
                    () -> (a.clusterInfo() + b.clusterInfo()).split("state:ok", -1).length == 3);
            IntStream.range(0, 500)
                    .forEach(i -> List.of(a, b).forEach(it -> Contents.tryTo(it, "INCR", "k" + i)));
            var importer = cluster.follow(one.url(), "--flush");
            a.clusterSetSlotMigrating(0, b.clusterMyId());
            assertEquals(1, importer.awaitExit());
            assertTrue(importer.text().contains("a slot of the source moves"), importer::text);
            a.clusterSetSlotStable(0);

            cluster.follow(other.url(), "--flush");
            b.flushAll();
            IntStream.range(0, 100)
                    .forEach(i -> List.of(a, b).forEach(it -> Contents.tryTo(it, "INCR", "k" + i)));
            var output = cluster.run(0, "import", "finish");

            var both = new TreeMap<>(Contents.of(a, a));
            both.putAll(Contents.of(b, b));
            Contents.assertSame(both, Contents.of(node, a));
            assertFalse(output.contains("differed"), output);
            assertTrue(assertThrows(JedisDataException.class, () -> b.incr("foo")).toString()
                    .contains("NOREPLICAS"));
        }
    }

    private SourceServer shard() throws IOException {
        return SourceServer.start(SourceServer.USUAL, dir, "--cluster-enabled", "yes",
                "--cluster-port",
                "" + Ports.row(1));
    }

    @Test
    void theMasterOfSentinelsIsFollowedThroughItsFailover() throws IOException {
        try (var master = SourceServer.start(SourceServer.USUAL, dir, "--requirepass", "p@ss",
                "--masterauth", "p@ss");
                var replica = SourceServer.start(SourceServer.USUAL, dir, "--requirepass", "p@ss",
                        "--masterauth", "p@ss", "--replicaof", "127.0.0.1", "" + master.port);
                var first = master.connect();
                var second = replica.connect();
                var node = cluster.connect()) {
            List.of(first, second).forEach(it -> it.auth("p@ss"));
            first.incr("n");
            first.waitReplicas(1, Await.TIMEOUT_MILLIS);
            var options = Files.writeString(dir.resolve("sentinel.conf"),
                    "sentinel monitor main 127.0.0.1 %d 1\nsentinel auth-pass main p@ss\n"
                            .formatted(master.port));
            try (var sentinel = new SourceServer(SourceServer.USUAL, dir, options.toString(),
                    "--sentinel");
                    var asked = sentinel.connect()) {
                var url = "redis+sentinel://:p%40ss@127.0.0.1:" + sentinel.port + "/main";
                var importer = cluster.follow(url, "--flush");
                Await.until("a failover", () -> {
                    Contents.tryTo(asked, "SENTINEL", "FAILOVER", "main");
                    return asked.sentinelGetMasterAddrByName("main").contains("" + replica.port);
                });
                master.close();
                // The Sentinel has closed the earlier connections.
                try (var promoted = replica.connect()) {
                    promoted.auth("p@ss");
                    promoted.incr("n");
                }
                Await.until(importer::text, () -> "2".equals(node.get("n")));

                assertFalse(cluster.run(0, "import", "status").contains("ss@"));
                assertTrue(cluster.run(4, "import", "finish").contains("NOAUTH"));
                cluster.run(0, "import", "finish", "--source-password-file",
                        Files.writeString(dir.resolve("password"), "p@ss\n").toString());
                assertEquals(3, node.incr("n"));
            }
        }
    }

    @Test
    void aSourceThatDemandsAClientCertificateAndAUserIsFollowed() throws IOException {
        assumeTrue(Terminal.has("openssl"), "openssl is not installed");
        var certificate = dir.resolve("source.pem").toString();
        var key = dir.resolve("source.key").toString();
        assertEquals(0,
                BellProcess.startAs(List.of("openssl"), "req", "-x509", "-newkey", "rsa:2048",
                        "-nodes", "-subj", "/CN=source", "-addext", "subjectAltName=IP:127.0.0.1",
                        "-keyout", key,
                        "-out", certificate).awaitExit());
        int port = Ports.row(1);
        try (var source = SourceServer.start(SourceServer.USUAL, dir, "--tls-port", "" + port,
                "--tls-cert-file", certificate, "--tls-key-file", key, "--tls-ca-cert-file",
                certificate);
                var redis = source.connect();
                var node = cluster.connect()) {
            redis.aclSetUser("mover", "on", ">secret", "~*", "&*", "+@all");
            redis.set("k", "v");
            var url = "rediss://mover:secret@127.0.0.1:" + port;
            assertTrue(cluster.run(4, "import", url, "--flush").contains("--source-ca"));
            var ca = "--source-ca=" + certificate;
            assertTrue(cluster.run(4, "import", url, "--flush", ca).contains("--source-cert"));

            cluster.follow(url, "--flush", ca, "--source-cert", certificate, "--source-key", key);
            cluster.run(0, "import", "finish", url, ca, "--source-cert", certificate,
                    "--source-key", key);

            Contents.assertSame(redis, node);
        }
    }

    @Test
    void keysThatDoNotFitAreNamed_andValuesOfAnySizeMoveBothWays() throws IOException {
        try (var source = SourceServer.start(SourceServer.USUAL, dir, "--databases", "32");
                var redis = source.connect();
                var node = cluster.connect()) {
            redis.setrange("unfit:long", 41 << 20, "x");
            redis.set("unfit:" + "k".repeat(9_000), "v");
            redis.setrange("long", 30 << 20, "x");
            redis.eval(
                    "for i = 1, 60000 do redis.call('rpush', 'large', string.rep('e', 1000) .. i) end");
            Contents.say(redis, "COPY", "large", "unfit:far", "DB", 20);

            var found = cluster.run(1, "import", "--check", source.url());
            assertEquals(3,
                    found.lines().filter(line -> line.startsWith("the key \"unfit:")).count(),
                    found);
            assertTrue(
                    cluster.run(1, "import", source.url(), "--flush").contains("the key \"unfit:"));

            cluster.follow(source.url(), "--flush", "--exclude", "unfit:*");
            redis.mset("unfit:later", "v", "later", "v");
            assertFalse(cluster.run(0, "import", "finish").contains("differed"));
            assertEquals(Set.of("long", "large", "later"), node.keys("*"));

            var file = dir.resolve("fetched.rdb");
            assertEquals(0,
                    BellProcess.startAs(List.of("redis-cli"), "-p", "" + cluster.resp().port(),
                            "--rdb", file.toString()).awaitExit());
            try (var loaded = SourceServer.startFrom(SourceServer.USUAL, dir, file);
                    var copy = loaded.connect()) {
                assertEquals(redis.lrange("large", -2, -1), copy.lrange("large", 59_998, 60_000));
                assertEquals("x", copy.getrange("long", 30 << 20, -1));
            }
        }
    }

    @Test
    void aCorruptFileChangesNothing_andItsErrorNamesTheKeyAndTheOffset() throws IOException {
        try (var source = SourceServer.start(SourceServer.USUAL, dir);
                var redis = source.connect();
                var node = cluster.connect()) {
            redis.rpush("jobs", "first", "second");
            redis.save();
            var file = source.dir.resolve("dump.rdb");
            cluster.run(0, "import", file.toString(), "--flush");
            assertTrue(cluster.run(1, "import", file.toString()).contains("the cluster has keys"));
            var bytes = Files.readAllBytes(file);
            Files.write(file, Arrays.copyOf(bytes, bytes.length - 12));

            var error = cluster.run(1, "import", file.toString(), "--flush");

            assertTrue(error.matches(
                    "(?s).*offset [0-9]+, in the key \"jobs\" of database 0: the data ends too early.*"),
                    error);
            assertEquals(3, node.rpush("jobs", "third"));
        }
    }
}
