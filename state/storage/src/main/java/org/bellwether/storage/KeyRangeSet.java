package org.bellwether.storage;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;

/// A union of key ranges in bounded memory. Once it is full, a range grows to cover the next one.
public final class KeyRangeSet {
    private static final int RANGES_MAX = 10_000;

    /// By their first keys. They neither overlap nor touch.
    private final TreeMap<Bytes, KeyRange> ranges = new TreeMap<>();

    public void add(KeyRange range) {
        if (range.isEmpty()) return;
        boolean isFull = ranges.size() >= RANGES_MAX;
        var merged = range;
        var lower = ranges.floorEntry(range.from());
        if (lower != null && (isFull || reaches(lower.getValue(), range.from())))
            merged = span(lower.getValue(), range);
        for (var higher = ranges.tailMap(merged.from()).values().iterator(); higher.hasNext();) {
            var next = higher.next();
            if (!isFull && !reaches(merged, next.from())) break;
            merged = span(merged, next);
            higher.remove();
            isFull = false;
        }
        ranges.put(merged.from(), merged);
    }

    private static boolean reaches(KeyRange range, Bytes key) {
        return range.contains(key) || Objects.equals(key, range.to());
    }

    private static KeyRange span(KeyRange first, KeyRange second) {
        var end = second.to();
        return new KeyRange(first.from(),
                end == null || !first.contains(end) ? end : first.to());
    }

    public boolean contains(Bytes key) {
        var lower = ranges.floorEntry(key);
        return lower != null && lower.getValue().contains(key);
    }

    /// Returns the parts that lie in a range, in order.
    public List<KeyRange> within(KeyRange bounds) {
        return ranges.values().stream().map(bounds::intersect).filter(part -> !part.isEmpty())
                .toList();
    }
}
