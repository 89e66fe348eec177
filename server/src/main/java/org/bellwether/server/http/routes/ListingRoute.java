package org.bellwether.server.http.routes;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.bellwether.api.AsciiNumbers;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.Limits;
import org.bellwether.api.Listing;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Versioned;
import org.bellwether.server.http.exchange.BadRequest;
import org.bellwether.server.http.exchange.Exchange;
import org.bellwether.server.http.exchange.Options;
import org.bellwether.server.http.exchange.Parameters;
import org.bellwether.server.http.exchange.ProblemResponse;
import org.bellwether.server.http.exchange.Reply;
import org.jspecify.annotations.Nullable;

/// Lists keys in pages. All pages show the moment of the first request, because they are read from the same
/// [Listing]. The cursor names the node that holds it, and other nodes pass the request on to that node.
public final class ListingRoute {
    private static final int KEYS_DEFAULT = 1_000;

    private final KeyValueStore store;
    private final PageForwarder forwarder;
    private final Map<Long, Open> listings = new HashMap<>();
    /// Starts at random, so that a cursor from before a restart names no listing.
    private long lastNumber = ThreadLocalRandom.current().nextLong();

    /// A listing that further pages can be read from.
    private record Open(Listing listing, Bytes prefix) {}

    public ListingRoute(KeyValueStore store, PageForwarder forwarder) {
        this.store = store;
        this.forwarder = forwarder;
    }

    void list(Exchange exchange) {
        var parameters = new Parameters(exchange);
        var prefix = parameters.bytes("prefix");
        int limit = limit(parameters.optional("limit"));
        boolean keysOnly = keysOnly(parameters.optional("keys_only"));
        var cursorText = parameters.optional("cursor");
        var options = parameters.remainingListOptions(exchange, store.limits());
        var noRoom = exchange.memoryCheck().refusalOf(Limits.LISTING_PAGE_BYTES_MAX);
        if (noRoom != null) {
            exchange.answer(noRoom);
        } else if (cursorText == null) {
            start(exchange, new ListingPage.Request(prefix == null ? Bytes.EMPTY : prefix, limit,
                    keysOnly), options);
        } else {
            var cursor = ListingCursor.parse(cursorText);
            if (prefix != null && !prefix.equals(cursor.prefix()))
                throw BadRequest.of("the cursor belongs to a listing with the prefix '"
                        + cursor.prefix() + "', not '" + prefix + "'");
            resume(exchange, new ListingPage.Request(cursor.prefix(), limit, keysOnly), cursor,
                    options.timeout());
        }
    }

    private static int limit(@Nullable String text) {
        if (text == null) return KEYS_DEFAULT;
        try {
            int limit = AsciiNumbers.parseInt(text);
            if (limit >= 1 && limit <= Limits.LISTING_KEYS_MAX) return limit;
        } catch (NumberFormatException notANumber) {
            // Continues to the error below.
        }
        throw BadRequest.of("limit is a number from 1 to " + Limits.LISTING_KEYS_MAX + ", got '"
                + Bytes.utf8(text) + "'");
    }

    private static boolean keysOnly(@Nullable String text) {
        return switch (text) {
            case null -> false;
            case "false" -> false;
            case "true" -> true;
            default -> throw BadRequest.of("keys_only is true or false, got '" + Bytes.utf8(text)
                    + "'");
        };
    }

    private void start(Exchange exchange, ListingPage.Request request, Options options) {
        if (!request.prefix().isEmpty()) {
            var refusal = store.limits().check(new Read.Get(request.prefix()));
            if (refusal != null) {
                exchange.answer(ProblemResponse.of(new Outcome.Refused(refusal)));
                return;
            }
        }
        long deadlineNanos = System.nanoTime() + options.timeout().toNanos();
        exchange.store().list(request.prefix(), options.consistency(), options.timeout(),
                listing -> {
                    listings.values().removeIf(each -> !each.listing.isOpen());
                    listings.put(++lastNumber, new Open(listing, request.prefix()));
                    var first = new ListingCursor(store.node().self().id(), lastNumber,
                            request.prefix(),
                            request.prefix());
                    listing.read(first.from(), Duration.ofNanos(deadlineNanos - System.nanoTime()),
                            new PageReader(exchange, new ListingPage(request, listing.revision()),
                                    listing, first, options.consistency()));
                }, outcome -> exchange.answer(ProblemResponse.of(outcome)));
    }

    private void resume(Exchange exchange, ListingPage.Request request, ListingCursor cursor,
            Duration timeout) {
        var refusal = exchange.store().access().checkListing(cursor.prefix());
        if (refusal != null) {
            exchange.answer(ProblemResponse.of(new Outcome.Refused(refusal)));
            return;
        }
        if (!cursor.node().equals(store.node().self().id())) {
            forward(exchange, request, cursor, timeout);
            return;
        }
        var open = listings.get(cursor.listing());
        // A client could make a cursor by itself, for the listing of another user.
        if (open == null || !open.listing.isOpen() || !open.prefix.equals(cursor.prefix())) {
            exchange.answer(gone("the listing of this cursor has ended"));
        } else {
            var listing = open.listing;
            listing.read(cursor.from(), timeout,
                    new PageReader(exchange, new ListingPage(request, listing.revision()),
                            listing, cursor, null));
        }
    }

    private void forward(Exchange exchange, ListingPage.Request request, ListingCursor cursor,
            Duration timeout) {
        for (var peer : store.cluster().members()) {
            if (!peer.member().id().equals(cursor.node())) continue;
            forwarder.forward(exchange, peer.member(), "limit=" + request.limit() + "&keys_only="
                    + request.keysOnly() + "&cursor=" + cursor, timeout);
            return;
        }
        exchange.answer(gone("the node that held the listing has left the cluster"));
    }

    static Reply gone(String why) {
        return ProblemResponse.of(HttpResponseStatus.GONE, "cursor_gone",
                why + "; a request without cursor starts a new one");
    }

    /// @param consistency of the first page; null for later pages, of which the client has a cursor
    private record PageReader(Exchange exchange, ListingPage page, Listing listing,
            ListingCursor cursor,
            @Nullable Consistency consistency) implements Listing.Reader {
        @Override
        public boolean accept(Bytes key, Versioned value) {
            return page.add(key, value);
        }

        @Override
        public boolean acceptLong(Bytes key, Result.Described value) {
            return page.addLong(key, value);
        }

        @Override
        public void done(@Nullable Bytes unread) {
            var next = page.next() == null ? unread : page.next();
            // A later page can be requested again, if its response was lost.
            boolean hasCursor = next != null && !exchange.method().equals(HttpMethod.HEAD);
            if (consistency != null && !hasCursor) listing.close();
            var reply = new Reply(HttpResponseStatus.OK, Reply.JSON,
                    page.finish(next == null ? null : cursor.at(next))).ofStoredData();
            exchange.answer(consistency == null ? reply : reply.withConsistency(consistency));
        }

        @Override
        public void failed(String why) {
            boolean isGone = consistency == null && !listing.isOpen();
            if (consistency != null) listing.close();
            exchange.answer(isGone ? gone(why) : ProblemResponse.notReady(why));
        }
    }
}
