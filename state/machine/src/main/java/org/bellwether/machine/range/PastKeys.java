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
import org.bellwether.machine.views.HistoryCursor;
import org.jspecify.annotations.Nullable;

/// The keys of a range that have changed since a revision, as they were then. Together with the
/// present keys, they give the range at that revision.
final class PastKeys {
    private static final int BYTES_MAX = 4 * 1024 * 1024;

    private final RangeRead read;
    private final NavigableMap<Bytes, @Nullable Item> items;
    private KeyRange range;
    private long bytes;
    private @Nullable Revision omittedAt;

    /// @param work told the size of each page that is read
    private record StoredPages(Keyspace keyspace,
            LongConsumer work) implements HistoryCursor.PageSource {
        @Override
        public List<WatchEvent> eventsOf(int history, long number) {
            return page(history, number).events();
        }

        @Override
        public HistoryPosition lastOf(int history, long number) {
            return page(history, number).last();
        }

        private HistoryPage page(int history, long number) {
            var page = HistoryPage.read(keyspace, history, number);
            work.accept(page.content().length());
            return page;
        }
    }

    /// Creates the past of a range that has not changed.
    PastKeys(RangeRead read) {
        this.read = read;
        this.range = read.range();
        this.items = new TreeMap<>(read.isReverse() ? Comparator.<Bytes>reverseOrder() : null);
    }

    /// @param work told the size of each page that is read
    static PastKeys at(Revision revision, RangeRead read, Keyspace keyspace, LongConsumer work) {
        var past = new PastKeys(read);
        boolean isOneKey = read.range().isOneKey();
        var row = isOneKey ? keyspace.row(keyspace.catalog().rowKey(0, read.range().from())) : null;
        if (row != null && row.modified().compareTo(revision) <= 0) return past;
        var after = HistoryPosition.after(revision);
        var changes = new HistoryCursor(keyspace.catalog().histories(), read.range(), after,
                new StoredPages(keyspace, work));
        while (changes.hasNext() && (!isOneKey || past.items.isEmpty()))
            past.add(changes.next());
        for (var change : keyspace.unstoredHistory())
            if (change.position().compareTo(after) > 0) past.add(change);
        return past;
    }

    /// Returns the first part of the range that was asked for, as far as its changes fit into memory.
    KeyRange range() {
        return range;
    }

    /// Returns the keys in the order of the read, with null for one that was absent.
    NavigableMap<Bytes, @Nullable Item> items() {
        return items;
    }

    /// Returns the last revision that has replaced a needed value without recording it, or null.
    @Nullable
    Revision omittedAt() {
        return omittedAt;
    }

    private void add(WatchEvent change) {
        if (!range.contains(change.key()) || items.containsKey(change.key())) return;
        var item = change.before();
        if (item != null && read.shows() != RangeRead.Shows.VALUES)
            item = item.withoutValue();
        else if (item != null && item.isString() && !item.hasValue()
                && item.bytes() <= Limits.ITEM_BYTES_MAX)
            omittedAt = change.revision();
        items.put(change.key(), item);
        bytes += sizeOf(change.key(), item);
        while (bytes > BYTES_MAX && items.size() > 1) {
            var last = Objects.requireNonNull(items.pollLastEntry());
            bytes -= sizeOf(last.getKey(), last.getValue());
            range = read.isReverse()
                    ? new KeyRange(KeyRange.after(last.getKey()), range.to())
                    : new KeyRange(range.from(), last.getKey());
        }
    }

    private static int sizeOf(Bytes key, @Nullable Item item) {
        return item == null ? Limits.ITEM_OVERHEAD_BYTES + key.length() : item.size();
    }
}
