package org.bellwether.server.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.SegmentedLog;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.directory.DataDirectory;
import org.bellwether.server.directory.NodeDirectory;
import org.bellwether.server.directory.Tables;
import org.bellwether.server.directory.TablesOwner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A recovery that was killed at any step can be repeated.
class ClusterRecoveryTest {
    @TempDir
    Path dir;

    private Path log;
    private Path old;

    @BeforeEach
    void foundCluster() throws StartException {
        log = dir.resolve("log");
        old = dir.resolve(DataDirectory.OLD_LOG);
        Bootstrap
                .createCluster(List.of(new Bootstrap.Founder(dir, "n1", new Address("127.0.0.1", 1),
                        new Address("127.0.0.1", 2))));
    }

    private ClusterRecovery.Summary recover() throws StartException {
        return ClusterRecovery.recover(dir, StorageKind.MEMORY);
    }

    private String refusal() {
        return String.valueOf(assertThrows(StartException.class, this::recover).getMessage());
    }

    private void keepInLog(List<String> names) throws IOException {
        try (var files = Files.list(log)) {
            for (var each : files.toList()) {
                if (!names.contains(each.getFileName().toString())) Files.delete(each);
            }
        }
    }

    @Test
    void aRecoveredNodeHasANewClusterId_andCanBeRecoveredAgain()
            throws StartException, IOException {
        var done = recover();
        assertNotEquals(done.lost(), done.created());
        assertEquals(done.created(), TablesOwner.read(dir.resolve(Tables.DIRECTORY)));
        assertEquals(done.created(), recover().lost());
        var kept = dir.resolve(DataDirectory.OLD_LOG + "-1");
        try (var first = new DirectoryDisk(kept); var second = new DirectoryDisk(old)) {
            assertEquals(done.lost(), SegmentedLog.identify(first).cluster());
            assertEquals(done.created(), SegmentedLog.identify(second).cluster());
        }
    }

    @Test
    void directoryBelongsToTheLostCluster_untilTheRecoveryIsComplete(@TempDir Path empty)
            throws StartException, IOException {
        assertNull(ClusterRecovery.clusterOf(empty));
        var before = ClusterRecovery.clusterOf(dir);
        Files.move(log, old);
        assertEquals(before, ClusterRecovery.clusterOf(dir));
        var done = recover();
        assertEquals(done.lost(), before);
        assertEquals(done.created(), ClusterRecovery.clusterOf(dir));
    }

    /// A restore writes no file that names the cluster of its tables, but the tables do.
    @Test
    void tablesOfAnotherRecoveryAreRefused(@TempDir Path other)
            throws StartException, IOException {
        Bootstrap.createCluster(List.of(new Bootstrap.Founder(other, "n2",
                new Address("127.0.0.1", 3), new Address("127.0.0.1", 4))));
        var theirs = ClusterRecovery.recover(other, StorageKind.MEMORY).created();
        var tables = dir.resolve(Tables.DIRECTORY);
        Files.move(other.resolve(Tables.DIRECTORY), tables);
        Files.delete(tables.resolve(TablesOwner.NAME));
        assertTrue(refusal().contains("the stored data belongs to cluster " + theirs));
        // As after an interrupted recovery.
        Files.move(log, old);
        assertTrue(refusal().contains("the stored data belongs to cluster " + theirs));
    }

    /// A node writes the file that names the cluster of its tables when it serves. RocksDB has
    /// written more files by then.
    @Test
    void unsavedTablesKeepTheirKindOfStorage() throws StartException, IOException {
        var tables = Files.createDirectory(dir.resolve(Tables.DIRECTORY));
        try (var disk = new DirectoryDisk(dir.resolve("log"))) {
            TablesOwner.write(tables, SegmentedLog.identify(disk).cluster());
        }
        ClusterRecovery.recover(dir, null);
        assertEquals(StorageKind.MEMORY, Tables.kindOf(tables));
    }

    @Test
    void aStartReportsAnInterruptedRecovery() throws StartException, IOException {
        Files.createDirectory(dir.resolve(Tables.DIRECTORY));
        Files.move(log, old);
        var config = new ServerConfig(dir, new Address("127.0.0.1", 1),
                new Address("127.0.0.1", 2), false);
        var refused = assertThrows(StartException.class, () -> NodeDirectory.open(config));
        assertTrue(String.valueOf(refused.getMessage()).contains("run `bell recover` again"));
        recover();
        NodeDirectory.open(config.withStorage(StorageKind.MEMORY)).close();
    }

    @Test
    void aRecoveryKilledAfterTheLogWasMovedCanBeRepeated() throws StartException, IOException {
        Files.move(log, old);
        var done = recover();
        assertNotEquals(done.lost(), done.created());
    }

    @Test
    void aRecoveryKilledBeforeTheNewLogCanBeRepeated() throws StartException, IOException {
        var first = recover();
        keepInLog(List.of());
        Files.delete(log);
        assertEquals(first, recover());
    }

    @Test
    void aRecoveryKilledWhileItCreatedTheLogCanBeRepeated() throws StartException, IOException {
        var first = recover();
        // The directory is created first, then the file of the first segment.
        keepInLog(List.of("lock"));
        Files.write(log.resolve("new-log"), new byte[512]);
        assertEquals(first, recover());
        assertTrue(Bootstrap.isNode(dir));
    }

    @Test
    void aDirectoryWithAnIncompleteLogIsNoNode() throws IOException {
        keepInLog(List.of());
        assertTrue(refusal().contains("there is no node in"));
        assertFalse(Files.exists(old));
    }
}
