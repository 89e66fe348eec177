package org.bellwether.node.scans;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.contract.Listing;
import org.bellwether.contract.NodeLimits;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.context.PartContext;
import org.bellwether.node.loop.InlineLoop;
import org.bellwether.node.requests.TimeoutCheck;
import org.bellwether.raft.Membership;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.TableChecksum;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Open listings have limits in number, time and size.
class ListingsTest {
    private static final NodeId SELF = new NodeId(new UUID(7, 1));
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long NOW_MILLIS = 1_000;
    private static final int PLACES = NodeLimits.HEAP_LISTINGS_MAX;

    private final InlineLoop loop = new InlineLoop();
    private final Deque<Runnable> background = new ArrayDeque<>();
    private final MemoryStorage tables = new MemoryStorage();
    private boolean congested;
    private final List<String> viewCalls = new ArrayList<>();
    private final Listings listings = new Listings(
            () -> new KeyView(recorded(tables.view()), Catalog.read(1, tables::get)),
            _ -> congested,
            new BackgroundThread(background::add, loop, new PartContext(SELF,
                    new Membership(new ClusterId(new UUID(1, 2)), List.of(new Member(SELF, "n1",
                            true, new Address("m", 1), new Address("m", 2)))).bootstrapEntry())),
            loop);

    private View recorded(View view) {
        return (View) Proxy.newProxyInstance(View.class.getClassLoader(),
                new Class<?>[]{View.class}, (_, method, arguments) -> {
                    viewCalls.add(method.getName());
                    return method.invoke(view, arguments);
                });
    }

    private void put(String key, int valueBytes, long expires) {
        var revision = new Revision(tables.revision().number() + 1);
        tables.commit(List.of(new Change(Bytes.utf8(key), null,
                new Versioned(Bytes.wrap(new byte[valueBytes]), revision, revision, 1, expires))),
                new CommitMetadata(tables.appliedIndex() + 1, revision, 1, new Stamp(NOW_MILLIS, 0),
                        new TableChecksum(0, 0)));
    }

    private Listing open() {
        var listing = listings.begin(Bytes.EMPTY);
        assertNotNull(listing);
        return listing;
    }

    private void pass(Duration time) {
        loop.nanos += time.toNanos();
        listings.onHeartbeat(new TimeoutCheck(loop.nanos, 0));
    }

    private void runBackground() {
        while (!background.isEmpty())
            background.remove().run();
    }

    private static final class Page {
        final List<String> keys = new ArrayList<>();
        int results;
        @Nullable
        Bytes next;
        String failure = "";

        void done(Result.Range range) {
            results++;
            range.items().forEach(item -> keys.add(item.key().toString()));
            var rest = range.rest();
            next = rest == null ? null : rest.from();
        }

        void failed(Outcome outcome) {
            results++;
            failure = ((Outcome.Overloaded) outcome).what();
        }
    }

    private static Page read(Listing listing, Bytes from) {
        var page = new Page();
        listing.read(new RangeRead(new KeyRange(from, null)), TIMEOUT, range -> range, page::done,
                page::failed);
        return page;
    }

    private Listing parked(Object client, boolean isPaging) {
        var listing = open();
        listing.park(client, isPaging);
        return listing;
    }

    @Test
    void parkedListingEndsAfterAMinute_andAStreamAfterFive() {
        var stream = open();
        var listing = parked("client", false);
        pass(Duration.ofSeconds(59));
        read(listing, Bytes.EMPTY);
        pass(Duration.ofSeconds(2));
        assertTrue(listing.isOpen(), "a page is being read");
        runBackground();
        listing.park("client", true);
        pass(Duration.ofSeconds(59));
        assertTrue(listing.isOpen());
        pass(Duration.ofSeconds(2));
        assertFalse(listing.isOpen());
        assertEquals("the listing has ended", read(listing, Bytes.EMPTY).failure);
        assertTrue(stream.isOpen());
        pass(Duration.ofMinutes(3));
        assertFalse(stream.isOpen());
    }

    /// The replaced values that a view keeps count as memory of the tables.
    @Test
    void unusedListingEndsSoonIfTheStorageIsCongested() {
        var listing = open();
        congested = true;
        pass(Duration.ofSeconds(1));
        assertTrue(listing.isOpen());
        pass(Duration.ofSeconds(2));
        assertFalse(listing.isOpen());
    }

    @Test
    void firstPagesReplaceEachOther_butNoStreamAndNoClientThatIsPaging() {
        var stream = open();
        var paging = parked("pager", true);
        var firstPages = new ArrayList<Listing>();
        for (int client = 0; client < 3 * PLACES; client++)
            firstPages.add(parked(client, false));
        assertTrue(stream.isOpen());
        assertTrue(paging.isOpen());
        assertEquals(firstPages.subList(2 * PLACES + 2, 3 * PLACES),
                firstPages.stream().filter(Listing::isOpen).toList());
    }

    @Test
    void clientWithManyFirstPagesLosesItsOwn() {
        var other = parked("other", false);
        for (int i = 0; i < 3 * PLACES; i++)
            parked("busy", false);
        assertTrue(other.isOpen());
    }

    @Test
    void cursorsThatStoppedAtLaterPagesLeaveAQuarterOfThePlaces() {
        for (int client = 0; client < PLACES; client++)
            parked(client, true);
        var firstPages = new ArrayList<Listing>();
        for (int client = 0; client < PLACES; client++)
            firstPages.add(parked(client, false));
        assertEquals(PLACES / 4, firstPages.stream().filter(Listing::isOpen).count());
    }

    @Test
    void newListingWaitsUntilAStreamHasEnded() {
        var streams = new ArrayList<Listing>();
        for (int i = 0; i < PLACES; i++)
            streams.add(open());
        assertNull(listings.begin(Bytes.EMPTY));
        var opened = new ArrayList<Object>();
        listings.open(Bytes.EMPTY, TIMEOUT, opened::add, opened::add);
        assertEquals(List.of(), opened);
        streams.getFirst().close();
        assertInstanceOf(Listing.class, opened.getFirst());
    }

    @Test
    void streamThatIsNotReadGivesItsPlaceToAListingThatWaits() {
        var streams = new ArrayList<Listing>();
        for (int i = 0; i < PLACES; i++)
            streams.add(open());
        var opened = new ArrayList<Object>();
        listings.open(Bytes.EMPTY, Duration.ofMinutes(1), opened::add, opened::add);
        pass(Duration.ofSeconds(9));
        assertEquals(List.of(), opened);
        var unread = streams.removeLast();
        streams.forEach(each -> read(each, Bytes.EMPTY));
        runBackground();
        pass(Duration.ofSeconds(2));
        assertFalse(unread.isOpen());
        assertInstanceOf(Listing.class, opened.getFirst());
        assertTrue(streams.stream().allMatch(Listing::isOpen));
    }

    @Test
    void streamsThatAreNotReadLeaveAQuarterOfThePlaces_andKeepTheOthers() {
        var streams = new ArrayList<Listing>();
        for (int i = 0; i < PLACES - 1; i++)
            streams.add(open());
        pass(Duration.ofMinutes(1));
        var firstPages = new ArrayList<Listing>();
        for (int client = 0; client < PLACES; client++)
            firstPages.add(parked(client, false));
        assertEquals(PLACES / 4, firstPages.stream().filter(Listing::isOpen).count());
        assertEquals(PLACES / 4 * 3, streams.stream().filter(Listing::isOpen).count());
    }

    @Test
    void manyPagesOfOneListingFailNoOther() {
        put("a", 1, Versioned.NEVER);
        var busy = open();
        var pages = new ArrayList<Page>();
        for (int i = 0; i < 100; i++)
            pages.add(read(busy, Bytes.EMPTY));
        var other = read(open(), Bytes.EMPTY);
        runBackground();
        assertTrue(pages.getLast().failure.contains("which is the limit"));
        assertEquals(List.of("a"), other.keys);
    }

    @Test
    void newListingsWaitWhileAllAreBeingRead() {
        put("a", 1, Versioned.NEVER);
        var pages = new ArrayList<Page>();
        var refusals = new ArrayList<Outcome>();
        for (int i = 0; i <= 200; i++) {
            listings.open(Bytes.EMPTY, i < 200 ? TIMEOUT : Duration.ZERO,
                    listing -> listing.read(new RangeRead(KeyRange.ALL), TIMEOUT, range -> range,
                            range -> {
                                pages.add(new Page());
                                pages.getLast().done(range);
                                listing.close();
                            }, refusals::add),
                    refusals::add);
        }
        pass(Duration.ofSeconds(1));
        runBackground();

        assertEquals(1, refusals.size(), "the last one has timed out");
        assertEquals(200, pages.stream().filter(page -> page.keys.equals(List.of("a"))).count());
    }

    @Test
    void expiredKeysAreLeftOut() {
        put("a", 1, NOW_MILLIS);
        put("b", 1, NOW_MILLIS + 1);
        put("c", 1, Versioned.NEVER);
        var page = read(open(), Bytes.EMPTY);
        runBackground();
        assertEquals(List.of("b", "c"), page.keys);
        assertNull(page.next);
    }

    @Test
    void pageOfLargeValuesEndsEarly() {
        for (int i = 0; i < 20; i++)
            put("k" + (10 + i), 1 << 20, Versioned.NEVER);
        var listing = open();
        var keys = new ArrayList<String>();
        int pages = 0;
        for (var from = Bytes.EMPTY; from != null; pages++) {
            var page = read(listing, from);
            runBackground();
            assertEquals(1, page.results);
            keys.addAll(page.keys);
            from = page.next;
        }
        assertEquals(20, pages);
        assertEquals(20, keys.stream().distinct().count());
        assertEquals(keys.stream().sorted().toList(), keys);
    }

    @Test
    void waitingPageFailsAtItsTimeoutAndWhenTheListingEnds() {
        put("a", 1, Versioned.NEVER);
        var late = read(open(), Bytes.EMPTY);
        pass(TIMEOUT);
        assertEquals("this node has not read the keys in time", late.failure);
        var cut = read(open(), Bytes.EMPTY);
        listings.close();
        assertEquals("the listing has ended", cut.failure);
        runBackground();
        assertEquals(1, late.results);
        assertEquals(1, cut.results);
    }

    /// The closed view would throw, and the node would warn that it cannot read its data.
    @Test
    void waitingPageOfAnEndedListingIsNotRead() {
        put("a", 1, Versioned.NEVER);
        var listing = open();
        read(listing, Bytes.EMPTY);
        listing.close();
        viewCalls.clear();
        runBackground();
        assertEquals(List.of(), viewCalls);
    }
}
