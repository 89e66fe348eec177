package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SequentialReadsTest {
    private static final long SEED = Long.getLong("bellwether.seed", 1);
    private static final int ROWS = 4_000;
    private static final int ROW_BYTES = 1_000;

    private final RocksStorage storage;
    private final Map<Integer, @Nullable Versioned> expected = new HashMap<>();
    private final Readers readers = new Readers();
    private final RowCache cache = new RowCache(32 << 20);
    private final SequentialReads reads = new SequentialReads(cache, readers);

    SequentialReadsTest(@TempDir Path dir) {
        storage = RocksStorage.open(dir, RocksConfig.DEFAULT.withRowBytes(2 << 20));
        for (int i = 0; i < ROWS; i++)
            put(i, ROW_BYTES);
        passToRocksDb();
    }

    @AfterEach
    void close() {
        readers.close();
        storage.close();
    }

    @Test
    void twoQueuesAreLoadedAheadBesideRandomMisses() {
        int misses = 0;
        for (int i = 0; i < ROWS / 2; i++) {
            for (int number : List.of(i, ROWS / 2 + i)) {
                if (cache.get(key(number)) != null) continue;
                misses++;
                miss(key(number));
                // From here on, each queue has a window, which the reader may not have filled yet.
                if (i > 30) new StoredJobs(storage).await("row " + number, () -> {
                    if (cache.get(key(number)) == null) miss(key(number));
                    return cache.get(key(number)) != null;
                });
            }
            miss(Bytes.utf8("session:" + i + ":data"));
        }
        assertTrue(misses < 100, misses + " misses");
        expected.forEach((number, row) -> {
            if (number % (ROWS / 2) > 30) assertEquals(row, cache.get(key(number)));
        });
    }

    @Test
    void keysWithDigits_descendingKeys_andSparseKeysLoadNothing() {
        for (int i = 0; i < ROWS; i++) {
            miss(Bytes.utf8("user:%08d".formatted(i)));
            miss(Bytes.utf8("cart:%08x".formatted(i)));
            miss(key(ROWS - i));
            miss(key(2 * ROWS + 20 * i));
            assertEquals(0, reads.heapBytes());
        }
    }

    @Test
    void windowLeavesOutRowsThatWaitingCommitsHaveChanged() {
        put(1, 10);
        var window = loadAfter(0, 64 << 10);
        commit(2, null);
        assertTrue(window.addTo(cache));
        assertNull(cache.get(key(1)));
        assertNull(cache.get(key(2)));
        assertEquals(expected.get(3), cache.get(key(3)));
        assertNull(cache.get(key(70)), "the window ends at its size");
    }

    @Test
    void windowIsDroppedAfterLaterCommitsHaveReachedRocksDb() {
        var window = loadAfter(0, 64 << 10);
        commit(2, null);
        passToRocksDb();
        assertFalse(window.addTo(cache));
        assertNull(cache.get(key(2)));
    }

    @Test
    void noRowOutlivesTheDeletionOfAll() {
        var window = loadAfter(0, 64 << 10);
        storage.replace(List.of(), metadata(ROWS + 1));
        window.addTo(cache);
        assertNull(cache.get(key(1)));
    }

    @Test
    void noRowOutlivesASnapshot() {
        // The last of these misses starts a window.
        int read = 0;
        while (read <= SequentialReads.MISSES_MIN)
            assertNotNull(storage.get(key(read++)));
        try (var restore = storage.restore()) {
            restore.finish(metadata(ROWS + 1), Bytes.EMPTY);
            storage.install(restore);
        }
        while (read < ROWS)
            assertNull(storage.get(key(read++)));
    }

    @Test
    void windowLeavesOutLargeRows() {
        put(1, 100_000);
        put(2, LargeRows.WHOLE_BYTES_MAX + 1);
        passToRocksDb();
        assertTrue(loadAfter(0, 4 << 20).addTo(cache));
        assertNull(cache.get(key(1)));
        assertNull(cache.get(key(2)));
        assertNotNull(cache.get(key(3)));
    }

    @Test
    void readsInOrderSeeEveryChangeAheadOfThem() {
        var random = new SplittableRandom(SEED);
        for (int i = 0; i < 5 * ROWS; i++) {
            int ahead = (i + random.nextInt(100)) % ROWS;
            if (random.nextInt(60) == 0) commit(ahead, null);
            if (random.nextInt(50) == 0) put(ahead, random.nextInt(2 * ROW_BYTES));
            if (random.nextInt(200) == 0) passToRocksDb();
            assertEquals(expected.get(i % ROWS), storage.get(key(i % ROWS)), "seed " + SEED);
        }
    }

    private void miss(Bytes key) {
        reads.onMiss(key, storage.database());
    }

    private RowWindow loadAfter(int number, long bytes) {
        var window = new RowWindow(storage.database(), key(number), bytes);
        assertTrue(window.loadOn(readers));
        new StoredJobs(storage).await("the window", window::isLoaded);
        return window;
    }

    private void put(int number, int bytes) {
        var now = new Revision(storage.appliedIndex() + 1);
        commit(number, new Versioned(Bytes.wrap(new byte[bytes]), now, now, 1));
    }

    private void commit(int number, @Nullable Versioned row) {
        long index = storage.appliedIndex() + 1;
        storage.commit(List.of(new Change(key(number), expected.put(number, row), row)),
                metadata(index));
    }

    private static CommitMetadata metadata(long index) {
        return new CommitMetadata(index, new Revision(index), LargeRows.RULES_VERSION,
                new Stamp(1, 1),
                CommitMetadata.NONE.checksum());
    }

    private void passToRocksDb() {
        storage.database().freezeAll();
        storage.database().drain();
    }

    private static Bytes key(int number) {
        return Bytes.wrap(ByteBuffer.allocate(1 + Long.BYTES).put((byte) 'b').putLong(2L * number)
                .array());
    }
}
