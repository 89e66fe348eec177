package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.RowStorage;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.bellwether.storage.TableChecksum;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rows in parts, and commits that reach RocksDB as a file.
class LargeRowsTest {
    private static final int MIB = 1 << 20;
    private static final RocksConfig CONFIG = RocksConfig.of(MemoryBudget.embedded(32 * MIB))
            .withRowBytes(0);

    private final Random random = new Random(1);
    private final Storage model = new MemoryStorage();
    private final TableChecksum.Sum sum = new TableChecksum.Sum();
    private int version = LargeRows.RULES_VERSION;
    @TempDir
    private Path dir;

    /// @param length negative to delete the key
    private void commit(Storage storage, String name, int length) {
        var key = Bytes.utf8(name);
        var bytes = new byte[Math.max(0, length)];
        random.nextBytes(bytes);
        var row = length < 0
                ? null
                : new Versioned(Bytes.wrap(bytes), Revision.NONE, Revision.NONE, 1, 7);
        var before = model.get(key);
        if (before != null) sum.remove(key, before);
        if (row != null) sum.add(key, row);
        var metadata = new CommitMetadata(model.appliedIndex() + 1, Revision.NONE, version,
                new Stamp(1, 1), sum.checksum());
        for (var each : List.of(model, storage))
            each.commit(List.of(new RowStorage.Change(key, before, row)), metadata);
    }

    private void assertLikeModel(RocksStorage storage, int parts) {
        storage.database().freezeAll();
        storage.database().drain();
        try (var view = storage.view();
                var expected = model.view();
                var rows = storage.database().db().newIterator()) {
            assertEquals(expected.digest(), view.digest());
            expected.scan(Bytes.EMPTY, (key, row) -> {
                assertTrue(row.equals(storage.get(key)) && row.equals(view.get(key)));
                return true;
            });
            int found = 0;
            for (rows.seek(Rows.partsOf(Bytes.EMPTY).array()); rows.isValid(); rows.next())
                found++;
            assertEquals(parts, found);
        }
        assertEquals(model.expiredKeys(7, 9), storage.expiredKeys(7, 9));
    }

    @Test
    void partsBeginWithVersion6_andGoWithTheirValue() {
        try (var storage = RocksStorage.open(dir, CONFIG)) {
            version--;
            commit(storage, "a", 3 * MIB);
            assertLikeModel(storage, 0);
            version++;
            commit(storage, "a", 4 * MIB + 1);
            assertLikeModel(storage, 17);
            commit(storage, "a", 1);
            commit(storage, "a", 3 * MIB);
            assertLikeModel(storage, 12);
            commit(storage, "a", -1);
            assertLikeModel(storage, 0);
        }
    }

    /// Closing flushes nothing, so it loses what a crash would.
    @Test
    void aCommitInAFileIsDurableWithAllBeforeIt_andHiddenFromEarlierViews() {
        try (var storage = RocksStorage.open(dir, CONFIG)) {
            commit(storage, "a", 1);
            try (var first = storage.view()) {
                storage.flush(first);
                commit(storage, "b", 1);
                assertLikeModel(storage, 0);
                commit(storage, "c", 9 * MIB);
                assertLikeModel(storage, 36);
                assertNull(first.get(Bytes.utf8("c")));
            }
        }
        assertEquals(List.of(), Inspection.of(dir, CONFIG).findings());
        try (var storage = RocksStorage.open(dir, CONFIG)) {
            assertLikeModel(storage, 36);
        }
    }

    @Test
    void aViewKeepsThePartsOutOfTheBlockCache() throws Exception {
        try (var storage = RocksStorage.open(dir, CONFIG)) {
            commit(storage, "a", 9 * MIB);
            storage.database().freezeAll();
            storage.database().drain();
            try (var view = storage.view()) {
                assertEquals(model.get(Bytes.utf8("a")), view.get(Bytes.utf8("a")));
            }

            long cached = storage.database().db().getLongProperty("rocksdb.block-cache-usage");
            assertTrue(cached < MIB, cached + " bytes");
        }
    }

    @Test
    void aRestoreStoresLargeRowsInParts() {
        var source = new MemoryStorage();
        commit(source, "aa", 3 * MIB);
        commit(source, "b", 3 * MIB);
        try (var storage = RocksStorage.open(dir, CONFIG);
                var restore = storage.restore();
                var view = source.view()) {
            restore.setRulesVersion(version);
            view.scan(Bytes.EMPTY, (key, row) -> {
                restore.put(key, row);
                return true;
            });
            restore.finish(view.metadata(), Bytes.EMPTY);
            storage.install(restore);
            assertLikeModel(storage, 24);
        }
    }
}
