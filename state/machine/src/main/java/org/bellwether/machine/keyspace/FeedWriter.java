package org.bellwether.machine.keyspace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Item;
import org.bellwether.api.Limits;
import org.bellwether.api.Revision;
import org.bellwether.api.Settings;
import org.bellwether.api.Versioned;
import org.bellwether.api.WatchEvent;
import org.bellwether.contract.NodeLimits;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.ItemFields;
import org.bellwether.machine.history.FeedBacklog;
import org.bellwether.machine.history.FeedState;
import org.bellwether.machine.history.FeedStates;
import org.bellwether.machine.history.RevisionGap;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.machine.tree.WorkLimitException;
import org.jspecify.annotations.Nullable;

/// Changes the feeds in one entry: it records changes as [FeedPage]s, moves positions, and deletes
/// dead pages. As for the history, each node does that by itself, and the work of an entry does not
/// depend on the size of a backlog.
///
/// A feed drops no change and no new value to save memory. The leader [refuses][#limitCopies] a write
/// whose copies would be too large. For the end of a lease, it gives up [some feeds][#beyondLimitWithout].
public final class FeedWriter {
    /// An entry deletes twice the pages that it adds, and this much more if it has changed a feed.
    private static final int TRIMMED_BYTES = 16 * 1024;
    private static final int TRIMMED_BYTES_OF_TICK = 512 * 1024;
    /// The lookup of a page takes as long as reading so many bytes.
    private static final int LOOKUP_BYTES = 512;

    private final ChangedKeyspace keyspace;
    /// Collects the changes of all feeds, each once.
    private final HistoryWriter changes = HistoryWriter.withoutLimits();
    /// The size of the pages that these will need.
    private long copiedBytes;
    private long copiedBeforeWrite;
    private long writeBytesMax = Long.MAX_VALUE;
    private boolean hasEdits;
    private long trimBytesLeft;

    FeedWriter(ChangedKeyspace keyspace) {
        this.keyspace = keyspace;
    }

    HistoryWriter changes() {
        return changes;
    }

    /// Estimates the memory of the changes so far, and of their pages.
    long heapBytes() {
        return changes.bytes() + copiedBytes;
    }

    /// Lets a change throw a [WorkLimitException] once the copies from now on exceed this size.
    public void limitCopies(long bytesMax) {
        copiedBeforeWrite = copiedBytes;
        writeBytesMax = bytesMax;
    }

    private FeedStates feeds() {
        return keyspace.catalog().feeds;
    }

    /// Returns a key as it is before its change; null if it is absent, or if no feed records it.
    @Nullable
    Item itemBefore(Bytes rowKey, @Nullable Versioned row) {
        return row == null || countRecording(rowKey) == 0
                ? null
                : Items.of(keyspace, keyspace.catalog().keyOf(rowKey), row, 0).withoutValue();
    }

    private int countRecording(Bytes rowKey) {
        var catalog = keyspace.catalog();
        if (catalog.feeds.isEmpty() || catalog.databaseOf(rowKey) != 0) return 0;
        var key = catalog.keyOf(rowKey);
        return key.isEmpty() || catalog.isTemporary(0, key)
                ? 0
                : catalog.feeds.countRecording(key, keyspace.nextRevision());
    }

    /// Returns the feeds that must be given up, so that the running write can delete these keys within
    /// its [limit][#limitCopies]. Those with the smallest copies stay.
    public List<String> beyondLimitWithout(List<Location> keys) {
        if (feeds().isEmpty()) return List.of();
        var live = feeds().live();
        var bytes = new long[live.size()];
        for (var key : keys) {
            long copy = removalBytes(keyspace.catalog().rowKey(key.database(), key.key()));
            for (int i = 0; copy > 0 && i < bytes.length; i++)
                if (live.get(i).records(key.key(), keyspace.nextRevision())) bytes[i] += copy;
        }
        var names = new ArrayList<String>();
        long leftBytes = writeBytesMax - (copiedBytes - copiedBeforeWrite);
        for (int i : IntStream.range(0, bytes.length).boxed()
                .sorted(Comparator.comparingLong(each -> bytes[each])).toList()) {
            leftBytes -= bytes[i];
            if (bytes[i] > 0 && leftBytes < 0) names.add(live.get(i).name());
        }
        return names;
    }

    /// Returns the first of these due rows, as many as one entry should copy for feeds.
    public List<Bytes> fittingInEntry(List<Bytes> rowKeys) {
        if (feeds().isEmpty()) return rowKeys;
        long bytes = 0;
        for (int i = 0; i < rowKeys.size(); i++) {
            if (bytes >= NodeLimits.ENTRY_WORK_BYTES) return rowKeys.subList(0, i);
            var rowKey = Objects.requireNonNullElse(RowKeys.ownerOfTimer(rowKeys.get(i)),
                    rowKeys.get(i));
            bytes += countRecording(rowKey) * removalBytes(rowKey);
        }
        return rowKeys;
    }

    /// Returns the size of one copy of a key's deletion; 0 if no feed records it.
    private long removalBytes(Bytes rowKey) {
        var item = countRecording(rowKey) == 0 ? null : itemBefore(rowKey, keyspace.row(rowKey));
        return item == null ? 0 : copyBytes(item.key(), item, null);
    }

    private static long copyBytes(Bytes key, @Nullable Item before, @Nullable Versioned after) {
        return 2L * Limits.ITEM_OVERHEAD_BYTES + key.length() + traitBytes(before)
                + valueBytes(after);
    }

    private static int traitBytes(@Nullable Item item) {
        return item == null
                ? 0
                : item.traits().contentType().length() + item.traits().contentEncoding().length();
    }

    /// Called when the row of a key has changed.
    ///
    /// @param before see [#itemBefore]
    void record(Bytes rowKey, @Nullable Item before, @Nullable Versioned after) {
        int copies = before == null && after == null ? 0 : countRecording(rowKey);
        if (copies == 0) return;
        var key = keyspace.catalog().keyOf(rowKey);
        copiedBytes += copies * copyBytes(key, before, after);
        if (copiedBytes - copiedBeforeWrite > writeBytesMax) {
            throw new WorkLimitException("write", copiedBytes - copiedBeforeWrite, writeBytesMax,
                    "bytes for feeds");
        }
        // A large value is assembled only once it is known to fit.
        var item = after == null ? null : Items.of(keyspace, key, after, Integer.MAX_VALUE);
        copiedBytes += (long) copies * traitBytes(item);
        changes.soleBatch().add(keyspace.nextRevision(), key, before, item);
    }

    /// The change of a collection has no value, although its row holds elements.
    private static int valueBytes(@Nullable Versioned row) {
        if (row == null) return 0;
        return CollectionRow.isIn(row)
                ? Math.max(0, LargeStrings.length(row))
                : row.value().length();
    }

    // Mutations.

    public void create(FeedEdit.Create definition) {
        if (feeds().named(definition.name()) == null)
            set(feeds().adding(definition, keyspace.revision()));
        else
            edit(definition.name(), feed -> feed.redefined(definition));
    }

    public void drop(String name) {
        edit(name, FeedState::deleted);
    }

    public void giveUp(String name) {
        edit(name, feed -> keyspace.hasOpenRevision()
                ? feed.losing(keyspace.nextRevision())
                : feed.givenUp());
    }

    public void acknowledge(String name, HistoryPosition position) {
        edit(name, feed -> position.compareTo(feed.acknowledged()) <= 0
                ? feed
                : feed.acknowledging(position, backlogAfter(feed, position)));
    }

    private FeedBacklog backlogAfter(FeedState feed, HistoryPosition position) {
        long number = FeedPage.firstAfter(keyspace, feed, position);
        if (number == feed.backlog().end().page()) return feed.backlog().emptied();
        var page = FeedPage.read(keyspace, feed, number);
        long done = page.events().stream()
                .filter(event -> event.position().compareTo(position) <= 0).count();
        var before = page.before();
        return feed.backlog().startingAt(
                new FeedBacklog.Mark(number, before.bytes(), before.changes() + done),
                page.millis());
    }

    /// Called if changes of any keys up to a revision were not recorded.
    void lose(Revision through) {
        set(feeds().map(feed -> feed.losing(through)));
    }

    /// A restore takes back changes that consumers may have seen, and notes that in the settings.
    void loseRevisionGaps(Settings settings) {
        if (feeds().isEmpty()) return;
        for (var gap : RevisionGap.allIn(settings))
            lose(gap.resumed());
    }

    private void edit(String name, UnaryOperator<FeedState> change) {
        var named = feeds().named(name);
        set(feeds().map(feed -> feed.equals(named) ? change.apply(feed) : feed));
    }

    private void set(FeedStates next) {
        if (next.equals(feeds())) return;
        keyspace.rows().editCatalog().feeds = next;
        hasEdits = true;
    }

    // The end of the entry.

    /// @param isTick whether the entry has no commands
    void finish(boolean isTick) {
        if (feeds().isEmpty() || copiedBytes == 0 && !hasEdits && !isTick) return;
        var events = changes.events();
        trimBytesLeft = isTick ? TRIMMED_BYTES_OF_TICK : TRIMMED_BYTES;
        var grown = feeds().map(feed -> withinLimit(store(feed, events)));
        set(grown.map(this::trim));
    }

    private static FeedState withinLimit(FeedState feed) {
        return feed.backlog().bytes() > feed.definition().bytesMax() ? feed.givenUp() : feed;
    }

    private FeedState store(FeedState feed, List<WatchEvent> ofAllFeeds) {
        var events = new ArrayList<WatchEvent>();
        for (var event : ofAllFeeds)
            if (feed.selects(event.key()) && feed.wants(event.position())) events.add(event);
        if (events.isEmpty()) return feed;
        var end = feed.backlog().end();
        for (int from = 0, to = 0; from < events.size(); from = to) {
            if (isLarge(events.get(from))) {
                end = storeInSlices(feed, end, events.get(to++));
                continue;
            }
            for (int bytes = 0; to < events.size() && bytes < FeedPage.CONTENT_BYTES
                    && !isLarge(events.get(to));)
                bytes += events.get(to++).size();
            end = storePage(feed, end, events.subList(from, to));
        }
        return feed
                .with(feed.backlog().extendedTo(end, events.getLast().revision(), keyspace.now()));
    }

    private static boolean isLarge(WatchEvent event) {
        var after = event.after();
        return after != null && after.bytes() > FeedPage.CONTENT_BYTES;
    }

    private FeedBacklog.Mark storeInSlices(FeedState feed, FeedBacklog.Mark first,
            WatchEvent event) {
        var item = Objects.requireNonNull(event.after());
        var value = item.value().value().array();
        var end = first;
        for (int at = 0; at < value.length; at += FeedPage.CONTENT_BYTES) {
            var slice = Arrays.copyOfRange(value, at,
                    Math.min(value.length, at + FeedPage.CONTENT_BYTES));
            end = add(feed, end, 0, FeedPage
                    .head(end, event.position(), keyspace.now(), 0, slice.length).raw(slice));
        }
        return storePage(feed, end, List.of(new WatchEvent(event.position(), event.cause(),
                event.key(), event.before(), item.withoutValue())));
    }

    private FeedBacklog.Mark storePage(FeedState feed, FeedBacklog.Mark at,
            List<WatchEvent> events) {
        int bytes = 0;
        for (var event : events)
            bytes += event.size();
        var row = FeedPage.head(at, events.getLast().position(), keyspace.now(), events.size(),
                bytes);
        for (var event : events)
            ItemFields.write(row, event);
        return add(feed, at, events.size(), row);
    }

    private FeedBacklog.Mark add(FeedState feed, FeedBacklog.Mark at, int pageChanges,
            FieldWriter row) {
        keyspace.rows().addOwn(RowKeys.ofFeedPage(feed.id(), at.page()), row);
        trimBytesLeft += 2L * (LOOKUP_BYTES + row.length());
        return at.next(HistoryPage.ROW_BYTES + row.length(), pageChanges);
    }

    private FeedState trim(FeedState feed) {
        var stored = feed.backlog().stored();
        while (trimBytesLeft > 0 && stored.page() < feed.backlog().start().page()) {
            var page = FeedPage.read(keyspace, feed, stored.page());
            keyspace.rows().put(RowKeys.ofFeedPage(feed.id(), stored.page()), null);
            trimBytesLeft -= LOOKUP_BYTES + page.row().length();
            stored = page.after();
        }
        return feed.with(feed.backlog().storedFrom(stored));
    }
}
