package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.Storage;
import org.bellwether.storage.TestCommits;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

/// Sorted new keys reach RocksDB's last level at once, together with the other rows of their commits.
class NewKeyRunTest {
    /// Of more than 4 MiB.
    private static final int ROWS = 8_000;

    private final Random random = new Random(1);
    private final Storage model = new MemoryStorage();

    @TempDir
    private Path dir;

    /// Commits rows with these numbers, and one behind them that changes each time.
    private void commit(RocksStorage storage, IntStream numbers) {
        var changes = new ArrayList<Change>(List.of(change("z")));
        numbers.forEach(number -> changes.add(change("key" + (1_000_000 + number))));
        long index = model.appliedIndex() + 1;
        for (var each : List.of(model, storage))
            TestCommits.commit(each, changes, index, new Revision(index));
        storage.database().freezeAll();
        storage.database().drain();
    }

    private Change change(String key) {
        var value = new byte[random.nextInt(1_200)];
        random.nextBytes(value);
        return TestCommits.change(Bytes.utf8(key), new Versioned(Bytes.wrap(value), Revision.NONE,
                Revision.NONE, 1, random.nextInt(10) == 0 ? 7 : Versioned.NEVER));
    }

    private static List<Integer> levelsOfRuns(RocksStorage storage) {
        return storage.database().db().getLiveFilesMetaData().stream()
                .filter(file -> file.size() > 1 << 20).map(LiveFileMetaData::level).toList();
    }

    private void assertLikeModel(Storage storage) {
        assertEquals(model.metadata(), storage.metadata());
        assertEquals(BatchReplay.contents(model), BatchReplay.contents(storage));
        assertEquals(model.expiredKeys(7, ROWS), storage.expiredKeys(7, ROWS));
    }

    @Test
    void runsNeedNoCompaction_andACrashFindsAllEarlierCommits() throws RocksDBException {
        try (var storage = RocksStorage.open(dir, RocksConfig.DEFAULT)) {
            // RocksDB moves a single file to the last level as it is. It merges two, as in a node.
            for (int files = 0; files < 2; files++) {
                commit(storage, IntStream.of());
                try (var view = storage.view()) {
                    storage.flush(view);
                }
            }
            storage.database().db().compactRange();
            try (var before = storage.view()) {
                var digest = before.digest();
                commit(storage, IntStream.range(ROWS, 2 * ROWS));
                // This one stays in the memtable, which closing drops as a crash does.
                commit(storage, IntStream.of(ROWS + 5, 3 * ROWS));
                commit(storage, IntStream.range(0, ROWS + 10));
                assertEquals(digest, before.digest());
            }
            assertEquals(List.of(6, 6), levelsOfRuns(storage));
            assertLikeModel(storage);
        }
        try (var storage = RocksStorage.open(dir, RocksConfig.DEFAULT)) {
            assertLikeModel(storage);
        }
    }

    /// The blocks of a list grow like this, between its older blocks and the catalog.
    @Test
    void keysWithinACompactedFileStayInTheMemtable() throws RocksDBException {
        try (var storage = RocksStorage.open(dir, RocksConfig.DEFAULT)) {
            commit(storage, IntStream.of(0));
            storage.database().db().compactRange();
            commit(storage, IntStream.range(1, ROWS));
            assertEquals(List.of(), levelsOfRuns(storage));
            assertLikeModel(storage);
        }
    }

    @Test
    void fewSurvivorsOfManyShortLivedRowsGetNoFile() {
        try (var storage = RocksStorage.open(dir, RocksConfig.DEFAULT)) {
            var jobs = IntStream.range(0, ROWS).mapToObj(number -> TestCommits.change(
                    Bytes.utf8("job" + number), new Versioned(Bytes.wrap(new byte[500]),
                            Revision.NONE, Revision.NONE, 1, Versioned.NEVER)))
                    .toList();
            var finished = jobs.stream().skip(10).map(job -> TestCommits.change(job.key(), null));
            TestCommits.commit(storage, jobs, 1, new Revision(1));
            TestCommits.commit(storage, finished.toList(), 2, new Revision(2));
            storage.database().freezeAll();
            storage.database().drain();
            assertEquals(0, storage.database().db().getLiveFilesMetaData().size());
        }
    }

    @Test
    void scatteredAndReplacedKeysStayInTheMemtable() {
        try (var storage = RocksStorage.open(dir, RocksConfig.DEFAULT)) {
            commit(storage, IntStream.of(ROWS / 3, 2 * ROWS / 3));
            commit(storage, IntStream.range(0, ROWS));
            commit(storage, IntStream.range(0, ROWS));
            assertEquals(List.of(), levelsOfRuns(storage));
            assertLikeModel(storage);
        }
    }
}
