package org.bellwether.node.state;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Listing;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.CollectionRow;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.machine.keyspace.LongStrings;
import org.bellwether.node.loop.Loop;
import org.jspecify.annotations.Nullable;

/// The open listings of this node. Each has a view of its own, so that all its pages show the same moment.
///
/// Many clients read only the first page. So a new listing takes the place of the one that was unused for the longest
/// time, instead of being refused.
final class Listings {
    private static final Duration IDLE_MAX = Duration.ofSeconds(60);
    /// The values that an unused listing keeps must not cause the node to refuse writes.
    private static final Duration IDLE_MAX_IF_CONGESTED = Duration.ofSeconds(2);
    private static final int PAGES_WAITING_MAX = 64;
    /// Limit for the rows that are read for one page, including expired ones, collections and values that the client did not
    /// request.
    private static final int PAGE_READ_BYTES_MAX = 8 * 1024 * 1024;
    private static final int ROW_BYTES = 64;

    private final Supplier<KeyView> views;
    private final BooleanSupplier isCongested;
    private final BackgroundThread background;
    private final Loop loop;
    /// In the order of their last use.
    private final SequencedSet<Open> open = new LinkedHashSet<>();
    private final Set<Page> waiting = new LinkedHashSet<>();
    /// Pages that are read in the background, including those whose caller has timed out.
    private int reading;

    /// @param isCongested whether the storage is behind, or short of memory
    Listings(Supplier<KeyView> views, BooleanSupplier isCongested, BackgroundThread background,
            Loop loop) {
        this.views = views;
        this.isCongested = isCongested;
        this.background = background;
        this.loop = loop;
    }

    /// Returns null if there are too many listings, and all of them are being read.
    @Nullable
    Listing begin(Bytes prefix) {
        if (open.size() >= Limits.LISTINGS_MAX) {
            var unused = open.stream().filter(each -> each.pages == 0).findFirst();
            if (unused.isEmpty()) return null;
            unused.get().close();
        }
        var begun = new Open(prefix, views.get());
        open.add(begun);
        return begun;
    }

    void onHeartbeat(long nowNanos) {
        for (var page : List.copyOf(waiting)) {
            if (nowNanos - page.deadlineNanos >= 0)
                page.fail("this node has not read the keys in time");
        }
        if (open.isEmpty()) return;
        long idleMax = (isCongested.getAsBoolean() ? IDLE_MAX_IF_CONGESTED : IDLE_MAX).toNanos();
        for (var each : List.copyOf(open)) {
            if (each.pages == 0 && nowNanos - each.usedNanos > idleMax) each.close();
        }
    }

    /// Ends all listings: the node is closing, or its tables are in doubt or were replaced.
    void close() {
        List.copyOf(open).forEach(Open::close);
    }

    /// A caller that waits for a page.
    private final class Page {
        final Open listing;
        final long deadlineNanos;
        final Listing.Reader reader;

        Page(Open listing, Duration timeout, Listing.Reader reader) {
            this.listing = listing;
            this.deadlineNanos = loop.nanoTime() + timeout.toNanos();
            this.reader = reader;
        }

        void fail(String why) {
            if (waiting.remove(this)) reader.failed(why);
        }

        void succeed(@Nullable Bytes next) {
            if (waiting.remove(this)) reader.done(next);
        }
    }

    private final class Open implements Listing {
        private final Bytes prefix;
        private final KeyView view;
        private long usedNanos = loop.nanoTime();
        /// The number of pages that are being read.
        private int pages;
        private boolean closed;

        Open(Bytes prefix, KeyView view) {
            this.prefix = prefix;
            this.view = view;
        }

        @Override
        public Revision revision() {
            return view.rows().revision();
        }

        @Override
        public void read(Bytes from, Duration timeout, Reader reader) {
            if (closed) {
                reader.failed("the listing has ended");
                return;
            }
            if (reading == PAGES_WAITING_MAX) {
                reader.failed(reading + " pages of keys are being read, which is the limit");
                return;
            }
            var page = new Page(this, timeout, reader);
            waiting.add(page);
            reading++;
            pages++;
            background.read(() -> Optional.ofNullable(scan(from, reader)), next -> {
                pageEnded();
                page.succeed(next.orElse(null));
            }, why -> {
                pageEnded();
                page.fail(why);
            });
        }

        private void pageEnded() {
            reading--;
            pages--;
            usedNanos = loop.nanoTime();
            if (open.remove(this)) open.addLast(this);
        }

        private @Nullable Bytes scan(Bytes from, Reader reader) {
            var now = view.now();
            long[] bytes = {0};
            return view.scan(0, prefix, from, (key, value) -> {
                bytes[0] += ROW_BYTES + key.length() + value.value().length();
                return (now.isPast(value.expires()) || pass(key, now.shown(value), reader))
                        && bytes[0] < PAGE_READ_BYTES_MAX;
            });
        }

        /// Leaves collections out.
        private static boolean pass(Bytes key, Versioned row, Reader reader) {
            if (!CollectionRow.isIn(row)) return reader.accept(key, row);
            if (LongStrings.length(row) == LongStrings.NONE) return true;
            return reader.acceptLong(key, CollectionRow.decode(row.value()).describe(new Versioned(
                    Bytes.EMPTY, row.created(), row.modified(), -row.version(), row.expires())));
        }

        @Override
        public boolean isOpen() {
            return !closed;
        }

        @Override
        public void close() {
            if (closed) return;
            closed = true;
            open.remove(this);
            view.close();
            for (var page : List.copyOf(waiting)) {
                if (page.listing == this) page.fail("the listing has ended");
            }
        }
    }
}
