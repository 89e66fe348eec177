package org.bellwether.server.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.disk.Directories;
import org.bellwether.server.Server;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.BackupFile;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.directory.DataDirectory;
import org.bellwether.server.directory.NodeDirectory;
import org.bellwether.server.directory.Tables;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backups and restores that were interrupted at different steps.
class BackupFileTest {
    private static final int FIRST_PORT = Ports.row(2);
    private static final Address HTTP = new Address("127.0.0.1", FIRST_PORT);
    private static final Address PEER = new Address("127.0.0.1", FIRST_PORT + 1);

    @TempDir
    Path dir;

    private Path node;
    private Path backup;

    @BeforeEach
    void backUpANode() throws StartException {
        node = dir.resolve("node");
        backup = dir.resolve("b.backup");
        Bootstrap.createCluster(List.of(new Bootstrap.Founder(node, "n1", HTTP, PEER)));
        OfflineTools.backUp(node, backup);
    }

    private List<String> names() throws IOException {
        try (var files = Files.list(dir)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private BackupRestore.Restored restore(Path into) throws StartException {
        return OfflineTools.restore(backup, new ServerConfig(into, HTTP, PEER, false)
                .withStorage(StorageKind.MEMORY));
    }

    @Test
    void aBackupDeletesWhatAKilledOneLeft() throws Exception {
        Files.delete(backup);
        Files.write(dir.resolve("b.backup.part"), new byte[10]); // as earlier versions named it
        Files.write(dir.resolve("b.backup." + UUID.randomUUID() + ".part"), new byte[10]);
        OfflineTools.backUp(node, backup);
        assertEquals(List.of("b.backup", "node"), names());
        BackupFile.check(backup);
    }

    @Test
    void aBackupKeepsOtherFilesInTheDirectory() throws Exception {
        Files.delete(backup);
        var others = new String[]{"b.backup.20261127.part", "b.backup.mine.part",
                "b.backup." + UUID.randomUUID(), "b.backup2.part", "b.part"};
        for (var name : others)
            Files.write(dir.resolve(name), new byte[10]);
        OfflineTools.backUp(node, backup);
        assertTrue(names().containsAll(List.of(others)), names()::toString);
    }

    /// The second backup begins and ends while the first one is written.
    @Test
    void twoBackupsOfOneNameDoNotDisturbEachOther() throws Exception {
        var copy = dir.resolve("copy.backup");
        var bytes = Files.readAllBytes(backup);
        var second = new BackupFile.Summary[1];
        var slow = new InputStream() {
            private final InputStream in = new ByteArrayInputStream(bytes);

            @Override
            public int read() throws IOException {
                return in.read();
            }

            @Override
            public int read(byte[] into, int at, int length) throws IOException {
                if (second[0] == null)
                    second[0] = BackupFile.receive(new ByteArrayInputStream(bytes), copy, _ -> {
                    });
                return in.read(into, at, length);
            }
        };
        var refused = assertThrows(IOException.class, () -> BackupFile.receive(slow, copy, _ -> {
        }));
        assertTrue(String.valueOf(refused.getMessage()).contains("is there already"));
        assertEquals(second[0], BackupFile.check(copy));
        assertEquals(List.of("b.backup", "copy.backup", "node"), names());
    }

    @Test
    void aCorruptBackupIsNotRestored() throws Exception {
        var bytes = Files.readAllBytes(backup);
        bytes[bytes.length / 2] ^= 1;
        var copy = dir.resolve("copy.backup");
        assertThrows(IOException.class,
                () -> BackupFile.receive(new ByteArrayInputStream(bytes), copy, _ -> {
                }));
        assertEquals(List.of("b.backup", "node"), names());
    }

    @Test
    void dataAfterTheEndOfABackupIsRefused() throws Exception {
        Files.write(backup, "junk".repeat(10).getBytes(StandardCharsets.UTF_8),
                StandardOpenOption.APPEND);
        var corrupt = assertThrows(IOException.class, () -> BackupFile.check(backup));
        assertTrue(String.valueOf(corrupt.getMessage()).contains("there is data after its end"));
        var into = dir.resolve("r");
        assertThrows(StartException.class, () -> restore(into));
        assertFalse(Bootstrap.isNode(into));
    }

    @Test
    void aTruncatedSnapshotOfEtcdctlIsCalledTruncated() throws Exception {
        var bytes = Files.readAllBytes(backup);
        var sectors = Arrays.copyOf(bytes, Math.ceilDiv(bytes.length, 512) * 512);
        var snapshot = ByteBuffer.allocate(sectors.length + 32).put(sectors)
                .put(MessageDigest.getInstance("SHA-256").digest(sectors)).array();
        BackupFile.check(Files.write(backup, snapshot));
        for (int length = 32; length < snapshot.length; length += 7) {
            if (length == bytes.length) continue; // a whole backup
            Files.write(backup, Arrays.copyOf(snapshot, length));
            var corrupt = assertThrows(IOException.class, () -> BackupFile.check(backup));
            assertTrue(String.valueOf(corrupt.getMessage()).contains("truncated"),
                    corrupt::getMessage);
        }
    }

    /// Both have the same rows and the same position.
    @Test
    void tablesOfAnotherRestoreAreRefused() throws Exception {
        var ours = dir.resolve("ours");
        var theirs = dir.resolve("theirs");
        restore(ours);
        restore(theirs);
        Directories.delete(ours.resolve(Tables.DIRECTORY));
        Files.move(theirs.resolve(Tables.DIRECTORY), ours.resolve(Tables.DIRECTORY));
        int port = Ports.row(2);
        var config = new ServerConfig(ours, new Address("127.0.0.1", port),
                new Address("127.0.0.1", port + 1), false).withStorage(StorageKind.MEMORY);
        var refused = assertThrows(StartException.class, () -> Server.start(config, _ -> {
        }).close());
        assertTrue(
                String.valueOf(refused.getMessage()).contains("the stored data belongs to cluster"),
                refused::getMessage);
    }

    @Test
    void aKilledRestoreCanBeRepeated() throws Exception {
        var into = dir.resolve("r");
        // Killed while the tables were filled.
        DataDirectory.markRestore(into);
        Files.createDirectories(into.resolve(Tables.DIRECTORY));
        Files.write(into.resolve(Tables.DIRECTORY).resolve("tables"), new byte[3]);
        var done = restore(into);
        assertFalse(DataDirectory.isRestoreUnfinished(into));
        assertTrue(Bootstrap.isNode(into));
        // Killed while the log was made.
        DataDirectory.markRestore(into);
        try (var files = Files.list(into.resolve("log"))) {
            for (var each : files.toList())
                Files.delete(each);
        }
        Files.write(into.resolve("log").resolve("new-log"), new byte[512]);
        assertEquals(done.revision(), restore(into).revision());
        // Killed after the last step.
        DataDirectory.markRestore(into);
        var refused = assertThrows(StartException.class, () -> restore(into));
        assertTrue(String.valueOf(refused.getMessage()).contains("an earlier restore created it"));
        assertFalse(DataDirectory.isRestoreUnfinished(into));
        assertTrue(String.valueOf(assertThrows(StartException.class, () -> restore(into))
                .getMessage()).contains("nothing was changed"));
    }

    @Test
    void theDirectoryOfAKilledRestoreIsNoNode_andTheErrorSaysWhy() throws Exception {
        var into = dir.resolve("r");
        DataDirectory.markRestore(into);
        for (boolean tables : new boolean[]{false, true}) {
            if (tables) Files.createDirectories(into.resolve(Tables.DIRECTORY));
            var founded = assertThrows(StartException.class, () -> Bootstrap.createCluster(
                    List.of(new Bootstrap.Founder(into, "n1", HTTP, PEER))));
            var started = assertThrows(StartException.class,
                    () -> NodeDirectory.open(new ServerConfig(into, HTTP, PEER, false)));
            for (var refused : List.of(founded, started)) {
                assertEquals("a restore into " + into
                        + " was interrupted: run it again; nothing was changed",
                        refused.getMessage());
            }
        }
        restore(into);
        assertTrue(Bootstrap.isNode(into));
    }

    /// If the length itself is corrupt, the error can only say that there is less data than that.
    @Test
    void aWrongLengthIsReportedAsCorruption_notAsTruncation() throws Exception {
        var bytes = Files.readAllBytes(backup);
        int origin = ByteBuffer.wrap(bytes).getInt(32);
        corrupt(with(bytes, 32, origin + (1 << 20)), "offset " + bytes.length
                + ": it ends within the 1048" + (576 + origin)
                + " bytes that the header gives its origin: it is truncated,"
                + " or that length is wrong");
        corrupt(with(bytes, 32, origin - 1), "offset 0: the header fails its checksum");
        // After the head there is only one block here.
        int block = 56 + origin + 4;
        corrupt(with(bytes, block, 77_777), "offset " + bytes.length
                + ": it ends within the 77777 bytes that a block says it has: it is truncated, or"
                + " that length is wrong");
        corrupt(Arrays.copyOf(bytes, 20), "offset 20: it is truncated");
    }

    private static byte[] with(byte[] bytes, int at, int number) {
        var changed = bytes.clone();
        ByteBuffer.wrap(changed).putInt(at, number);
        return changed;
    }

    private void corrupt(byte[] bytes, String what) throws IOException {
        Files.write(backup, bytes);
        assertEquals(what, assertThrows(BackupFile.CorruptionException.class,
                () -> BackupFile.check(backup)).what());
    }

    @Test
    void aRestoreDoesNotOverwriteTablesWithoutALog() throws Exception {
        var into = dir.resolve("r");
        restore(into);
        Files.move(into.resolve("log"), into.resolve("log.elsewhere"));
        var refused = assertThrows(StartException.class, () -> restore(into));
        assertTrue(String.valueOf(refused.getMessage()).contains("and no log"));
        var founded = assertThrows(StartException.class, () -> Bootstrap.createCluster(
                List.of(new Bootstrap.Founder(into, "n1", HTTP, PEER))));
        assertTrue(String.valueOf(founded.getMessage()).contains("and no log"));
    }
}
