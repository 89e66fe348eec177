package org.bellwether.storage.rocksdb;

import java.util.List;
import org.bellwether.api.Versioned;
import org.bellwether.storage.RowStorage.Change;
import org.jspecify.annotations.Nullable;

/// The facts about a commit that need a look at each of its changes. For a large commit, another
/// thread than the event loop finds them.
///
/// @param shrunkBytes   by how much the rows shrink; negative if they grow
/// @param firstDuration the earliest new deadline of its kind, like `firstDate`
record CommitSummary(long shrunkBytes, boolean replacesRows, @Nullable ExpiryRow firstDuration,
        @Nullable ExpiryRow firstDate) {
    static CommitSummary of(List<Change> changes) {
        if (changes instanceof Backlog.Buffered buffered) return buffered.summary;
        long shrunk = 0;
        boolean replacesRows = false;
        ExpiryRow duration = null;
        ExpiryRow date = null;
        for (var change : changes) {
            var value = change.value();
            shrunk += bytes(change, change.before()) + change.omittedBytes() - bytes(change, value);
            replacesRows |= change.before() != null;
            if (value == null || value.expires() == Versioned.NEVER) continue;
            var added = new ExpiryRow(value.expires(), change.key());
            if (value.expires() < 0) {
                date = earlier(date, added);
            } else {
                duration = earlier(duration, added);
            }
        }
        return new CommitSummary(shrunk, replacesRows, duration, date);
    }

    private static ExpiryRow earlier(@Nullable ExpiryRow one, ExpiryRow other) {
        return one == null || other.compareTo(one) < 0 ? other : one;
    }

    private static long bytes(Change change, @Nullable Versioned row) {
        return row == null ? 0 : Rows.keyBytes(change.key()) + Rows.valueBytes(row);
    }
}
