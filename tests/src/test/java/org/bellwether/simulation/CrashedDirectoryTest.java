package org.bellwether.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.disk.Directories;
import org.bellwether.raft.Membership;
import org.bellwether.server.StartableDirectory;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.offline.ClusterRecovery;
import org.bellwether.server.offline.OfflineTools;
import org.bellwether.simulation.world.Chance;
import org.bellwether.storage.TableFormat;
import org.bellwether.storage.rocksdb.RocksConfig;
import org.bellwether.storage.rocksdb.RocksStorage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the commands for a stopped node on directories that simulated crashes left behind. File operations of the commands
/// fail, or the process is killed at one. `-Dcrashed.seeds=1000` runs more seeds, `-Dcrashed.from=7` starts with another
/// seed, and `-Dcrashed.faults=0` injects a fault at every operation.
@Tag("integration")
class CrashedDirectoryTest {
    private static final int FAULTS = Integer.getInteger("crashed.faults", 2);
    private static final Address HTTP = new Address("127.0.0.1", 1);
    private static final Address PEER = new Address("127.0.0.1", 2);

    @TempDir
    Path directory;

    private int directories;

    static LongStream seeds() {
        long from = Long.getLong("crashed.from", 1);
        return LongStream.range(from, from + Long.getLong("crashed.seeds", 2));
    }

    /// A step of a case.
    @FunctionalInterface
    private interface Act {
        void on(Path dir) throws StartException, IOException;
    }

    /// A check of the directory.
    @FunctionalInterface
    private interface Claim {
        void check(Path dir) throws StartException, IOException;
    }

    /// @param before    creates the directory
    /// @param unchanged holds after a failure, as it did before the command
    /// @param done      holds after a success
    private record Case(String name, Act before, Act command, Claim unchanged, Claim done) {}

    private Path fresh(String name) {
        return directory.resolve(name + ++directories);
    }

    /// Returns all rows of a stopped node, read from a backup.
    private Map<Bytes, Bytes> rowsOf(Path dir) throws StartException, IOException {
        var backup = fresh("rows");
        OfflineTools.backUp(dir, backup);
        var rows = rowsIn(backup);
        Files.delete(backup);
        return rows;
    }

    private static Map<Bytes, Bytes> rowsIn(Path backup) throws IOException {
        var rows = new TreeMap<Bytes, Bytes>();
        try (var in = new BufferedInputStream(Files.newInputStream(backup))) {
            TableFormat.read(in::readNBytes, (key, value) -> {
                rows.put(key, value.value());
                return true;
            });
        }
        return rows;
    }

    private static void assertHolds(Map<Bytes, Bytes> rows, CrashedNode node) {
        node.acknowledged().forEach((key, value) -> assertEquals(value, rows.get(key),
                () -> key + " was acknowledged"));
    }

    private static List<String> names(Path dir) throws IOException {
        if (!Files.exists(dir)) return List.of();
        try (var files = Files.list(dir)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static StorageKind kind(long seed) {
        return seed % 2 == 0 ? StorageKind.ROCKSDB : StorageKind.MEMORY;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void recoverKeepsWhatWasAcknowledged(long seed) throws Exception {
        boolean alone = seed % 3 != 0;
        var node = CrashedNode.of(seed, alone);
        assertFalse(node.acknowledged().isEmpty());
        var before = fresh("before");
        node.export(before);
        var names = new ArrayList<>(names(before));
        var rows = rowsOf(before);
        assertEquals(names, names(before));
        // One of three may not know that its last entries are committed.
        if (alone) assertHolds(rows, node);
        if (seed % 4 == 1) names.add("removed");
        names.sort(null);
        var recover = new Case("recover", dir -> {
            node.export(dir);
            if (names.contains("removed")) StartableDirectory.noteRemoval(dir);
        }, dir -> ClusterRecovery.recover(dir, kind(seed)), dir -> {
            assertEquals(names, names(dir));
            assertEquals(rows, rowsOf(dir));
        }, dir -> {
            assertHolds(rowsOf(dir), node);
            StartableDirectory.requireStarts(dir);
        });
        tryAll(recover, seed);
        if (kind(seed) == StorageKind.ROCKSDB) tryAll(new Case("again", dir -> {
            node.export(dir);
            ClusterRecovery.recover(dir, StorageKind.ROCKSDB);
            Directories.delete(dir.resolve("log.before-recovery"));
        }, dir -> ClusterRecovery.recover(dir, null), dir -> {
            assertEquals(List.of("log", "tables"), names(dir));
            assertHolds(rowsOf(dir), node);
        }, recover.done()), seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void backupAndRestoreKeepWhatWasAcknowledged(long seed) throws Exception {
        var node = CrashedNode.of(seed, true);
        var stopped = fresh("stopped");
        node.export(stopped);
        tryAll(new Case("backup", dir -> node.export(dir.resolve("node")),
                dir -> OfflineTools.backUp(dir.resolve("node"), dir.resolve("file")), dir -> {
                    assertEquals(List.of("node"), names(dir));
                    assertHolds(rowsOf(dir.resolve("node")), node);
                }, dir -> assertHolds(rowsIn(dir.resolve("file")), node)), seed);

        var backup = fresh("backup");
        OfflineTools.backUp(stopped, backup);
        tryAll(new Case("restore", _ -> {
            // The command creates the directory itself.
        }, dir -> OfflineTools.restore(backup,
                new ServerConfig(dir, HTTP, PEER, false).withStorage(kind(seed))),
                dir -> assertEquals(List.of(), names(dir)),
                dir -> {
                    assertHolds(rowsOf(dir), node);
                    StartableDirectory.requireStarts(dir);
                }), seed);
    }

    /// After a failure only the join record remains, so that a retry joins as the same node.
    @Test
    void joinMakesAWholeNodeOrNone() throws Exception {
        long seed = seeds().findFirst().orElseThrow();
        var id = new NodeId(new UUID(seed, 1));
        var list = new Membership(new ClusterId(new UUID(seed, 2)),
                List.of(new Member(id, "n1", true, PEER, HTTP)));
        tryAll(new Case("join", Files::createDirectory,
                dir -> Bootstrap.createJoiningNode(dir, id, list.cluster(), list.encode(),
                        list.members()),
                dir -> assertTrue(List.of("seat").containsAll(names(dir)),
                        () -> "something is left in " + dir),
                StartableDirectory::requireStarts), seed);
    }

    /// RocksDB refuses a path that this process still has open, even if its files were deleted.
    @Test
    void tablesThatFailedToOpenCanBeOpenedAgain() throws Exception {
        Act open = dir -> RocksStorage.open(dir, RocksConfig.DEFAULT).close();
        var tables = new Case("tables", Files::createDirectory, open, dir -> {
            Directories.delete(dir);
            open.on(dir);
        }, open::on);
        int operations = attempt(tables, 0, false);
        for (int at = 1; at <= operations; at++)
            attempt(tables, at, false);
    }

    /// Runs the case without a fault, then with a fault at some of the operations, each time in a new directory.
    private void tryAll(Case each, long seed) throws Exception {
        int operations = attempt(each, 0, false);
        var chance = new Chance(seed);
        int count = FAULTS == 0 ? operations : FAULTS;
        for (int i = 1; i <= count; i++) {
            // Half of the faults hit the last operations, which move the results into place.
            int at = FAULTS == 0
                    ? i
                    : i % 2 == 0
                            ? chance.between(1, operations)
                            : operations - chance.below(Math.min(operations, 40));
            attempt(each, at, false);
            // RocksDB would keep its files open after the simulated kill.
            if (kind(seed) == StorageKind.MEMORY) attempt(each, at, true);
        }
    }

    private int attempt(Case each, int faultAt, boolean kills) throws Exception {
        var dir = fresh(each.name());
        each.before().on(dir);
        var what = each.name() + (kills ? " killed at " : " with a fault at ") + faultAt;
        try (var files = new FaultyFiles(faultAt, kills)) {
            boolean done = false;
            try {
                each.command().on(files.path(dir));
                done = true;
            } catch (FaultyFiles.Killed gone) {
                files.close();
            } catch (StartException | IOException | RuntimeException failed) {
                if (faultAt == 0) throw failed;
                claim(what + ": " + failed.getMessage(), each.unchanged(), dir);
            }
            if (!done) again(each, dir, what);
            claim(what, each.done(), dir);
            Directories.delete(dir);
            return files.operations();
        }
    }

    /// Runs the command again. It may refuse because the killed one had already succeeded.
    private static void again(Case each, Path dir, String what) throws IOException {
        try {
            each.command().on(dir);
        } catch (StartException refused) {
            var told = String.valueOf(refused.getMessage());
            if (!told.contains("is there already") && !told.contains("holds a node already"))
                throw new AssertionError(what + ", given again: " + told, refused);
        }
    }

    private static void claim(String what, Claim claim, Path dir) {
        try {
            claim.check(dir);
        } catch (StartException | IOException | AssertionError wrong) {
            throw new AssertionError(what + ": " + wrong.getMessage(), wrong);
        }
    }
}
