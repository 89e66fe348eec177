package org.bellwether.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Consistency;
import org.bellwether.api.Expiry;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.disk.Directories;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.JoinFiles;
import org.bellwether.server.offline.DirectoryCheck;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes start on corrupt table files. None of them halts: the fixture would fail the test.
@Tag("integration")
@Timeout(300)
class TableRepairTest {
    private static final int KEYS = 40;
    private static final int VALUE_BYTES = 100_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final MaintenanceConfig SHORT_LOG = MaintenanceConfig.DEFAULT
            .withKeep(0, Duration.ZERO).withFlushBytes(2 << 20);

    @TempDir
    Path dir;

    private final List<Server> running = new ArrayList<>();
    private final List<ServerConfig> configs = new ArrayList<>();

    private interface Harm {
        void to(Path tables) throws IOException;
    }

    /// After each of these, the tables do not open.
    private static final List<Harm> OF_ROCKSDB = List.of(
            tables -> shorten(largest(tables, ".sst")),
            tables -> Files.delete(largest(tables, ".sst")),
            tables -> shorten(largest(tables, "MANIFEST")),
            tables -> Files.delete(largest(tables, "MANIFEST")),
            tables -> flipBit(largest(tables, "MANIFEST")),
            tables -> flipBit(largest(tables, "CURRENT")),
            tables -> Files.delete(largest(tables, "CURRENT")),
            tables -> flipBit(tables.resolve("active")),
            tables -> Files.delete(tables.resolve("active")),
            tables -> Directories
                    .delete(Objects.requireNonNull(largest(tables, "CURRENT").getParent())));

    @AfterEach
    void stopAll() {
        running.forEach(Server::close);
    }

    @Test
    void eachKindOfFileIsReplacedFromAnotherNode() throws Exception {
        startCluster(3, StorageKind.ROCKSDB);
        for (var harm : OF_ROCKSDB) {
            restart(2, harm);
            awaitAllKeys(2);
            Await.until("the deletion of the damaged files", () -> states(2).size() == 1);
        }
    }

    @Test
    void twoOfThreeMemoryEnginesHealAtOnce() throws Exception {
        startCluster(3, StorageKind.MEMORY);
        running.get(1).close();
        restart(2, tables -> flipBit(tables.resolve("tables")));
        restart(1, tables -> Files.delete(tables.resolve("tables")));
        awaitAllKeys(1);
        awaitAllKeys(2);
    }

    @Test
    void readThatMeetsABadBlockStartsTheRepair() throws Exception {
        startCluster(3, StorageKind.ROCKSDB);
        var before = states(2);
        restart(2, tables -> {
            flipBit(largest(tables, ".sst"));
            flipBit(tables.resolve("cluster"));
        });
        awaitAllKeys(2);
        Await.until("new files", () -> Collections.disjoint(before, states(2)));
    }

    @Test
    void nodeThatIsClosedDuringItsRepairReleasesItsDirectory() throws Exception {
        startCluster(2, StorageKind.ROCKSDB, SHORT_LOG.withSendBytesPerSecond(1));
        restart(1, tables -> flipBit(largest(tables, ".sst")));
        Await.until("the start of the repair", () -> readableKeys(1) < KEYS
                && states(1).size() == 2);

        running.get(1).close();

        assertEquals(1, states(1).size());
        restart(1, _ -> {});
    }

    @Test
    void corruptJoinRecordIsRewrittenFromTheLog() throws Exception {
        startCluster(2, StorageKind.MEMORY);
        var node = configs.get(1).dir();
        restart(1, _ -> Files.writeString(node.resolve(JoinFiles.MEMBERSHIP), "corrupt"));
        running.get(1).close();

        assertEquals(List.of(), DirectoryCheck.run(node).findings());
    }

    @Test
    void missingDirectoryRefusesEachStart() throws Exception {
        startCluster(3, StorageKind.ROCKSDB);
        running.get(2).close();
        var volume = Files.move(tables(2), dir.resolve("volume"));
        requireRefusal(2, "was not mounted");
        assertFalse(Files.exists(tables(2)));
        Files.createDirectory(tables(2));
        requireRefusal(2, "was not mounted");
        requireRefusal(2, "was not mounted");
        Directories.delete(tables(2));
        restart(2, tables -> Files.move(volume, tables));
        awaitAllKeys(2);
    }

    @Test
    void singleNodeRefusesCorruptFilesAndChangesNone() throws Exception {
        startCluster(1, StorageKind.ROCKSDB);
        running.getFirst().close();
        var intact = contentOf(tables(0));
        for (var harm : OF_ROCKSDB) {
            harm.to(tables(0));
            var corrupt = contentOf(tables(0));
            requireRefusal(0, "bell backup");
            assertEquals(corrupt, contentOf(tables(0)));
            for (var file : intact.entrySet()) {
                Files.createDirectories(file.getKey().getParent());
                Files.write(file.getKey(), file.getValue().array());
            }
        }
        restart(0, _ -> {});
        awaitAllKeys(0);
    }

    @Test
    void singleNodeRefusesOnlyTheWritesThatMeetItsBadBlock() throws Exception {
        startCluster(1, StorageKind.ROCKSDB);
        restart(0, tables -> flipBit(largest(tables, ".sst")));
        var client = running.getFirst().client(Runnable::run);
        var outcomes = IntStream.range(0, KEYS)
                .mapToObj(key -> new Command.Delete(Bytes.utf8("key " + key), Condition.ALWAYS))
                .map(delete -> client.write(delete, TIMEOUT).join()).toList();
        assertEquals(KEYS - 1, outcomes.stream().filter(Outcome.Applied.class::isInstance).count());
        assertTrue(outcomes.toString().contains("is corrupt"), outcomes::toString);
    }

    @Test
    void singleNodeOutlivesBlockingCallsAndExpiryInItsBadBlock() throws Exception {
        startCluster(1, StorageKind.ROCKSDB);
        var client = running.getFirst().client(Runnable::run);
        var expiry = new Expiry.In(Duration.ofSeconds(5).toMillis());
        for (int key = 0; key < KEYS; key++) {
            var put = new Command.Put(Bytes.utf8("key " + key), valueOf(key), expiry);
            assertInstanceOf(Outcome.Applied.class, client.write(put, TIMEOUT).join());
        }
        restart(0, tables -> {
            for (var file : filesIn(tables))
                if (file.toString().endsWith(".sst") && Files.size(file) > 2 * VALUE_BYTES)
                    flipBit(file);
        });
        var resp = configs.getFirst().endpoints().resp().getFirst().address();
        try (var socket = new Socket(resp.host(), resp.port())) {
            var replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            for (int key = 0; key < KEYS; key++) {
                socket.getOutputStream()
                        .write(("BLPOP \"key " + key + "\" 0.01\r\n").getBytes(UTF_8));
                assertNotNull(replies.readLine());
            }
        }
        var restarted = running.getFirst().client(Runnable::run);
        Await.until("expired keys", () -> IntStream.range(0, KEYS).allMatch(key -> !(restarted
                .read(new Read.Get(Bytes.utf8("key " + key)), Consistency.LINEARIZABLE, TIMEOUT)
                .join() instanceof Outcome.Applied(Result.Found _, var _))));
        assertInstanceOf(Outcome.Applied.class,
                restarted.write(new Command.Put(Bytes.utf8("~"), Bytes.EMPTY), TIMEOUT).join());
    }

    @Test
    void nodesWithoutAHealthyPeerServeWhatTheyCanRead() throws Exception {
        startCluster(2, StorageKind.ROCKSDB);
        stopAll();
        for (int node = 0; node < 2; node++)
            restart(node, tables -> flipBit(largest(tables, ".sst")));
        for (int round = 0; round < 2; round++) {
            Await.until("all keys but one", () -> readableKeys(0) == KEYS - 1
                    && readableKeys(1) == KEYS - 1);
            Await.until("a note", () -> Files.exists(states(0).getFirst().resolve("DAMAGE")));
            stopAll();
            for (int node = 0; node < 2; node++)
                restart(node, _ -> {});
        }
    }

    /// A passing fault of shared storage may have met all nodes, so that none could be a source.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noteThatTheFilesDoNotConfirmIsDeleted(boolean namesFile) throws Exception {
        startCluster(2, StorageKind.ROCKSDB);
        stopAll();
        for (int node = 0; node < 2; node++) {
            var file = largest(tables(node), ".sst");
            var note = file.resolveSibling("DAMAGE");
            restart(node, _ -> Files.writeString(note, "UNUSABLE\n" + (namesFile ? file : "")));
            assertFalse(Files.exists(note));
        }
        awaitAllKeys(0);
    }

    private void startCluster(int nodes, StorageKind kind) throws Exception {
        startCluster(nodes, kind, SHORT_LOG);
    }

    private void startCluster(int nodes, StorageKind kind, MaintenanceConfig maintenance)
            throws Exception {
        var servers = new LocalServers(dir);
        for (int number = 1; number <= nodes; number++) {
            var usual = servers.config(number);
            configs.add(new ServerConfig(usual.dir(), usual.endpoints(), usual.security(), kind,
                    usual.memory(), usual.cluster(), maintenance, usual.limits(),
                    usual.placement()));
        }
        running.addAll(servers.startCluster(nodes, number -> configs.get(number - 1)));
        if (kind == StorageKind.ROCKSDB) flushSmallFirstFile();
        IntStream.range(0, KEYS).forEach(this::write);
        Await.until("compacted logs", () -> configs.stream()
                .allMatch(config -> Files.exists(config.dir().resolve("log/base"))));
        for (int node = 0; node < nodes; node++)
            awaitAllKeys(node);
    }

    /// RocksDB rewrites its first file once, possibly after a restart, and a compaction that meets a
    /// bad block halts the node. So that file must not be among the large ones that tests corruption.
    private void flushSmallFirstFile() {
        for (long bytes = 0; bytes <= SHORT_LOG.flushBytes(); bytes += VALUE_BYTES)
            write(0);
        Await.until("the first files",
                () -> IntStream.range(0, running.size()).allMatch(node -> Arrays
                        .stream(Objects.requireNonNull(states(node).getFirst().toFile().list()))
                        .anyMatch(name -> name.endsWith(".sst"))));
    }

    private void write(int key) {
        var client = running.getFirst().client(Runnable::run);
        var put = new Command.Put(Bytes.utf8("key " + key), valueOf(key));
        Await.until("a write", () -> client.write(put, TIMEOUT).join() instanceof Outcome.Applied);
    }

    private static Bytes valueOf(int key) {
        var bytes = new byte[VALUE_BYTES];
        new Random(key).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private void restart(int node, Harm harm) throws Exception {
        running.get(node).close();
        harm.to(tables(node));
        running.set(node, LocalServers.startExisting(configs.get(node)));
    }

    private void requireRefusal(int node, String advice) {
        var refused = assertThrows(StartException.class,
                () -> LocalServers.startExisting(configs.get(node)).close());
        assertTrue(refused.getMessage().contains(advice), refused::getMessage);
    }

    private void awaitAllKeys(int node) {
        Await.until("all keys", () -> readableKeys(node) == KEYS);
    }

    /// Fails if the node gives a wrong answer.
    private int readableKeys(int node) {
        var client = running.get(node).client(Runnable::run);
        int readable = 0;
        for (int key = 0; key < KEYS; key++) {
            var outcome = client.read(new Read.Get(Bytes.utf8("key " + key)),
                    Consistency.LINEARIZABLE, TIMEOUT).join();
            if (outcome instanceof Outcome.Applied(var result, var _)) {
                assertEquals(valueOf(key),
                        assertInstanceOf(Result.Found.class, result).value().value());
                readable++;
            }
        }
        return readable;
    }

    private Path tables(int node) {
        return configs.get(node).dir().resolve("tables");
    }

    private List<Path> states(int node) {
        try (var all = Files.list(tables(node))) {
            return all.filter(each -> each.getFileName().toString().startsWith("state-")).toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static List<Path> filesIn(Path tables) throws IOException {
        try (var all = Files.walk(tables)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static Map<Path, Bytes> contentOf(Path tables) throws IOException {
        var content = new TreeMap<Path, Bytes>();
        for (var file : filesIn(tables))
            content.put(file, Bytes.wrap(Files.readAllBytes(file)));
        return content;
    }

    private static Path largest(Path tables, String name) throws IOException {
        return filesIn(tables).stream().filter(file -> file.getFileName().toString().contains(name))
                .max(Comparator.comparingLong(file -> file.toFile().length())).orElseThrow();
    }

    private static void flipBit(Path file) throws IOException {
        var bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    private static void shorten(Path file) throws IOException {
        var bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, bytes.length / 4));
    }
}
