package org.bellwether.machine;

import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.Stamp;

/// Advances the cluster's clocks by the stamp of an entry.
public final class EntryClocks {
    private EntryClocks() {}

    /// Returns the cluster's clocks after an entry.
    ///
    /// The date goes back if the leader's wall clock does, but not before all rows are deleted that
    /// have expired: an expired key must not come back.
    public static Stamp after(RowReader rows, Stamp entry, int version) {
        var before = rows.metadata().stamp();
        // The clocks of two leaders may differ, but the time that has passed never goes back.
        long elapsed = Math.max(before.elapsedMillis(), entry.elapsedMillis());
        if (version < CommitMetadata.DATES_VERSION) return new Stamp(elapsed, 0);
        long date = entry.hasDate()
                ? entry.dateMillis()
                : before.dateMillis() + elapsed - before.elapsedMillis();
        boolean goesBack = date < before.dateMillis();
        if (goesBack && !rows.expiredKeys(before.dateDeadline(), 1).isEmpty())
            date = before.dateMillis();
        return new Stamp(elapsed, date);
    }
}
