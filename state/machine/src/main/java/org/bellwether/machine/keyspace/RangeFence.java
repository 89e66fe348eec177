package org.bellwether.machine.keyspace;

import org.bellwether.api.Bytes;

/// Notices on which sides of an [ImportedRange] a write has changed keys. It looks at the changes
/// themselves, so no script and no command with a second database gets past it.
public final class RangeFence {
    private boolean hasChangedReserved;
    private boolean hasChangedForeign;

    public void beginWrite() {
        hasChangedReserved = false;
        hasChangedForeign = false;
    }

    /// Whether the write has changed what only the import may.
    public boolean hasChangedReserved() {
        return hasChangedReserved;
    }

    /// Whether the write has changed what the import must not.
    public boolean hasChangedForeign() {
        return hasChangedForeign;
    }

    void onRow(Catalog catalog, Bytes rowKey) {
        var range = catalog.importedRange();
        int database = range == null ? Catalog.NO_DATABASE : catalog.databaseOf(rowKey);
        if (range == null || database == Catalog.NO_DATABASE) return;
        var key = catalog.keyOf(rowKey);
        hasChangedReserved |= range.reserves(database, key);
        hasChangedForeign |= !range.allows(database, key);
    }

    /// Called if all keys of a database are deleted or replaced.
    void onDatabase(Catalog catalog, int database) {
        var range = catalog.importedRange();
        if (range == null) return;
        hasChangedReserved |= range.target().reaches(database);
        hasChangedForeign |= !range.target().contains(database, Bytes.EMPTY);
    }
}
