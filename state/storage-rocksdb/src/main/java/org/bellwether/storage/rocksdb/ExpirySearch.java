package org.bellwether.storage.rocksdb;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.storage.StorageBehindException;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.Slice;

/// Finds keys that have expired, either after a duration or at a date: see [org.bellwether.storage.Stamp]. RocksDB
/// keeps a tombstone for each removed deadline until it merges the files, and a search has to skip it. Therefore each
/// search starts where the previous one has found the first row, so that it skips only what was removed since.
///
/// *Threads.* The event loop.
final class ExpirySearch {
    /// A search that skips more tombstones at once is limited to [#WINDOW_MILLIS]. Skipping this many takes about a
    /// millisecond.
    private static final long SKIPPED_MAX = 10_000;
    private static final long UNLIMITED = 0;
    /// If keys get new expiry times again and again, there are tombstones for all times up to the latest one.
    private static final long WINDOW_MILLIS = 1_000;
    private static final long DURATIONS = 0;
    private static final long DATES = Long.MIN_VALUE;

    private final RocksDB db;
    private final Backlog backlog;
    /// The smallest deadline of this kind.
    private final long kind;
    private final ExpiryRow end;
    /// There is no deadline before this one.
    private ExpiryRow first;

    private ExpirySearch(RocksDB db, Backlog backlog, long kind) {
        this.db = db;
        this.backlog = backlog;
        this.kind = kind;
        this.first = ExpiryRow.first(kind);
        this.end = ExpiryRow.first(kind | Long.MAX_VALUE);
    }

    static ExpirySearch forDurations(RocksDB db, Backlog backlog) {
        return new ExpirySearch(db, backlog, DURATIONS);
    }

    static ExpirySearch forDates(RocksDB db, Backlog backlog) {
        return new ExpirySearch(db, backlog, DATES);
    }

    /// Whether this object finds keys with such a deadline.
    boolean finds(long deadline) {
        return (deadline ^ kind) >= 0;
    }

    /// Finds the first deadline while no requests wait, because all tombstones in the files may be before it.
    void prepare() {
        try {
            search(kind, 0, end, UNLIMITED);
        } catch (StorageException corrupt) {
            // The next search reports it.
        }
    }

    /// @param added the earliest deadline of this kind in a commit
    void committed(@Nullable ExpiryRow added) {
        if (added != null && added.compareTo(first) < 0) first = added;
    }

    /// Returns the keys with this deadline or an earlier one, the earliest first.
    List<Bytes> expiredKeys(long through, int keysMax) {
        if (Long.compareUnsigned(through, first.at()) < 0) return List.of();
        try {
            return search(through, keysMax, end, SKIPPED_MAX);
        } catch (StorageBehindException manyTombstones) {
            long behind = Math.min(through, end.at() - WINDOW_MILLIS) + WINDOW_MILLIS;
            return search(through, keysMax, ExpiryRow.first(behind), UNLIMITED);
        }
    }

    /// @param behind     where the search ends at the latest; after `through`
    /// @param skippedMax for how many tombstones in a row the search goes on
    /// @throws StorageBehindException if there are more tombstones; then nothing has changed
    private List<Bytes> search(long through, int keysMax, ExpiryRow behind, long skippedMax) {
        var from = first;
        var keys = new ArrayList<Bytes>();
        // Must be read before RocksDB, because commits move from one to the other.
        var newest = backlog.currentBuffers();
        try (var bound = new Slice(Rows.expiry(behind));
                var reading = new ReadOptions().setIterateUpperBound(bound)
                        .setMaxSkippableInternalKeys(skippedMax);
                var rows = db.newIterator(reading)) {
            rows.seek(Rows.expiry(from));
            var expiries = Database.merged(newest,
                    buffer -> buffer.expiries(kind).from(from, through),
                    new Cursor<ExpiryRow, Boolean>(rows, Rows::expiry, _ -> true));
            boolean isThere = expiries.next();
            var found = isThere && expiries.key().compareTo(behind) < 0 ? expiries.key() : behind;
            for (; isThere && keys.size() < keysMax
                    && Long.compareUnsigned(expiries.key().at(), through) <= 0; isThere = expiries
                            .next())
                keys.add(expiries.key().key());
            first = found;
            newest.forEach(buffer -> committed(buffer.expiries(kind).firstLeftOut()));
            return keys;
        }
    }
}
