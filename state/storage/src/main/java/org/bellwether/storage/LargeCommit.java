package org.bellwether.storage;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.RowStorage.Change;
import org.jspecify.annotations.Nullable;

/// A commit that enters the tables in memory in slices. Until it is complete, reads look here first,
/// so they see all of it.
final class LargeCommit extends PreparedChanges {
    /// Memory of a change beside its bytes.
    private static final int CHANGE_BYTES = 256;

    /// Null for a deleted row. Views read it on other threads, so it never changes.
    final NavigableMap<Bytes, @Nullable Versioned> rows = new TreeMap<>();
    /// The deadlines of the new rows.
    final Expiries expiries = new Expiries();
    final Expiries.Search durations = new Expiries.Search(rows::containsKey);
    final Expiries.Search dates = new Expiries.Search(rows::containsKey);
    private int taken;
    private long growthLeft;

    LargeCommit(List<Change> changes) {
        super(changes);
        for (var change : changes) {
            rows.put(change.key(), change.value());
            expiries.update(change.key(), null, change.value());
            growthLeft += MemoryRows.growth(change);
        }
    }

    /// Returns the next changes for the tables.
    List<Change> take(int countMax) {
        var next = subList(taken, Math.min(size(), taken + countMax));
        taken += next.size();
        for (var change : next)
            growthLeft -= MemoryRows.growth(change);
        return next;
    }

    boolean isComplete() {
        return taken == size();
    }

    /// Returns by how much the rest lets the tables grow.
    long growthLeft() {
        return growthLeft;
    }

    long heapBytes() {
        return (long) CHANGE_BYTES * size();
    }
}
