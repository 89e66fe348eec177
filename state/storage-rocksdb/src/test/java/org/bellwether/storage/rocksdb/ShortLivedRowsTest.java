package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.TestCommits;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// RocksDB gets only the difference between the states before and after a [CommitBuffer].
class ShortLivedRowsTest {

    private static final Bytes KEY = Bytes.utf8("job");
    private static final long END_OF_TIME = 1_000;

    private final RocksStorage storage;

    ShortLivedRowsTest(@TempDir Path dir) {
        storage = RocksStorage.open(dir, RocksConfig.DEFAULT.withRowBytes(0));
    }

    @AfterEach
    void close() {
        storage.close();
    }

    private static Versioned row(int bytes, long deadline) {
        return new Versioned(Bytes.wrap(new byte[bytes]), Revision.NONE, Revision.NONE, 1,
                deadline);
    }

    private void commit(@Nullable Versioned row) {
        long index = storage.appliedIndex() + 1;
        TestCommits.commit(storage, List.of(TestCommits.change(KEY, row)), index,
                new Revision(index));
    }

    /// Returns the number of puts and deletes beside that of the metadata.
    private long passToRocksDb() {
        var database = storage.database();
        long before = database.db().getLatestSequenceNumber();
        database.freezeAll();
        database.drain();
        return database.db().getLatestSequenceNumber() - before - 1;
    }

    @Test
    void rowThatCameAndWentLeavesNoTombstone() {
        commit(row(10, 7));
        commit(row(RowRecords.SHARED_BYTES_MIN, 7));
        commit(null);

        assertNotNull(storage.database().findBuffer(KEY), "a lookup needs no read from RocksDB");
        assertEquals(0, passToRocksDb());
    }

    @Test
    void renewedKeyLeavesOnlyItsLastDeadline() {
        for (long deadline = 1; deadline <= END_OF_TIME; deadline++)
            commit(row(10, deadline));

        assertEquals(2, passToRocksDb());
        assertEquals(List.of(), storage.expiredKeys(END_OF_TIME - 1, 1));
        assertEquals(List.of(KEY), storage.expiredKeys(END_OF_TIME, 1));
    }

    @Test
    void anyThreeChangesOfAnyStoredRowLeaveTheLastOne() {
        List<@Nullable Versioned> states = Arrays.asList(null, row(10, Versioned.NEVER), row(50, 7),
                row(RowRecords.SHARED_BYTES_MIN, 8));
        // Each two bits choose a state.
        for (int history = 0; history < 1 << 8; history++) {
            commit(states.get(history >> 6));
            passToRocksDb();
            commit(states.get(history >> 4 & 3));
            commit(states.get(history >> 2 & 3));
            var last = states.get(history & 3);
            commit(last);

            assertHolds(last);
            passToRocksDb();
            assertHolds(last);
        }
    }

    private void assertHolds(@Nullable Versioned row) {
        assertEquals(row, storage.get(KEY));
        assertEquals(row == null || row.expires() == Versioned.NEVER ? List.of() : List.of(KEY),
                storage.expiredKeys(END_OF_TIME, 2));
        assertEquals(row == null ? Map.of() : Map.of(KEY, row), BatchReplay.contents(storage));
    }
}
