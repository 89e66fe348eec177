package org.bellwether.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.bellwether.api.ClusterId;
import org.bellwether.api.LostEntriesException;
import org.bellwether.api.RemovedException;
import org.bellwether.disk.Directories;
import org.bellwether.server.LocalServers;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.storage.CommitMetadata;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CorruptDirectoryTest {
    private static final ClusterId OTHER = new ClusterId(new UUID(1, 1));

    @TempDir
    Path root;
    private ServerConfig config;
    private Path dir;
    private ClusterId cluster;

    @BeforeEach
    void runANode() throws StartException {
        config = new LocalServers(root).inMemory(1);
        dir = config.dir();
        LocalServers.startSingle(config).close();
        cluster = Objects.requireNonNull(Bootstrap.cluster(dir));
    }

    private CorruptDirectory withoutBallot() throws IOException {
        Files.delete(dir.resolve("log/ballot"));
        return Objects.requireNonNull(CorruptDirectory.causing(dir, refusedStart()));
    }

    private StartException refusedStart() {
        return assertThrows(StartException.class, () -> LocalServers.startExisting(config));
    }

    private static void expectRefusal(CorruptDirectory corrupt, String words) {
        var refusal = assertThrows(StartException.class, corrupt::cluster).getMessage();
        assertTrue(refusal.contains(words), refusal);
    }

    @Test
    void segmentsNameTheClusterWithoutTheBallot() throws Exception {
        Files.writeString(dir.resolve("tables/cluster"), "garbled");
        assertEquals(cluster, withoutBallot().cluster());
    }

    @Test
    void tablesNameTheClusterWithoutTheLog() throws Exception {
        assertNull(CorruptDirectory.withoutLog(dir));
        Directories.delete(dir.resolve("log"));
        assertEquals(cluster, Objects.requireNonNull(CorruptDirectory.withoutLog(dir)).cluster());
        assertFalse(Files.exists(dir.resolve("log")));
        DataDirectory.markRestore(dir);
        assertNull(CorruptDirectory.withoutLog(dir));
    }

    @Test
    void tablesAheadOfTheLogAreCorruption() throws Exception {
        try (var tables = Tables.open(dir, StorageKind.MEMORY)) {
            tables.storage().commit(List.of(), CommitMetadata.NONE.withAppliedIndex(1000));
            try (var now = tables.storage().view()) {
                tables.storage().flush(now);
            }
        }
        var refused = refusedStart();
        assertNotNull(CorruptDirectory.causing(dir, refused), refused::getMessage);
    }

    @Test
    void filesOfTwoClustersNeedAnOperator() throws Exception {
        var corrupt = withoutBallot();
        TablesOwner.write(dir.resolve("tables"), OTHER);
        expectRefusal(corrupt, "different nodes");
    }

    @Test
    void unmountedTablesNeedAnOperator() throws Exception {
        var corrupt = withoutBallot();
        Directories.delete(dir.resolve("tables"));
        Files.createDirectories(dir.resolve("tables/native"));
        expectRefusal(corrupt, "is missing or empty");
    }

    @Test
    void nodeOfAReplacedClusterKeepsItsData() throws Exception {
        DataDirectory.writeRemoved(dir,
                new RemovedException(RemovedDirectory.identify(dir).node(), OTHER));
        expectRefusal(withoutBallot(), "has replaced its cluster");
    }

    @Test
    void lostEntriesAreNeitherErasedNorSetAside() throws Exception {
        DataDirectory.writeRemoved(dir,
                new RemovedException(RemovedDirectory.identify(dir).node()));
        LostEntriesNote.write(dir, cluster, new LostEntriesException(5, 2, 9));
        assertThrows(StartException.class, () -> RemovedDirectory.erase(dir));
        var corrupt = withoutBallot();
        expectRefusal(corrupt, "keep this directory");
        assertThrows(StartException.class, () -> corrupt.setAside(cluster));
        assertTrue(Files.exists(dir.resolve("tables/cluster")));
    }

    @Test
    void directoryOfAnotherClusterIsNotSetAside() throws Exception {
        var corrupt = withoutBallot();
        assertThrows(StartException.class, () -> corrupt.setAside(OTHER));
        assertTrue(Files.exists(dir.resolve("log")));
    }

    @Test
    void copyReplacesTheEarlierOne_andAnUnfinishedOneIsNotEmpty() throws Exception {
        var earlier = Files.createDirectories(dir.resolve("set-aside/log"));
        assertEquals(dir.resolve("set-aside"), withoutBallot().setAside(cluster));
        assertFalse(Files.exists(earlier));
        assertEquals(cluster, TablesOwner.read(dir.resolve("set-aside.new/tables")));
        assertThrows(StartException.class, () -> Bootstrap.nonce(config));
        assertEquals(cluster, Objects.requireNonNull(CorruptDirectory.withoutLog(dir)).cluster());
    }

    @Test
    void tablesOnAnotherDiskStayThere() throws Exception {
        var tables = dir.resolve("tables");
        var disk = Files.move(tables, root.resolve("disk"));
        Files.createSymbolicLink(tables, disk);
        var corrupt = withoutBallot();
        corrupt.setAside(cluster);
        // As after a crash in the middle.
        Files.move(disk.resolve("set-aside/cluster"), disk.resolve("cluster"));
        corrupt.setAside(cluster);
        assertTrue(Files.isSymbolicLink(tables));
        assertEquals(List.of(), new SetAside(dir).tablesEntries());
        assertEquals(cluster, TablesOwner.read(dir.resolve("set-aside.new/tables")));
    }
}
