package org.bellwether.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import org.bellwether.api.Address;
import org.bellwether.log.LogConfig;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.offline.OfflineTools;
import org.bellwether.server.offline.StoppedNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Wrong tables are kept if the disk has space for them and for those that replace them.
class WrongTablesDirectoryTest {
    private static final long FLOOR = LogConfig.DEFAULT.freeFloorBytes();

    @TempDir
    Path dir;

    private StoppedNode node;

    @BeforeEach
    void found() throws Exception {
        Bootstrap
                .createCluster(List.of(new Bootstrap.Founder(dir, "n1", new Address("127.0.0.1", 1),
                        new Address("127.0.0.1", 2))));
        node = OfflineTools.open(dir, StorageKind.MEMORY);
        node.apply(node.committedThrough());
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    private String keep(LongSupplier free) throws IOException {
        try (var tables = node.storage().view()) {
            return new WrongTablesDirectory(dir, free).keep(tables, node.head());
        }
    }

    private long bytes(String file) throws IOException {
        return Files.size(Path.of(file));
    }

    /// Returns the free space of a disk that had this much before the tables were written.
    private LongSupplier freeBeside(long before) {
        return () -> {
            try (var files = Files.list(dir.resolve(WrongTablesDirectory.NAME))) {
                long written = 0;
                for (var file : files.toList())
                    written += Files.size(file);
                return before - written;
            } catch (IOException broken) {
                throw new AssertionError(broken);
            }
        };
    }

    @Test
    void wrongTablesAreKeptIfTheDiskHasSpaceForThemTwice() throws IOException {
        long size = bytes(keep(() -> Long.MAX_VALUE));
        Files.delete(dir.resolve(WrongTablesDirectory.NAME).resolve(only()));
        BackupFile.check(Path.of(keep(freeBeside(FLOOR + 2 * size))));
        assertEquals(1, WrongTablesDirectory.countIn(dir));
    }

    private String only() throws IOException {
        try (var files = Files.list(dir.resolve(WrongTablesDirectory.NAME))) {
            return files.findFirst().orElseThrow().getFileName().toString();
        }
    }

    @Test
    void noFileIsLeftIfTheDiskHasTooLittleSpace() throws IOException {
        long size = bytes(keep(() -> Long.MAX_VALUE));
        Files.delete(dir.resolve(WrongTablesDirectory.NAME).resolve(only()));
        for (long before : new long[]{0, FLOOR - 1, FLOOR, FLOOR + 2 * size - 1}) {
            var refused = assertThrows(IOException.class, () -> keep(freeBeside(before)));
            assertEquals("not enough free disk space", refused.getMessage());
            try (var files = Files.list(dir.resolve(WrongTablesDirectory.NAME))) {
                assertEquals(0, files.count());
            }
        }
    }
}
