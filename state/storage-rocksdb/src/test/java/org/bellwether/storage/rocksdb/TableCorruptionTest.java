package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.StorageCongestedException;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.SyncedLog;
import org.bellwether.storage.TableChecksum;
import org.bellwether.storage.TableCorruption;
import org.bellwether.storage.TableCorruption.Severity;
import org.bellwether.storage.TestCommits;
import org.bellwether.storage.View;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/// One bit of a table file has changed. Newer rows in memory follow after it; they must not be returned as if they
/// were the next ones.
class TableCorruptionTest {
    private static final int ROWS = 2_000;
    /// Far more than RocksDB leaves unmerged.
    private static final int FILES_TO_MERGE = 60;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path temp;
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    @BeforeEach
    void place() {
        directory = temp.resolve("tables");
    }

    private RocksStorage open() {
        return RocksStorage.open(directory, KilledWriter.small());
    }

    /// Tables whose commits are not passed to RocksDB.
    private final class Held implements AutoCloseable {
        private final Tuning tuning = new Tuning(KilledWriter.small());
        private final BacklogThread drain = new BacklogThread();
        private final CountDownLatch held = new CountDownLatch(1);
        final Database database;

        Held() throws RocksDBException {
            drain.run(() -> {
                try {
                    held.await();
                } catch (InterruptedException ended) {
                    Thread.currentThread().interrupt();
                }
            });
            var path = directory.resolve("state-%020d".formatted(1));
            database = new Database(new Database.Place(1, path, false, false), KilledWriter.small(),
                    tuning.options(), drain,
                    new SlowDiskDetector(RocksConfig.DEFAULT.slowReadThreshold()),
                    new SyncedLog(), tuning::close);
        }

        void commit(Change row) {
            var sum = new TableChecksum.Sum(database.metadata().checksum());
            sum.add(row.key(), Objects.requireNonNull(row.value()));
            database.commit(List.of(row),
                    new CommitMetadata(2, new Revision(2), 1, Stamp.NONE, sum.checksum()),
                    false);
        }

        View view() {
            return new RocksView(database);
        }

        @Override
        public void close() {
            held.countDown();
            drain.close();
            database.references.release();
        }
    }

    private static Bytes key(int number) {
        return Bytes.utf8("key-%06d".formatted(number));
    }

    private static Change row(int number, long expires) {
        return TestCommits.change(key(number),
                new Versioned(Bytes.utf8("value-%06d".formatted(number)),
                        new Revision(1), new Revision(1), 1, expires));
    }

    /// Creates one table file with many blocks.
    private void make(long firstExpiry) {
        var rows = new ArrayList<Change>();
        for (int i = 0; i < ROWS; i++)
            rows.add(row(i, firstExpiry == Versioned.NEVER ? firstExpiry : firstExpiry + i));
        try (var storage = open()) {
            TestCommits.commit(storage, rows, 1, new Revision(1));
            assertEquals(1, BatchReplay.flush(storage));
        }
    }

    private void flip(byte[] near) throws IOException {
        Path table;
        try (var files = Files.walk(directory)) {
            table = files.filter(file -> file.toString().endsWith(".sst")).findFirst()
                    .orElseThrow();
        }
        var bytes = Files.readAllBytes(table);
        bytes[find(bytes, near)] ^= 1;
        Files.write(table, bytes);
    }

    private static int find(byte[] bytes, byte[] wanted) {
        for (int at = 0; at + wanted.length <= bytes.length; at++) {
            if (ByteBuffer.wrap(bytes, at, wanted.length).equals(ByteBuffer.wrap(wanted)))
                return at;
        }
        throw new AssertionError("it is not in the table");
    }

    private static byte[] valueOf(int number) {
        return "value-%06d".formatted(number).getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void scanThatEndsAfterTheCorruptionFails() throws Exception {
        make(Versioned.NEVER);
        flip(valueOf(ROWS / 2));
        try (var tables = new Held()) {
            tables.commit(row(ROWS, Versioned.NEVER));
            var seen = new ArrayList<Bytes>();
            try (var view = tables.view()) {
                assertThrows(StorageException.class, () -> view.scan(Bytes.EMPTY, (key, _) -> {
                    seen.add(key);
                    return !key.equals(key(ROWS));
                }));
                assertThrows(StorageException.class, () -> view.scan(key(ROWS / 2), (key, _) -> {
                    seen.add(key);
                    return false;
                }), "also where the damage is the first that there is");
            }
            for (int i = 0; i < seen.size(); i++)
                assertEquals(key(i), seen.get(i));
        }
    }

    @Test
    void sliceThatEndsAfterTheCorruptionFails() throws Exception {
        make(Versioned.NEVER);
        flip(valueOf(ROWS / 2));
        try (var tables = new Held()) {
            tables.commit(row(ROWS, Versioned.NEVER));
            try (var view = tables.view()) {
                assertThrows(CorruptStorageException.class,
                        () -> view.scan(key(ROWS / 2), (_, _) -> false));
            }
        }
    }

    @Test
    void expiredKeysAfterTheCorruptionAreNotReturned() throws Exception {
        make(1_000);
        var middle = Rows.expiry(new ExpiryRow(1_000 + ROWS / 2, key(ROWS / 2)));
        // RocksDB omits the common prefix with the previous row: here everything except the end of the time and the
        // key.
        int rest = 1 + key(0).length();
        flip(ByteBuffer.allocate(rest).put(middle, middle.length - rest, rest).array());
        try (var tables = new Held()) {
            tables.commit(row(ROWS, 1_000 + ROWS));
            assertThrows(StorageException.class,
                    () -> tables.database.expiredKeys(1_000 + ROWS, ROWS + 1));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noMergeMeetsAKnownBadBlock(boolean wasKnownAtStart) throws Exception {
        make(Versioned.NEVER);
        flip(valueOf(ROWS / 2));
        var corruption = new TableCorruption(Severity.BAD_BLOCK, "a read has failed");
        try (var storage = RocksStorage.open(directory, KilledWriter.small(),
                wasKnownAtStart ? corruption : null)) {
            if (!wasKnownAtStart) storage.avoidBadBlocks();
            overwriteEnds(storage, FILES_TO_MERGE);
            assertEquals(1 + FILES_TO_MERGE, storage.durableIndex());
        }
    }

    @Test
    void mergeThatFindsABadBlockLeavesTablesThatCanServe() throws Exception {
        make(Versioned.NEVER);
        flip(valueOf(ROWS / 2));
        try (var storage = open()) {
            var failure = assertThrows(CorruptStorageException.class,
                    () -> overwriteEnds(storage, 100 * FILES_TO_MERGE));
            assertTrue(failure.afterRestart().allowsServing());
        }
    }

    /// Each new file overlaps the first, and no write reads the bad block.
    private static void overwriteEnds(RocksStorage storage, int files) {
        for (int index = 2; index <= 1 + files; index++) {
            TestCommits.commit(storage,
                    List.of(row(0, Versioned.NEVER), row(ROWS - 1, Versioned.NEVER)), index,
                    new Revision(index));
            BatchReplay.flush(storage);
        }
    }

    /// An error as small as this one must be final. Otherwise frozen commits would never be written, and new ones
    /// would be refused as congested for ever.
    @Test
    void unexpectedErrorInTheWritingThreadIsFinal() throws Exception {
        make(Versioned.NEVER);
        try (var tables = new Held()) {
            assertFalse(tables.database.isCongested());
            tables.database.whileDraining(() -> {
                throw new OutOfMemoryError("no room for a batch");
            });
            for (Executable call : List.<Executable>of(tables.database::isCongested,
                    () -> tables.commit(row(ROWS, Versioned.NEVER)),
                    () -> tables.database.read(key(1)))) {
                var told = assertThrows(StorageException.class, call);
                assertFalse(told instanceof StorageCongestedException, told::toString);
                assertTrue(told.toString().contains("no room for a batch"), told::toString);
            }
        }
    }
}
