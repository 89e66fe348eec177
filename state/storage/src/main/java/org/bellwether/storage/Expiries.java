package org.bellwether.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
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
        return keys(due(deadline, keysMax, _ -> false), keysMax);
    }

    /// Like [#through(long, int)], while a commit is on its way into this object.
    List<Bytes> through(long deadline, int keysMax, LargeCommit commit) {
        var both = due(deadline, keysMax, commit.rows::containsKey);
        both.addAll(commit.expiries.due(deadline, keysMax, _ -> false));
        both.sort(null);
        return keys(both, keysMax);
    }

    private static List<Bytes> keys(List<Expiry> due, int keysMax) {
        return due.isEmpty() ? List.of() : due.stream().limit(keysMax).map(Expiry::key).toList();
    }

    private List<Expiry> due(long deadline, int keysMax, Predicate<Bytes> isReplaced) {
        var due = new ArrayList<Expiry>();
        for (var expiry : all.tailSet(new Expiry(deadline & Long.MIN_VALUE, Bytes.EMPTY))) {
            if (Long.compareUnsigned(expiry.at, deadline) > 0 || due.size() == keysMax) break;
            if (!isReplaced.test(expiry.key)) due.add(expiry);
        }
        return due;
    }
}
