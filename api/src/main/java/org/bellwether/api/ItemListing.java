package org.bellwether.api;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// The strings of a range in the order of their keys, from [BlockingClient#list] or
/// [BlockingClient#scan]. Each item has its whole value. Collections are left out.
///
/// An iterator reads a further page when it needs one, so it blocks and throws as a [BlockingClient]
/// does. After a timeout it can be called again. A listing holds nothing in the cluster, and needs no
/// closing.
public final class ItemListing implements Iterable<Item> {
    private static final int PAGE_KEYS = 1_000;

    private final BlockingCalls calls;
    private final boolean isAtOneRevision;
    private final Outcome.Applied firstPage;

    ItemListing(BlockingCalls calls, KeyRange range, boolean isAtOneRevision) {
        this.calls = calls;
        this.isAtOneRevision = isAtOneRevision;
        this.firstPage = calls.read(pageOf(range, null), calls.client().consistency()).orThrow();
    }

    private static RangeRead pageOf(KeyRange range, @Nullable Revision at) {
        return new RangeRead(range, at, PAGE_KEYS, RangeRead.Shows.VALUES, false, null);
    }

    /// Returns the revision of the first page. A watch that begins [after][HistoryPosition#after] it
    /// gets every change that the items lack.
    public Revision revision() {
        return firstPage.at();
    }

    /// Returns an iterator from the first key on.
    @Override
    public Iterator<Item> iterator() {
        return new PageIterator();
    }

    /// Returns the items as a lazy stream.
    public Stream<Item> stream() {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(),
                Spliterator.ORDERED | Spliterator.NONNULL), false);
    }

    private OutcomeException lostRevision(Refusal why) {
        return new OutcomeException(new Outcome.Refused(why), "the keys of revision " + revision()
                + " can no longer be read: the history is off, is too short, or lacks a large value;"
                + " list them again, or continue after the last key with scan, which needs no history");
    }

    /// A failed request leaves it unchanged.
    private final class PageIterator implements Iterator<Item> {
        private Outcome.Applied page = firstPage;
        private int index;
        private @Nullable Item next;

        @Override
        public boolean hasNext() {
            while (next == null) {
                var range = (Result.Range) page.result();
                var rest = range.rest();
                if (index < range.items().size()) {
                    next = withValue(range.items().get(index));
                    index++;
                } else if (rest != null) {
                    page = readPage(rest);
                    index = 0;
                } else {
                    return false;
                }
            }
            return true;
        }

        @Override
        public Item next() {
            if (!hasNext()) throw new NoSuchElementException();
            var item = Objects.requireNonNull(next);
            next = null;
            return item;
        }

        private Outcome.Applied readPage(KeyRange rest) {
            var outcome = calls.read(pageOf(rest, isAtOneRevision ? revision() : null),
                    new Consistency.AtLeast(page.at()));
            if (outcome instanceof Outcome.Refused(Refusal.Compacted why)) throw lostRevision(why);
            return outcome.orThrow();
        }

        /// Returns null for a key that a scan finds deleted.
        private @Nullable Item withValue(Item item) {
            if (item.hasValue()) return item;
            if (!isAtOneRevision) return calls.fetch(item.key(), page.at());
            var whole = calls.whole(item, revision());
            if (whole == null) throw lostRevision(new Refusal.Compacted(revision().next()));
            return whole;
        }
    }
}
