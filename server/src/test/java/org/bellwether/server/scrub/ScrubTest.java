package org.bellwether.server.scrub;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.server.LocalServers;
import org.bellwether.server.Server;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.Tables;
import org.bellwether.storage.TableChecksum;
import org.bellwether.testing.Await;
import org.bellwether.testing.TestHttp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Corrupts the files of running nodes, which no client reads.
@Tag("integration")
@SuppressWarnings("NullAway.Init")
class ScrubTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String PASS = "bellwether_scrub_last_pass_timestamp_seconds";
    private static final String REPAIRS = "bellwether_repairs_total";
    private static final String CORRUPT = "bellwether_data_corrupt";
    private static final String VALUE = "a value that rots ".repeat(10);

    @TempDir
    Path dir;

    private final TestHttp http = new TestHttp();
    private LocalServers nodes;

    @BeforeEach
    void open() {
        nodes = new LocalServers(dir);
    }

    @AfterEach
    void close() {
        nodes.close();
        http.close();
    }

    private ServerConfig scrubbing(int number) {
        return nodes.config(number).withScrubEvery(Duration.ofMillis(200));
    }

    private static void put(Server server, String key, String value) {
        assertInstanceOf(Outcome.Applied.class, server.client(Runnable::run)
                .write(new Command.Put(Bytes.utf8(key), Bytes.utf8(value)), TIMEOUT).join());
    }

    private String get(Server server, String target) throws Exception {
        return http.send(TestHttp.request("GET", server.http(), target)).body();
    }

    private double metric(Server server, String name) throws Exception {
        return get(server, "/metrics").lines().filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length()))).findFirst()
                .orElseThrow();
    }

    private void awaitRepairs(Server server, int count) throws Exception {
        Await.until(count + " repairs",
                () -> metric(server, REPAIRS) == count && metric(server, CORRUPT) == 0);
    }

    private void awaitPass(Server server) throws Exception {
        double before = metric(server, PASS);
        Await.until("a pass", () -> metric(server, PASS) > before);
    }

    private static void flip(Path file, long at) throws IOException {
        try (var open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(at);
            int old = open.read();
            open.seek(at);
            open.write(old ^ 1);
        }
    }

    private static int offsetOfValue(Path file) throws IOException {
        return Files.readString(file, ISO_8859_1).indexOf(VALUE.substring(0, 15));
    }

    private Path fileWithValue(int node, String name) throws IOException {
        try (var files = Files.walk(nodes.directory(node))) {
            for (var file : files.filter(each -> each.getFileName().toString().matches(name))
                    .toList()) {
                if (offsetOfValue(file) >= 0) return file;
            }
        }
        throw new AssertionError("no file " + name + " has the value");
    }

    private Path corruptValue(int node, String name) throws IOException {
        var file = fileWithValue(node, name);
        flip(file, offsetOfValue(file));
        return file;
    }

    private void assertRestartsWithItsData(ServerConfig config, int repairs) throws Exception {
        try (var server = LocalServers.startSingle(config)) {
            assertEquals(VALUE, get(server, "/v1/kv/k"));
            assertEquals(repairs, metric(server, REPAIRS));
        }
    }

    /// The first corruption is in the active segment. Its repair creates `base`, and the memory engine's file.
    @ParameterizedTest
    @EnumSource
    void singleNodeRepairsEachFileThatItHasInMemory(StorageKind kind) throws Exception {
        var config = scrubbing(1).withStorage(kind);
        try (var server = LocalServers.startSingle(config)) {
            put(server, "k", VALUE);
            // A direct write of the log would replace a corrupt last block.
            put(server, "filler", "x".repeat(10_000));
            var segment = corruptValue(1, "log-.*");
            awaitRepairs(server, 1);
            assertTrue(Files.notExists(segment));

            flip(config.dir().resolve("log/base"), 120);
            awaitRepairs(server, 2);
            flip(config.dir().resolve("log/ballot"), 5000);
            awaitRepairs(server, 3);
            flip(config.dir()
                    .resolve(kind == StorageKind.MEMORY ? "tables/tables" : "tables/active"),
                    kind == StorageKind.MEMORY ? 500 : 5);
            awaitRepairs(server, 4);
            Files.delete(config.dir().resolve("log/base"));
            awaitRepairs(server, 5);
            awaitPass(server);
        }
        assertRestartsWithItsData(config, 5);
    }

    @Test
    void missingSegmentIsCompactedWithoutAHalt() throws Exception {
        var config = scrubbing(1);
        try (var server = LocalServers.startSingle(config)) {
            put(server, "k", VALUE);
            Files.delete(fileWithValue(1, "log-.*"));
            awaitRepairs(server, 1);
            put(server, "later", VALUE);
        }
        assertRestartsWithItsData(config, 1);
    }

    @Test
    void corruptActiveSegmentIsEndedBetweenFlights() throws Exception {
        var config = scrubbing(1);
        System.setProperty("bellwether.test.lanes", "true");
        try (var server = LocalServers.startSingle(config)) {
            put(server, "k", VALUE);
            // The next write would repeat the last block.
            put(server, "filler", "x".repeat(10_000));
            corruptValue(1, "log-.*");
            Await.eagerly("the repair", () -> {
                put(server, "later", VALUE);
                return metric(server, REPAIRS) == 1;
            });
            put(server, "later", VALUE);
        } finally {
            System.clearProperty("bellwether.test.lanes");
        }
        assertRestartsWithItsData(config, 1);
    }

    @Test
    void fileThatCannotBeRepairedIsReported_untilItIsBack() throws Exception {
        try (var server = LocalServers.startSingle(scrubbing(1))) {
            var ballot = nodes.directory(1).resolve("log/ballot");
            var moved = Files.move(ballot, dir.resolve("ballot"));
            Await.until("the finding", () -> metric(server, CORRUPT) == 1);
            awaitPass(server);
            assertTrue(get(server, "/v1/cluster").contains("n1: one of its files is corrupt"));
            put(server, "k", VALUE);

            Files.move(moved, ballot);
            awaitRepairs(server, 1);
        }
    }

    /// Gives the key `k` a block of its own, which no start reads.
    private static void putBetweenLargeValues(Server server) {
        put(server, "j", "x".repeat(10_000));
        put(server, "k", VALUE);
        put(server, "l", "x".repeat(10_000));
    }

    @Test
    void badBlockDoesNotStopASingleNode() throws Exception {
        try (var server = LocalServers.startSingle(nodes.config(1))) {
            putBetweenLargeValues(server);
        }
        corruptValue(1, ".*\\.sst");
        try (var server = LocalServers.startSingle(scrubbing(1))) {
            Await.until("the finding", () -> metric(server, CORRUPT) == 1);
            for (int pass = 0; pass < 3; pass++)
                awaitPass(server);
            put(server, "m", VALUE);
            assertEquals(10_000, get(server, "/v1/kv/l").length());
            assertTrue(get(server, "/v1/cluster").contains("\"data\":\"corrupt\""));
        }
    }

    @Test
    void badBlockIsReplacedFromAPeer_andAllNodesShowTheRepair() throws Exception {
        var first = nodes.startCluster(3, nodes::config);
        putBetweenLargeValues(first.getFirst());
        assertEquals(10_000, get(first.get(2), "/v1/kv/l").length());
        first.get(2).close();
        corruptValue(3, ".*\\.sst");
        try (var server = LocalServers.startExisting(scrubbing(3))) {
            awaitRepairs(server, 1);

            awaitPass(server);
            assertEquals(VALUE, get(server, "/v1/kv/k"));
            Await.until("the repair on a peer",
                    () -> get(first.getFirst(), "/v1/cluster").contains("\"repairs\":1"));
        }
    }

    /// The placeholder knows no cluster version, and its only peer cannot send it a snapshot.
    @Test
    void nodeWithoutTablesTellsItsPeers() throws Exception {
        var first = nodes.startCluster(2, nodes::config);
        putBetweenLargeValues(first.getFirst());
        assertEquals(10_000, get(first.getLast(), "/v1/kv/l").length());
        first.getFirst().close();
        corruptValue(1, ".*\\.sst");
        first.getLast().close();
        Files.delete(nodes.directory(2).resolve("tables/active"));

        var peer = nodes.startCluster(2, nodes::config).getFirst();

        Await.until("the report",
                () -> get(peer, "/v1/cluster").contains("n2: its data is corrupt"));
    }

    @Test
    void wrongRowsAreNotServed() throws Exception {
        try (var server = LocalServers.startSingle(nodes.config(1))) {
            put(server, "k", VALUE);
        }
        try (var tables = Tables.open(nodes.directory(1), StorageKind.ROCKSDB)) {
            var storage = tables.storage();
            var metadata = storage.metadata();
            storage.rebase(metadata.withChecksum(new TableChecksum(metadata.keys(), 1)),
                    storage.origin());
            try (var view = storage.view()) {
                storage.flush(view);
            }
        }
        try (var server = LocalServers.startSingle(scrubbing(1))) {
            Await.until("the finding", () -> metric(server, CORRUPT) == 1);
            assertTrue(get(server, "/v1/kv/k").contains("data is corrupt"));
        }
    }

    @Test
    void intactNodeUnderLoadHasNoFindings() throws Exception {
        try (var server = LocalServers.startSingle(scrubbing(1).withLogKeep(0, Duration.ZERO))) {
            for (int pass = 0; pass < 3; pass++) {
                double before = metric(server, PASS);
                var writes = new AtomicInteger();
                Await.eagerly("a pass", () -> {
                    put(server, "k" + writes.incrementAndGet() % 100, VALUE.repeat(20));
                    return metric(server, PASS) > before;
                });
            }
            assertEquals(0, metric(server, REPAIRS) + metric(server, CORRUPT));
        }
    }

    @Test
    void oldPassIsOverdue_unlessTheScrubIsOff() throws Exception {
        LocalServers.startSingle(nodes.config(1)).close();
        long old = Instant.now().minus(Duration.ofDays(15)).toEpochMilli();
        new ScrubRecord(old, old, 0, 0, 0).write(nodes.directory(1));
        try (var server = LocalServers.startSingle(nodes.config(1))) {
            assertEquals(1, metric(server, "bellwether_scrub_overdue"));
            assertTrue(get(server, "/v1/cluster").contains("n1: its scrub is overdue"));
        }
        try (var server = LocalServers.startSingle(nodes.config(1).withScrubEvery(Duration.ZERO))) {
            assertEquals(0, metric(server, "bellwether_scrub_overdue"));
        }
    }
}
