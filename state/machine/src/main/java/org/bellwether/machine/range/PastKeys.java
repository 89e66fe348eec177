package org.bellwether.machine.range;

import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Item;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Limits;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Revision;
import org.bellwether.api.WatchEvent;
import org.bellwether.machine.keyspace.HistoryPage;
import org.bellwether.machine.keyspace.Keyspace;
import org.jspecify.annotations.Nullable;

/// The keys of a range that have changed since a revision, as they were then. Together with the
/// present keys, they give the range at that revision.
///
/// @param range the first part of the range that was asked for, as far as its changes fit into memory
/// @param items in the order of the read; null for a key that was absent
record PastKeys(KeyRange range, NavigableMap<Bytes, @Nullable Item> items) {
    private static final int BYTES_MAX = 4 * 1024 * 1024;

    static PastKeys none(RangeRead read) {
        return new PastKeys(read.range(),
                new TreeMap<>(read.isReverse() ? Comparator.<Bytes>reverseOrder() : null));
    }

    /// @param work told the size of each page that is read
    static PastKeys at(Revision revision, RangeRead read, Keyspace keyspace, LongConsumer work) {
        var history = keyspace.catalog().history();
        var after = HistoryPosition.after(revision);
        var range = read.range();
        var items = none(read).items;
        long bytes = 0;
        long first = HistoryPage.firstAfter(history, after,
                number -> HistoryPage.read(keyspace, number).last());
        for (long number = first; number <= history.nextPage(); number++) {
            for (var event : eventsOf(keyspace, number, work)) {
                if (event.position().compareTo(after) <= 0 || !range.contains(event.key())
                        || items.containsKey(event.key()))
                    continue;
                var item = event.before();
                if (item != null && read.shows() != RangeRead.Shows.VALUES)
                    item = item.withoutValue();
                items.put(event.key(), item);
                bytes += sizeOf(event.key(), item);
                while (bytes > BYTES_MAX && items.size() > 1) {
                    var last = Objects.requireNonNull(items.pollLastEntry());
                    bytes -= sizeOf(last.getKey(), last.getValue());
                    range = read.isReverse()
                            ? new KeyRange(KeyRange.after(last.getKey()), range.to())
                            : new KeyRange(range.from(), last.getKey());
                }
            }
        }
        return new PastKeys(range, items);
    }

    /// The page behind the last one is that of the running entry.
    private static List<WatchEvent> eventsOf(Keyspace keyspace, long number, LongConsumer work) {
        if (number == keyspace.catalog().history().nextPage()) return keyspace.unstoredHistory();
        var page = HistoryPage.read(keyspace, number);
        work.accept(page.content().length());
        return page.events();
    }

    private static int sizeOf(Bytes key, @Nullable Item item) {
        return item == null ? Limits.ITEM_OVERHEAD_BYTES + key.length() : item.size();
    }
}
