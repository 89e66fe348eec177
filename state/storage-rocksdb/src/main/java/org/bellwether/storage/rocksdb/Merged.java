package org.bellwether.storage.rocksdb;

import java.util.Comparator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// Merges sorted rows from several sources. If several sources have the same key, the newest one counts.
final class Merged<K extends Comparable<K>, V> {
    private final List<Source<K, V>> sources;
    private final Comparator<K> order;
    private @Nullable K key;
    private @Nullable V value;

    /// A sorted source, positioned at one of its rows.
    interface Source<K, V> {
        /// Returns null after the last row.
        @Nullable
        K key();

        /// Returns null if the row was deleted.
        @Nullable
        V value();

        void next();
    }

    /// @param sources newest first, each at its first row
    /// @param order of each source
    Merged(List<Source<K, V>> sources, Comparator<K> order) {
        this.order = order;
        this.sources = sources;
    }

    /// Goes to the next row that is there.
    ///
    /// @return false if there is none
    boolean next() {
        do {
            var newest = first();
            if (newest == null) {
                key = null;
                return false;
            }
            var at = newest.key();
            key = at;
            value = newest.value();
            for (var source : sources) {
                var its = source.key();
                if (its != null && its.equals(at)) source.next();
            }
        } while (value == null);
        return true;
    }

    private @Nullable Source<K, V> first() {
        Source<K, V> first = null;
        K least = null;
        for (var source : sources) {
            var its = source.key();
            if (its != null && (least == null || order.compare(its, least) < 0)) {
                first = source;
                least = its;
            }
        }
        return first;
    }

    K key() {
        if (key == null) throw new NoSuchElementException("after the last row");
        return key;
    }

    V value() {
        if (value == null) throw new NoSuchElementException("after the last row");
        return value;
    }
}
