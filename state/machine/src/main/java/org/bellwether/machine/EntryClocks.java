package org.bellwether.machine;

import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.DateDoubt;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.Stamp;

/// Advances the cluster's clocks by the stamp of an entry.
public final class EntryClocks {
    private EntryClocks() {}

    /// Returns the cluster's clocks after an entry.
    ///
    /// The date goes back if the voters' wall clocks do, but not before all rows are deleted that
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
            return new Stamp(elapsed, before.dateMillis(),
                    new DateDoubt(entry.doubt().isUnconfirmed(), before.doubt().setBackMillis()));
        return new Stamp(elapsed, date, entry.hasDate() ? entry.doubt() : before.doubt());
    }
}
