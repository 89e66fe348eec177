package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.TestCommits;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;

/// Counts the rows that RocksDB skips in searches for expired keys.
@Timeout(60)
class ExpirySearchTest {
    private static final int KEYS = 30_000;
    private static final int BATCH = 500;
    private static final long MIDNIGHT = 1_000_000;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path temp;

    @SuppressWarnings("NullAway.Init")
    private RocksStorage storage;

    private long applied;

    @BeforeEach
    void open() {
        // Files are not merged, so that all tombstones stay.
        storage = RocksStorage.open(temp.resolve("tables"),
                RocksConfig.DEFAULT.withRowBytes(0).withoutCompaction());
    }

    @AfterEach
    void close() {
        storage.close();
    }

    private void commit(List<Bytes> keys, @Nullable Versioned value) {
        var changes = new ArrayList<Change>();
        for (var key : keys)
            changes.add(TestCommits.change(key, value));
        applied++;
        TestCommits.commit(storage, changes, applied, new Revision(applied));
    }

    private static Versioned endingAt(long millis) {
        return new Versioned(Bytes.utf8("v"), new Revision(1), new Revision(1), 1, millis);
    }

    private static List<Bytes> keys(int from) {
        var keys = new ArrayList<Bytes>();
        for (int i = from; i < from + BATCH; i++)
            keys.add(Bytes.utf8("counter-%08d".formatted(i)));
        return keys;
    }

    private void commitAll(@Nullable Versioned value) {
        for (int i = 0; i < KEYS; i += BATCH)
            commit(keys(i), value);
        passToRocksDb();
    }

    private void passToRocksDb() {
        storage.database().freeze();
        storage.database().drain();
    }

    private long skippedIn(Runnable work) {
        var db = storage.database().db();
        db.setPerfLevel(PerfLevel.ENABLE_COUNT);
        var context = db.getPerfContext();
        context.reset();
        work.run();
        long skipped = context.getInternalDeleteSkippedCount();
        db.setPerfLevel(PerfLevel.DISABLE);
        return skipped;
    }

    @Test
    void searchesSkipEachTombstoneOnlyOnce() {
        commitAll(endingAt(MIDNIGHT));
        long skipped = 0;
        for (int i = 0; i < KEYS; i += BATCH) {
            int from = i;
            skipped += skippedIn(() -> assertEquals(keys(from),
                    storage.expiredKeys(MIDNIGHT, BATCH)));
            commit(keys(i), null);
            passToRocksDb();
        }
        assertTrue(skipped >= KEYS - BATCH, "the test counts nothing: " + skipped);
        assertTrue(skipped <= 2 * KEYS, "skipped " + skipped + " tombstones");
        assertEquals(List.of(), storage.expiredKeys(MIDNIGHT, BATCH));
    }

    @Test
    void searchAfterARestartSkipsNothing() {
        commitAll(endingAt(MIDNIGHT));
        commitAll(null);
        commit(keys(0), endingAt(MIDNIGHT + 1));
        BatchReplay.flush(storage);
        storage.close();
        open();
        applied = storage.appliedIndex();
        assertEquals(0, skippedIn(() -> assertEquals(keys(0),
                storage.expiredKeys(MIDNIGHT + 1, BATCH))));
    }

    /// Sessions that are used get a new expiry time again and again.
    @Test
    void searchDoesNotSkipTheTombstonesOfLaterTimes() {
        for (int second = 0; second < KEYS / BATCH; second++) {
            commit(keys(0), endingAt(MIDNIGHT + second * 1_000L));
            passToRocksDb();
        }
        long last = MIDNIGHT + (KEYS / BATCH - 1) * 1_000L;
        for (long now = MIDNIGHT; now < last; now += 500) {
            long time = now;
            long skipped = skippedIn(
                    () -> assertEquals(List.of(), storage.expiredKeys(time, BATCH)));
            assertTrue(skipped <= 10_000 + 3 * BATCH, "skipped " + skipped + " tombstones");
        }
        assertEquals(keys(0), storage.expiredKeys(last, BATCH));
    }

    @Test
    void keyWithAnEarlierTimeIsFoundFirst() {
        commitAll(endingAt(MIDNIGHT));
        assertEquals(keys(0), storage.expiredKeys(MIDNIGHT, BATCH));
        commit(keys(0), null);
        assertEquals(keys(BATCH), storage.expiredKeys(MIDNIGHT, BATCH));
        commit(List.of(Bytes.utf8("a")), endingAt(MIDNIGHT));
        commit(List.of(Bytes.utf8("b")), endingAt(MIDNIGHT - 1));
        assertEquals(List.of(Bytes.utf8("b"), Bytes.utf8("a")), storage.expiredKeys(MIDNIGHT, 2));
    }
}
