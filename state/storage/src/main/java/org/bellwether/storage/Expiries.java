package org.bellwether.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.storage.RowStorage.Change;
import org.jspecify.annotations.Nullable;

/// The keys of a table in memory that expire, ordered by deadline: first all durations, then all dates.
final class Expiries {
    private final TreeSet<Expiry> all = new TreeSet<>();

    private record Expiry(long at, Bytes key) implements Comparable<Expiry> {
        @Override
        public int compareTo(Expiry other) {
            int order = Long.compareUnsigned(at, other.at);
            return order == 0 ? key.compareTo(other.key) : order;
        }
    }

    /// Changes with their deadlines in order. Neighbours share most of their path in the tree, so
    /// they find it in the processor's cache.
    static final class Sorted extends PreparedChanges {
        private final List<Expiry> removed;
        private final List<Expiry> added;

        Sorted(List<Change> changes) {
            super(changes);
            this.removed = sorted(changes, Change::before);
            this.added = sorted(changes, Change::value);
        }

        private static List<Expiry> sorted(List<Change> changes,
                Function<Change, @Nullable Versioned> side) {
            var found = new ArrayList<Expiry>();
            for (var change : changes) {
                long at = deadline(side.apply(change));
                if (at != Versioned.NEVER && deadline(change.before()) != deadline(change.value()))
                    found.add(new Expiry(at, change.key()));
            }
            found.sort(null);
            // New objects lie in the heap in this order, too.
            found.replaceAll(each -> new Expiry(each.at, each.key));
            return found;
        }
    }

    void update(List<Change> changes) {
        if (changes instanceof Sorted sorted) {
            sorted.removed.forEach(all::remove);
            all.addAll(sorted.added);
            return;
        }
        for (var change : changes)
            update(change.key(), change.before(), change.value());
    }

    private static long deadline(@Nullable Versioned row) {
        return row == null ? Versioned.NEVER : row.expires();
    }

    void update(Bytes key, @Nullable Versioned before, @Nullable Versioned after) {
        long was = deadline(before);
        long is = deadline(after);
        if (was == is) return;
        if (was != Versioned.NEVER) all.remove(new Expiry(was, key));
        if (is != Versioned.NEVER) all.add(new Expiry(is, key));
    }

    int size() {
        return all.size();
    }

    /// See [RowStorage#expiredKeys(long, int)].
    List<Bytes> through(long deadline, int keysMax) {
        var keys = new ArrayList<Bytes>();
        for (var expiry : all.tailSet(new Expiry(deadline & Long.MIN_VALUE, Bytes.EMPTY))) {
            if (Long.compareUnsigned(expiry.at, deadline) > 0 || keys.size() == keysMax) break;
            keys.add(expiry.key);
        }
        return keys;
    }
}
