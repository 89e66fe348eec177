package org.bellwether.storage.rocksdb;

import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/// Neighbouring rows of a [CommitBuffer] between which RocksDB has no row, as a sorted import writes
/// them. In a file of their own they overlap nothing, so RocksDB puts that file into its last level:
/// they pass through no memtable and no compaction.
///
/// @param from the rank of the first row in the buffer
/// @param end  the rank behind the last one
record NewKeyRun(int from, int end) {
    static final NewKeyRun NONE = new NewKeyRun(0, 0);

    /// A job queue leaves long stretches of tombstones, which the search must not read.
    private static final int SKIPPED_ROWS_MAX = 1_000;

    /// Returns the run that has at least three quarters of the rows, or [#NONE].
    static NewKeyRun find(CommitBuffer commits, RocksDB db) {
        int size = commits.size();
        // Short-lived rows count, because the few rows that outlive them are not worth a file.
        int least = commits.changedRows() - commits.changedRows() / 4;
        if (size == 0 || commits.growth() < least) return NONE;
        var middle = Rows.key(commits.keyAt(size / 2));
        if (isSpannedByCompactedFile(middle, db)) return NONE;
        try (var reading = new ReadOptions().setFillCache(false)
                .setMaxSkippableInternalKeys(SKIPPED_ROWS_MAX);
                var stored = db.newIterator(reading)) {
            stored.seekForPrev(middle);
            var before = keyAt(stored);
            stored.seek(middle);
            var behind = keyAt(stored);
            var run = new NewKeyRun(before == null ? 0 : commits.rankOf(View.after(before)),
                    behind == null ? size : commits.rankOf(behind));
            return run.end - run.from >= least ? run : NONE;
        } catch (RocksDBException unknown) {
            // Too many tombstones, or a corrupt row, which its next reader reports.
            return NONE;
        }
    }

    /// Such a file would keep each run out of the last level, as it does the new blocks of a growing
    /// list. The small files would then cause far more compactions than memtables do. A file of level
    /// 0 does not count, because its compaction may divide it at the gap.
    private static boolean isSpannedByCompactedFile(byte[] key, RocksDB db) {
        return db.getLiveFilesMetaData().stream().anyMatch(file -> file.level() > 0
                && Arrays.compareUnsigned(file.smallestKey(), key) < 0
                && Arrays.compareUnsigned(key, file.largestKey()) < 0);
    }

    private static @Nullable Bytes keyAt(RocksIterator stored) throws RocksDBException {
        stored.status();
        return stored.isValid() && Rows.isKey(stored.key()) ? Rows.key(stored.key()) : null;
    }

    boolean isEmpty() {
        return from == end;
    }
}
