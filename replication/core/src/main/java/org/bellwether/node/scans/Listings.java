package org.bellwether.node.scans;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.contract.Listing;
import org.bellwether.contract.NodeLimits;
import org.bellwether.contract.PatientCaller;
import org.bellwether.machine.keyspace.Items;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.machine.range.RangePage;
import org.bellwether.machine.views.ViewKeyspace;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.TimeoutCheck;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// The open listings of this node. Each has a view of its own, so that all its pages show the same moment.
///
/// A listing keeps its place for as long as a request uses it. Between the pages of a cursor it is *parked*. Many
/// clients read only the first page, so a new listing takes the place of such a one, and waits if there is none.
/// Clients also stop at later pages, or *stall* in a stream. Their listings go if they leave less than a quarter of the
/// places to others. A stalled one also goes if no other can.
public final class Listings {
    private static final Duration PARKED_MAX = Duration.ofSeconds(60);
    /// A stream reads its next page only when its client has taken the last one.
    private static final Duration IDLE_MAX = Duration.ofMinutes(5);
    private static final Duration STALLED_AFTER = Duration.ofSeconds(10);
    /// The values that an unused listing keeps must not cause the node to refuse writes.
    private static final Duration IDLE_MAX_IF_HARMFUL = Duration.ofSeconds(2);
    /// A listing may always read one page, so that other clients cannot make it fail.
    private static final int PAGES_WAITING_MAX = 64;
    private static final int UNOPENED_MAX = 4_096;
    private static final Outcome BUSY = new Outcome.Overloaded(Outcome.Busy.FULL,
            "this node has as many listings of keys open as it can");

    private final Supplier<KeyView> views;
    private final Predicate<View> delaysWrites;
    private final BackgroundThread background;
    private final Loop loop;
    /// In the order of their last use.
    private final SequencedSet<Open> open = new LinkedHashSet<>();
    private final Set<Page> waiting = new LinkedHashSet<>();
    /// Pages that are read in the background, including those whose caller has timed out.
    private int reading;
    /// Follows from the cost of the latest view.
    private int places = NodeLimits.LISTINGS_MAX;
    private final Deque<Unopened> unopened = new ArrayDeque<>();

    private record Unopened(Bytes prefix, Consumer<? super Listing> opened, PendingCall refused) {}

    private record Parked(Object client, boolean isPaging) {}

    /// @param delaysWrites whether writes lack the memory or the disk space that a view holds
    public Listings(Supplier<KeyView> views, Predicate<View> delaysWrites,
            BackgroundThread background, Loop loop) {
        this.views = views;
        this.delaysWrites = delaysWrites;
        this.background = background;
        this.loop = loop;
    }

    public void open(Bytes prefix, Duration timeout, Consumer<? super Listing> opened,
            Consumer<? super Outcome> refused) {
        if (unopened.size() >= UNOPENED_MAX && PatientCaller.patienceOf(refused) == 0) {
            refused.accept(BUSY);
            return;
        }
        unopened.add(new Unopened(prefix, opened,
                new PendingCall(loop.nanoTime() + timeout.toNanos(), refused)));
        openWaiting();
    }

    private void openWaiting() {
        while (!unopened.isEmpty()) {
            var listing = begin(unopened.getFirst().prefix);
            if (listing == null) return;
            unopened.removeFirst().opened.accept(listing);
        }
    }

    /// Runs later, so that the request that frees a place is answered first.
    private void openWaitingSoon() {
        if (!unopened.isEmpty()) loop.execute(this::openWaiting);
    }

    private void refuseWaiting(Predicate<PendingCall> isDue, Outcome outcome) {
        var due = unopened.stream().map(Unopened::refused).filter(isDue).toList();
        unopened.removeIf(each -> isDue.test(each.refused));
        PendingCall.answerAll(due, outcome);
    }

    /// Returns null if there are too many listings, and none may be closed.
    @Nullable
    Listing begin(Bytes prefix) {
        while (open.size() >= places) {
            var victim = victim();
            if (victim == null) return null;
            victim.end();
        }
        var begun = new Open(prefix, views.get());
        places = placesFor(begun.view.rows());
        open.add(begun);
        return begun;
    }

    private static int placesFor(View rows) {
        if (rows.hasSlowFirstScan()) return NodeLimits.SORTING_LISTINGS_MAX;
        return rows.holdsHeap() ? NodeLimits.HEAP_LISTINGS_MAX : NodeLimits.LISTINGS_MAX;
    }

    private @Nullable Open victim() {
        var stalled = open.stream().filter(Open::isStalled).toList();
        long paging = open.stream().filter(each -> each.parked != null && each.parked.isPaging)
                .count();
        boolean isCrowded = stalled.size() + paging > places - places / 4;
        var parked = isCrowded && stalled.size() > paging ? null : parkedVictim(isCrowded);
        return parked != null || stalled.isEmpty() ? parked : stalled.getFirst();
    }

    /// Returns the oldest parked listing of the client that has most of them.
    private @Nullable Open parkedVictim(boolean takesPaging) {
        var byClient = new LinkedHashMap<Object, List<Open>>();
        for (var each : open) {
            if (each.parked != null && each.parked.isPaging == takesPaging && each.pages == 0)
                byClient.computeIfAbsent(each.parked.client, _ -> new ArrayList<>()).add(each);
        }
        return byClient.values().stream().max(Comparator.comparingInt(List::size))
                .map(List::getFirst).orElse(null);
    }

    public void onHeartbeat(TimeoutCheck now) {
        refuseWaiting(call -> call.isOverdue(now) || call.isCancelled(false), BUSY);
        openWaiting();
        for (var page : List.copyOf(waiting)) {
            if (page.isOverdue(now))
                page.fail("this node has not read the keys in time");
        }
        if (open.isEmpty()) return;
        for (var each : List.copyOf(open)) {
            if (each.pages == 0 && isIdleTooLong(each, now.nanos() - each.usedNanos)) each.close();
        }
    }

    private boolean isIdleTooLong(Open listing, long idleNanos) {
        return idleNanos > (listing.parked == null ? IDLE_MAX : PARKED_MAX).toNanos()
                || idleNanos > IDLE_MAX_IF_HARMFUL.toNanos()
                        && delaysWrites.test(listing.view.rows());
    }

    /// Ends all listings: the node is closing, or its tables are in doubt or were replaced.
    public void close() {
        refuseWaiting(_ -> true, notReady("the listing has ended"));
        List.copyOf(open).forEach(Open::close);
    }

    /// A caller that waits for a page.
    private final class Page extends PendingCall {
        final Open listing;

        Page(Open listing, Duration timeout, Consumer<? super Outcome> failed) {
            super(loop.nanoTime() + timeout.toNanos(), failed);
            this.listing = listing;
        }

        void fail(String why) {
            if (waiting.remove(this)) answer(notReady(why));
        }
    }

    private static Outcome notReady(String why) {
        return new Outcome.Overloaded(Outcome.Busy.NOT_READY, why);
    }

    private final class Open implements Listing {
        private final Bytes prefix;
        private final KeyView view;
        private long usedNanos = loop.nanoTime();
        /// The number of pages that are being read.
        private int pages;
        /// Null while a request uses it.
        private @Nullable Parked parked;
        private boolean hasCollections;
        /// The background thread reads it too.
        private volatile boolean closed;

        Open(Bytes prefix, KeyView view) {
            this.prefix = prefix;
            this.view = view;
        }

        boolean isStalled() {
            return parked == null && pages == 0
                    && loop.nanoTime() - usedNanos > STALLED_AFTER.toNanos();
        }

        @Override
        public Revision revision() {
            return view.rows().revision();
        }

        @Override
        public <T> void read(RangeRead read, Duration timeout,
                Function<Result.Range, ? extends T> render, Consumer<? super T> done,
                Consumer<? super Outcome> failed) {
            var within = read.of(read.range().intersect(KeyRange.withPrefix(prefix)));
            boolean ofAllTypes = hasCollections;
            readPage(timeout, failed, () -> {
                var outcome = ofAllTypes
                        ? RangePage.ofAllTypes(view.rows(), within)
                        : RangePage.of(view.rows(), within);
                if (!(outcome instanceof Outcome.Applied(Result.Range range, var _)))
                    return () -> failed.accept(outcome);
                T rendered = render.apply(range);
                return () -> done.accept(rendered);
            });
        }

        @Override
        public void includeCollections() {
            hasCollections = true;
        }

        @Override
        public void readValue(Slice slice, Duration timeout,
                Consumer<? super @Nullable Bytes> done, Consumer<? super Outcome> failed) {
            readPage(timeout, failed, () -> {
                var bytes = Items.partOf(new ViewKeyspace(view.rows()), slice.item(), slice.from(),
                        slice.to());
                return () -> done.accept(bytes);
            });
        }

        @Override
        public void scan(Read.ScanDatabase scan, Duration timeout,
                Consumer<? super Outcome> reply) {
            readPage(timeout, reply, () -> {
                var page = new Outcome.Applied(view.page(scan), revision());
                return () -> reply.accept(page);
            });
        }

        /// @param task runs in the background, and returns what answers the caller on the loop
        private void readPage(Duration timeout, Consumer<? super Outcome> failed,
                Supplier<Runnable> task) {
            if (closed) {
                failed.accept(notReady("the listing has ended"));
                return;
            }
            if (pages > 0 && reading >= PAGES_WAITING_MAX
                    && PatientCaller.patienceOf(failed) == 0) {
                failed.accept(
                        notReady(reading + " pages of keys are being read, which is the limit"));
                return;
            }
            var page = new Page(this, timeout, failed);
            waiting.add(page);
            reading++;
            pages++;
            parked = null;
            background.read(page, () -> unlessEnded(task), answer -> {
                pageEnded();
                if (waiting.remove(page)) answer.run();
            }, why -> {
                pageEnded();
                page.fail(why);
            });
        }

        /// A client may leave while its page waits or is read. Its closed view is then no failure of
        /// the node, and [#end] has answered the caller.
        private Runnable unlessEnded(Supplier<Runnable> task) {
            try {
                if (!closed) return task.get();
            } catch (IllegalStateException failure) {
                if (!closed) throw failure;
            }
            return () -> {
            };
        }

        private void pageEnded() {
            reading--;
            pages--;
            usedNanos = loop.nanoTime();
            if (open.remove(this)) open.addLast(this);
        }

        @Override
        public void park(Object client, boolean isPaging) {
            parked = new Parked(client, isPaging);
            openWaitingSoon();
        }

        @Override
        public boolean isOpen() {
            return !closed;
        }

        @Override
        public void close() {
            end();
            openWaitingSoon();
        }

        private void end() {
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
