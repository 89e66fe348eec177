package org.bellwether.storage.rocksdb;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// The deadlines of one kind that the commits of a [CommitBuffer] add (true) and remove (false). Most lie
/// far ahead, so the loop sorts only those that its searches are about to reach.
///
/// Adding and removing the same deadline cancel each other. So a released lock or a renewed session
/// leaves no tombstone, which the event loop would have to skip in an [ExpirySearch].
///
/// *Threads.* The event loop. Once nothing is changed any more, any thread can call [#all].
final class BufferedExpiries {
    /// Estimated memory per deadline, in addition to its key.
    private static final long ENTRY_BYTES = 160;
    /// So much is sorted ahead of a search, because finding it takes a pass over all others.
    private static final long AHEAD_MILLIS = 2_000;

    private final SortedMap<ExpiryRow, Boolean> near = new TreeMap<>();
    private final Map<ExpiryRow, Boolean> far = new HashMap<>();
    /// The latest deadline that belongs to the near ones.
    private long horizon = Long.MIN_VALUE;
    private long earliestFar = Long.MAX_VALUE;
    private long bytes;

    void change(long at, Bytes key, boolean adds) {
        if (at > horizon) earliestFar = Math.min(earliestFar, at);
        var left = (at > horizon ? far : near).merge(new ExpiryRow(at, key), adds,
                (earlier, now) -> earlier.equals(now) ? now : null);
        bytes += (left == null ? -1 : 1) * (ENTRY_BYTES + key.length());
    }

    long bytes() {
        return bytes;
    }

    /// Returns a row that is not after any that [#from] has left out; null if it has left out none.
    @Nullable
    ExpiryRow firstLeftOut() {
        return far.isEmpty() ? null : ExpiryRow.first(earliestFar);
    }

    /// Returns the rows in order. It may leave out those with a deadline after `through`.
    Merged.Source<ExpiryRow, Boolean> from(ExpiryRow first, long through) {
        if (earliestFar <= through) moveHorizon(Math.max(through, through + AHEAD_MILLIS));
        var rest = near.tailMap(first).entrySet().iterator();
        return new Merged.Source<>() {
            private Map.@Nullable Entry<ExpiryRow, Boolean> at = rest.hasNext()
                    ? rest.next()
                    : null;

            @Override
            public @Nullable ExpiryRow key() {
                return at == null ? null : at.getKey();
            }

            @Override
            public @Nullable Boolean value() {
                return at != null && at.getValue() ? Boolean.TRUE : null;
            }

            @Override
            public void next() {
                at = rest.hasNext() ? rest.next() : null;
            }
        };
    }

    private synchronized void moveHorizon(long to) {
        horizon = to;
        earliestFar = Long.MAX_VALUE;
        far.entrySet().removeIf(each -> {
            long at = each.getKey().at();
            if (at > to)
                earliestFar = Math.min(earliestFar, at);
            else
                near.put(each.getKey(), each.getValue());
            return at <= to;
        });
    }

    /// Returns all rows in order.
    List<Map.Entry<ExpiryRow, Boolean>> all() {
        var all = new ArrayList<Map.Entry<ExpiryRow, Boolean>>();
        synchronized (this) {
            all.addAll(near.entrySet());
            all.addAll(far.entrySet());
        }
        all.sort(Map.Entry.comparingByKey());
        return all;
    }
}
