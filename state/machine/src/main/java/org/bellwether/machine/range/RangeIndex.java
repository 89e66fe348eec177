package org.bellwether.machine.range;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.Items;
import org.bellwether.machine.keyspace.RowChanges;
import org.jspecify.annotations.Nullable;

/// The keys of the strings in ranges that clients have listed or counted lately, as of the last
/// applied entry. It is a cache of one node, and no part of the rules. Used on the loop.
public final class RangeIndex {
    private static final int RANGES_MAX = 1_024;
    /// More changes at once would hold the loop too long, so their range is dropped.
    private static final int CHANGES_MAX = 4_096;
    private static final int ENTRY_ROWS_MAX = 16 * CHANGES_MAX;

    /// By their first key. They do not overlap.
    private final NavigableMap<Bytes, IndexedRange> ranges = new TreeMap<>();
    private final SequencedSet<IndexedRange> byAge = new LinkedHashSet<>();
    private long bytes;
    private long bytesMax;
    /// The space of database 0.
    private int space;

    /// One range, whose keys are first read in the background.
    public final class IndexedRange {
        private final KeyRange range;
        private final long beganNanos;
        private @Nullable SortedKeys keys;
        /// The changes that the keys lack: a deadline, or null for a removal.
        private Map<Bytes, @Nullable Long> changes = new HashMap<>();

        private IndexedRange(KeyRange range, long beganNanos) {
            this.range = range;
            this.beganNanos = beganNanos;
        }

        public KeyRange range() {
            return range;
        }

        /// @param found the keys at the moment of [RangeIndex#begin]
        public void fill(SortedKeys found) {
            if (isDropped()) return;
            keys = found;
            bytes += found.bytes();
            catchUp();
        }

        private void catchUp() {
            var next = keys;
            if (next == null || isDropped()) return;
            bytes -= next.bytes();
            for (var change : changes.entrySet()) {
                var deadline = change.getValue();
                next = deadline == null
                        ? next.without(change.getKey())
                        : next.with(change.getKey(), deadline);
            }
            changes = new HashMap<>();
            keys = next;
            bytes += next.bytes();
            while (bytes > bytesMax)
                Collections.max(byAge, Comparator.comparingLong(IndexedRange::bytes)).drop();
        }

        private long bytes() {
            return keys == null ? 0 : keys.bytes();
        }

        public boolean isDropped() {
            return !byAge.contains(this);
        }

        public void drop() {
            if (!byAge.remove(this)) return;
            ranges.remove(range.from());
            bytes -= bytes();
        }
    }

    /// Sets the limit for the memory of all ranges. Above it, the largest one is dropped.
    public void limitTo(long limitBytes) {
        bytesMax = limitBytes;
    }

    public long bytes() {
        return bytes;
    }

    /// Returns a set that has all keys of a range, or null.
    public @Nullable SortedKeys keysOf(KeyRange range) {
        var indexed = at(range.from());
        return indexed != null && indexed.range.intersect(range).equals(range)
                ? indexed.keys
                : null;
    }

    private @Nullable IndexedRange at(Bytes key) {
        var floor = ranges.floorEntry(key);
        return floor != null && floor.getValue().range.contains(key) ? floor.getValue() : null;
    }

    /// Begins to note the changes of a range, which absorbs those that it overlaps.
    ///
    /// @param wanted not empty
    public IndexedRange begin(KeyRange wanted, Catalog catalog, long nowNanos) {
        space = catalog.space(0);
        var first = at(wanted.from());
        var from = first == null ? wanted.from() : first.range.from();
        var to = wanted.to();
        for (var other : List
                .copyOf((to == null ? ranges.tailMap(from) : ranges.subMap(from, to)).values())) {
            if (to != null && other.range.contains(to)) to = other.range.to();
            other.drop();
        }
        // The smallest range is the cheapest to scan again.
        if (byAge.size() == RANGES_MAX)
            Collections.min(byAge, Comparator.comparingLong(IndexedRange::bytes)).drop();
        var begun = new IndexedRange(new KeyRange(from, to), nowNanos);
        ranges.put(from, begun);
        byAge.add(begun);
        return begun;
    }

    /// @param catalog after the entry
    public void committed(RowChanges entry, Catalog catalog) {
        if (ranges.isEmpty()) return;
        if (entry.deletesAll() || catalog.space(0) != space
                || entry.changes().size() > ENTRY_ROWS_MAX) {
            clear();
            return;
        }
        var changed = new ArrayList<IndexedRange>(0);
        for (var change : entry.changes()) {
            if (catalog.databaseOf(change.key()) != 0) continue;
            var key = catalog.keyOf(change.key());
            var indexed = key.isEmpty() ? null : at(key);
            if (indexed == null) continue;
            if (indexed.changes.isEmpty()) changed.add(indexed);
            var row = change.value();
            indexed.changes.put(key, row != null && Items.isString(row) ? row.expires() : null);
            if (indexed.changes.size() > CHANGES_MAX) indexed.drop();
        }
        changed.forEach(IndexedRange::catchUp);
    }

    public void dropBegunBefore(long nanos) {
        while (!byAge.isEmpty() && byAge.getFirst().beganNanos - nanos < 0)
            byAge.getFirst().drop();
    }

    public void clear() {
        ranges.clear();
        byAge.clear();
        bytes = 0;
    }
}
