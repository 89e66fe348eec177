package org.bellwether.server.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.bellwether.api.Address;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.raft.Membership;
import org.bellwether.server.Server;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.directory.JoinFiles;
import org.bellwether.server.directory.NodeDirectory;
import org.bellwether.server.directory.Tables;
import org.bellwether.server.directory.TablesOwner;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A check must report every directory that a start refuses.
class DirectoryCheckTest {
    private static final int FIRST_PORT = Ports.row(2);
    private static final Address HTTP = new Address("127.0.0.1", FIRST_PORT);
    private static final Address PEER = new Address("127.0.0.1", FIRST_PORT + 1);

    @TempDir
    Path dir;

    private Path node;

    @BeforeEach
    void foundCluster() throws StartException {
        node = dir.resolve("node");
        Bootstrap.createCluster(List.of(new Bootstrap.Founder(node, "n1", HTTP, PEER)));
    }

    private void saveTables(long applied) throws IOException {
        try (var disk = new DirectoryDisk(node.resolve(Tables.DIRECTORY));
                var storage = new MemoryStorage(disk)) {
            storage.commit(List.of(), CommitMetadata.NONE.withAppliedIndex(applied));
            try (var now = storage.view()) {
                storage.flush(now);
            }
        }
    }

    @Test
    void theNodeInARedisDirectoryIsSuggested() throws Exception {
        assertEquals("there is no node in " + dir,
                assertThrows(StartException.class, () -> DirectoryCheck.run(dir)).getMessage());
        var nested = Files.move(node, dir.resolve("bellwether"));
        var refused = assertThrows(StartException.class, () -> DirectoryCheck.run(dir));
        assertTrue(refused.getMessage().endsWith("use --dir " + nested), refused::toString);
    }

    @Test
    void tablesAheadOfTheLogAreFound() throws Exception {
        saveTables(1);
        assertEquals(List.of(), DirectoryCheck.run(node).findings());
        saveTables(7);
        var findings = DirectoryCheck.run(node).findings();
        assertEquals(1, findings.size(), findings::toString);
        assertTrue(findings.getFirst().contains("up to entry 7, but the log ends at 1"),
                findings::toString);
        assertRefused(node, "applied entry 7");
    }

    @Test
    void aRestoredNodeIsIntact_unlessItsTablesAreOfAnotherCluster() throws Exception {
        var backup = dir.resolve("b.backup");
        OfflineTools.backUp(node, backup);
        for (var name : List.of("r1", "r2")) {
            OfflineTools.restore(backup, new ServerConfig(dir.resolve(name), HTTP, PEER, false)
                    .withStorage(StorageKind.MEMORY));
        }
        var directory = dir.resolve("r1");
        assertEquals(List.of(), DirectoryCheck.run(directory).findings());
        Files.copy(dir.resolve("r2").resolve(Tables.DIRECTORY).resolve("tables"),
                directory.resolve(Tables.DIRECTORY).resolve("tables"),
                java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        var findings = DirectoryCheck.run(directory).findings();
        assertEquals(1, findings.size(), findings::toString);
        assertTrue(findings.getFirst().contains("it belongs to cluster"), findings::toString);
        assertRefused(directory, "the stored data belongs to cluster");
    }

    /// Tables that were not mounted or not copied must not look like an empty cluster.
    @Test
    void aRestoredNodeWithoutItsTablesIsRefused() throws Exception {
        var backup = dir.resolve("b.backup");
        OfflineTools.backUp(node, backup);
        var directory = dir.resolve("r");
        OfflineTools.restore(backup, new ServerConfig(directory, HTTP, PEER, false)
                .withStorage(StorageKind.MEMORY));
        var report = DirectoryCheck.run(directory);
        assertEquals(List.of(), report.findings());
        assertTrue(report.summary().contains("the log has 0 entries, and begins after entry 2"),
                report::summary);
        Files.move(directory.resolve(Tables.DIRECTORY), directory.resolve("elsewhere"));
        var findings = DirectoryCheck.run(directory).findings();
        assertEquals(1, findings.size(), findings::toString);
        assertTrue(findings.getFirst().contains("up to entry 0, but the log begins at 3"),
                findings::toString);
        assertRefused(directory, "the data does not belong to this log");
    }

    /// The tables have the same applied index and no origin, so only the file that names their
    /// cluster shows the error.
    @Test
    void tablesOfAnotherClusterAreFoundAndRefused() throws Exception {
        var other = dir.resolve("other");
        Bootstrap.createCluster(List.of(new Bootstrap.Founder(other, "n1", HTTP, PEER)));
        for (var each : List.of(node, other)) {
            startAndStop(each);
            assertEquals(List.of(), DirectoryCheck.run(each).findings());
        }
        var ours = node.resolve(Tables.DIRECTORY);
        Files.move(ours, dir.resolve("ours"));
        Files.move(other.resolve(Tables.DIRECTORY), ours);
        var findings = DirectoryCheck.run(node).findings();
        assertEquals(1, findings.size(), findings::toString);
        assertTrue(findings.getFirst().contains("it belongs to cluster"), findings::toString);
        assertRefused(node, "belongs to cluster");
        assertThrows(StartException.class,
                () -> OfflineTools.backUp(node, dir.resolve("b.backup")));
        assertThrows(StartException.class, () -> ClusterRecovery.recover(node, StorageKind.MEMORY));
        Files.move(ours, other.resolve(Tables.DIRECTORY));
        Files.move(dir.resolve("ours"), ours);
        startAndStop(node);
    }

    @Test
    void aStartAddsTheMissingFileThatNamesTheCluster() throws Exception {
        startAndStop(node);
        var owner = node.resolve(Tables.DIRECTORY).resolve(TablesOwner.NAME);
        var said = Files.readString(owner);
        Files.delete(owner);
        assertEquals(List.of(), DirectoryCheck.run(node).findings());
        startAndStop(node);
        assertEquals(said, Files.readString(owner));
        for (var bad : List.of("", said + "x", said.replace("version 1", "version 3"))) {
            Files.writeString(owner, bad);
            assertTrue(DirectoryCheck.run(node).findings().getFirst().contains("is corrupt"));
            startAndStop(node);
            assertEquals(said, Files.readString(owner));
        }
    }

    /// Starts a node without its event loop and ports.
    private static void startAndStop(Path directory) throws Exception {
        try (var open = NodeDirectory.open(new ServerConfig(directory, null, null, false)
                .withStorage(StorageKind.MEMORY))) {
            open.repairSmallFiles();
        }
    }

    @Test
    void tablesWithoutTheirActiveFileAreFound() throws Exception {
        try (var tables = Tables.open(node, StorageKind.ROCKSDB)) {
            tables.storage().commit(List.of(), CommitMetadata.NONE.withAppliedIndex(1));
            try (var now = tables.storage().view()) {
                tables.storage().flush(now);
            }
        }
        assertEquals(List.of(), DirectoryCheck.run(node).findings());
        Files.delete(node.resolve(Tables.DIRECTORY).resolve("active"));
        var findings = DirectoryCheck.run(node).findings();
        assertEquals(1, findings.size(), findings::toString);
        assertTrue(findings.getFirst().contains("no file 'active'"), findings::toString);
        for (var kind : StorageKind.values()) {
            assertThrows(StartException.class, () -> Server.start(
                    new ServerConfig(node, null, null, false).withStorage(kind), _ -> {
                    }));
        }
    }

    /// A line break in a name would break every header that contains it.
    @Test
    void anInvalidNodeNameIsRefused() {
        for (var name : List.of("a\r\nX-Evil: 1", "x y", "n".repeat(65))) {
            var into = dir.resolve("named");
            var refused = assertThrows(StartException.class, () -> Bootstrap.createCluster(
                    List.of(new Bootstrap.Founder(into, name, HTTP, PEER))));
            assertTrue(refused.getMessage().contains("a node's name is"), refused::toString);
            assertFalse(Files.exists(into));
        }
    }

    private static void assertRefused(Path directory, String why) {
        var halted = new AtomicReference<Throwable>();
        var refused = assertThrows(StartException.class, () -> Server.start(
                new ServerConfig(directory, null, null, false).withStorage(StorageKind.MEMORY),
                halted::set));
        for (var part : List.of(why, directory.toString()))
            assertTrue(refused.getMessage().contains(part), refused::toString);
        assertNull(halted.get(), "the start was refused, so the node did not fail");
    }

    @Test
    void otherFilesAreListed_andACorruptSeatFileIsFound() throws Exception {
        try (var stopped = OfflineTools.open(node, StorageKind.MEMORY)) {
            new JoinFiles(node).write(stopped.lastMembership());
        }
        Files.createDirectories(node.resolve("evidence"));
        Files.writeString(node.resolve("evidence").resolve("tables-1-1.backup"), "x");
        var sound = DirectoryCheck.run(node);
        assertTrue(sound.summary().contains("; a join record (the file 'seat')"), sound::toString);
        assertTrue(sound.summary().contains("evidence/: 1"), sound::toString);
        assertEquals(List.of(), sound.findings());
        var seat = Files.readAllBytes(node.resolve("seat"));
        seat[3] ^= 1;
        Files.write(node.resolve("seat"), seat);
        assertTrue(DirectoryCheck.run(node).findings().getFirst().contains("fails its checksum"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"secrets.adopted", "ca.pem", "join.nonce", "join.reserved", "listen",
            "removed"})
    void aCorruptSmallFileIsNamed(String name) throws Exception {
        Files.write(node.resolve(name), new byte[]{'a', (byte) 0xe1, '\n'});
        var findings = DirectoryCheck.run(node).findings();
        assertEquals(1, findings.size(), findings::toString);
        assertTrue(findings.getFirst().contains(name), findings::toString);
    }

    @Test
    void aLostBallotIsOneFindingAmongOthers() throws Exception {
        saveTables(1);
        Files.write(node.resolve("tables/tables"), new byte[100]);
        var ballot = Files.write(node.resolve("log/ballot"), new byte[8192]);
        for (var problem : List.of("neither copy", "no file 'ballot'")) {
            var findings = DirectoryCheck.run(node).findings();
            assertEquals(2, findings.size(), findings::toString);
            assertTrue(findings.getFirst().contains(problem), findings::toString);
            assertTrue(findings.getLast().startsWith("tables/file tables"), findings::toString);
            Files.deleteIfExists(ballot);
        }
    }

    @Test
    void aNewClusterHasTheWantedNumberOfVoters() throws Exception {
        var first = new Bootstrap.Founder(dir.resolve("a"), "a", HTTP, PEER);
        Bootstrap.createCluster(
                List.of(first, new Bootstrap.Founder(dir.resolve("b"), "b", HTTP, PEER)),
                1);
        try (var stopped = OfflineTools.open(first.dir(), StorageKind.MEMORY)) {
            Membership list = stopped.lastMembership();
            assertEquals(1, list.votersTarget());
            assertEquals(1, list.voters().size());
            assertEquals("a", list.members().stream().filter(each -> each.voter()).findFirst()
                    .orElseThrow().name());
        }
    }
}
