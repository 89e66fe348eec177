package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.disk.Disk;
import org.bellwether.disk.OnDisk;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.CorruptFile;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.TableChecksum;
import org.bellwether.storage.TestCommits;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("NullAway.Init")
class FileVerifierTest {

    @TempDir(factory = OnDisk.class)
    Path directory;

    private RocksStorage storage;

    @BeforeEach
    void fill() {
        storage = RocksStorage.open(directory, KilledWriter.small());
        commit(1, 500, 100);
    }

    @AfterEach
    void close() {
        storage.close();
    }

    private void commit(int index, int rows, int valueBytes) {
        var changes = new ArrayList<Change>();
        var revision = new Revision(index);
        for (int i = 0; i < rows; i++) {
            var value = new byte[valueBytes];
            new Random(i).nextBytes(value);
            changes.add(TestCommits.change(Bytes.utf8("key-" + i + "-" + index),
                    new Versioned(Bytes.wrap(value), revision, revision, 1)));
        }
        var sum = new TableChecksum.Sum(storage.metadata().checksum());
        changes.forEach(change -> sum.add(change.key(), Objects.requireNonNull(change.value())));
        storage.commit(changes, new CommitMetadata(index, revision, LargeRows.RULES_VERSION,
                new Stamp(1, 1), sum.checksum()));
        assertEquals(index, BatchReplay.flush(storage));
    }

    private Path largest(String part) throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(file -> file.getFileName().toString().contains(part))
                    .max(Comparator.comparingLong(file -> file.toFile().length())).orElseThrow();
        }
    }

    private static void flip(Path file, long at) throws IOException {
        try (var open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(at);
            int old = open.read();
            open.seek(at);
            open.write(old ^ 1);
        }
    }

    /// The step is less than the size of the filter, the index and the properties.
    @ParameterizedTest
    @CsvSource({".sst, 397", "MANIFEST, 17", "CURRENT, 5", "active, 9"})
    void flippedBitIsFoundAnywhere_andNamesTheFile(String name, int step) throws IOException {
        var file = largest(name);
        for (long at = 0; at < Files.size(file); at += step) {
            flip(file, at);
            var found = storage.verifyFiles(() -> {});
            assertEquals(1, found.size(), "offset " + at + " of " + Files.size(file));
            assertTrue(found.getFirst().reason().contains(file.toString()), found::toString);
            flip(file, at);
        }
        assertEquals(List.of(), storage.verifyFiles(() -> {}));
    }

    @ParameterizedTest
    @ValueSource(strings = {".sst", "MANIFEST", "CURRENT", "active"})
    void shortOrMissingFileIsFound(String name) throws IOException {
        var file = largest(name);
        try (var open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(open.length() - 1);
        }
        assertEquals(1, storage.verifyFiles(() -> {}).size());
        Files.delete(file);
        assertEquals(List.of(new CorruptFile(file + ": it is missing", name.equals("active"))),
                storage.verifyFiles(() -> {}));
    }

    @Test
    void fileThatIsCompactedAwayMeanwhileIsNotCorrupt() throws IOException {
        var first = largest(".sst");
        commit(2, 500, 100);
        var pauses = new AtomicInteger();

        var found = storage.verifyFiles(() -> {
            // The first pause belongs to the MANIFEST, and the second follows the listing of the files.
            if (pauses.incrementAndGet() == 2)
                assertDoesNotThrow(() -> storage.database().db().compactRange());
        });

        assertTrue(Files.notExists(first));
        assertEquals(List.of(), found);
    }

    /// Linux counts the bytes that a thread has fetched from a device.
    @Test
    void cachedFilesAreReadFromTheDisk() throws IOException {
        var file = largest(".sst");
        assertEquals(List.of(), storage.verifyFiles(() -> {}));
        // Other file systems may have no device, or no way past the cache.
        if (!Set.of("ext4", "xfs").contains(Files.getFileStore(file).type())
                || !Files.exists(Path.of("/proc/thread-self/io")))
            return;
        int size = Files.readAllBytes(file).length;
        long before = bytesFromDevices();

        storage.verifyFiles(() -> {});

        assertTrue(bytesFromDevices() - before >= size + 3L * Disk.BLOCK_BYTES);
    }

    private static long bytesFromDevices() throws IOException {
        return Files.readAllLines(Path.of("/proc/thread-self/io")).stream()
                .filter(line -> line.startsWith("read_bytes: "))
                .mapToLong(line -> Long.parseLong(line.substring("read_bytes: ".length()))).sum();
    }

    @Test
    void largeValuesAreSummedWithoutTheirMemory() {
        int valueBytes = 2 * LargeRows.WHOLE_BYTES_MAX + 1;
        commit(2, 2, valueBytes);
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (var view = storage.view()) {
            long before = threads.getCurrentThreadAllocatedBytes();
            assertEquals(view.metadata().checksum(), view.sumRows(() -> {}));
            assertTrue(threads.getCurrentThreadAllocatedBytes() - before < valueBytes);
        }
    }
}
