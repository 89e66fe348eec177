package org.bellwether.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// The keys of a table in memory that expire, ordered by deadline: first all durations, then all dates.
final class Expiries {
    private final TreeSet<Expiry> all = new TreeSet<>();

    private record Expiry(long at, Bytes key) implements Comparable<Expiry> {
        boolean isAfter(long deadline) {
            return Long.compareUnsigned(at, deadline) > 0;
        }

        @Override
        public int compareTo(Expiry other) {
            int order = Long.compareUnsigned(at, other.at);
            return order == 0 ? key.compareTo(other.key) : order;
        }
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
        return keys(due(deadline, keysMax), keysMax);
    }

    /// Like [#through(long, int)], while a commit is on its way into this object.
    List<Bytes> through(long deadline, int keysMax, LargeCommit commit) {
        var search = deadline < 0 ? commit.dates : commit.durations;
        var both = search.due(all, deadline, keysMax);
        both.addAll(commit.expiries.due(deadline, keysMax));
        both.sort(null);
        return keys(both, keysMax);
    }

    private static List<Bytes> keys(List<Expiry> due, int keysMax) {
        return due.isEmpty() ? List.of() : due.stream().limit(keysMax).map(Expiry::key).toList();
    }

    private List<Expiry> due(long deadline, int keysMax) {
        return new Search(_ -> false).due(all, deadline, keysMax);
    }

    /// Finds the first dates, or the first durations, of the keys that a commit leaves alone. These stay
    /// the same until it is complete. So each call continues the last one, and does not pass over a million
    /// replaced keys again.
    static final class Search {
        private final Predicate<Bytes> isReplaced;
        private final List<Expiry> found = new ArrayList<>();
        private @Nullable Expiry last;

        Search(Predicate<Bytes> isReplaced) {
            this.isReplaced = isReplaced;
        }

        private List<Expiry> due(NavigableSet<Expiry> all, long deadline, int keysMax) {
            var rest = last == null
                    ? all.tailSet(new Expiry(deadline & Long.MIN_VALUE, Bytes.EMPTY), true)
                    : all.tailSet(last, false);
            for (var expiry : rest) {
                if (expiry.isAfter(deadline) || found.size() >= keysMax) break;
                if (!isReplaced.test(expiry.key)) found.add(expiry);
                last = expiry;
            }
            var due = new ArrayList<>(found);
            due.removeIf(expiry -> expiry.isAfter(deadline));
            return due;
        }
    }
}
