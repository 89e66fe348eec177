package org.bellwether.http.routes;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Outcome;
import org.bellwether.api.OutcomeException;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Result;
import org.bellwether.contract.Listing;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.http.exchange.JsonText;
import org.bellwether.http.exchange.Reply;
import org.jspecify.annotations.Nullable;

/// A whole listing as NDJSON. The next page is read when the client has taken the one before. A last
/// line has the revision and the number of the other lines. If a page cannot be read, the last line
/// is an error with a cursor, and the connection breaks.
final class ListingStream implements Reply.Stream {
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(60);

    private final Exchange exchange;
    private final Listing listing;
    private final ListingRequest request;
    private final RangeRead read;
    private final long linesMax;
    private long lines;
    /// Null after the last page.
    private @Nullable KeyRange rest;
    private @Nullable JsonText first;
    private List<JsonText.Gap> gaps = List.of();
    private @Nullable String failure;
    private boolean isClosed;

    private record Lines(JsonText text, long count, @Nullable KeyRange rest) {}

    ListingStream(Exchange exchange, Listing listing, ListingRequest request) {
        this.exchange = exchange;
        this.listing = listing;
        this.request = request;
        this.read = request.read();
        this.linesMax = request.hasLimit() ? read.limit() : Long.MAX_VALUE;
    }

    /// Reads the first page before it answers, so that a refusal still gets its status. That page
    /// waits behind those of other streams, so the default timeout of a request is too short for it.
    void open(Duration timeout, Consumer<Outcome> failed) {
        if (request.hasAllTypes()) listing.includeCollections();
        boolean isChosen = exchange.target().hasParameter("timeout");
        readPage(read.range(), isChosen ? timeout : PAGE_TIMEOUT, text -> {
            first = text;
            var reply = new Reply(HttpResponseStatus.OK, Reply.NDJSON, this).ofStoredData();
            exchange.answer(request.complete(reply, exchange, listing, () -> {
            }));
        }, failed);
    }

    private void readPage(KeyRange range, Duration timeout, Consumer<JsonText> done,
            Consumer<Outcome> failed) {
        long before = lines;
        var next = new RangeRead(range, read.at(), (int) Math.min(read.limit(), linesMax - lines),
                read.shows(), read.isReverse(), read.grouping());
        listing.<Lines>read(next, timeout, page -> render(page, before), page -> {
            lines += page.count;
            rest = page.rest;
            done.accept(page.text);
        }, failed);
    }

    private Lines render(Result.Range page, long linesBefore) {
        var text = new JsonText.Builder();
        for (var item : page.items())
            text.add(JsonObject.of(item, read.shows() == RangeRead.Shows.VALUES)).add("\n");
        for (var group : page.groups())
            text.add(ListingPage.groupOf(group)).add("\n");
        long count = linesBefore + page.count();
        var left = count == linesMax ? null : page.rest();
        if (left == null) {
            text.add(new JsonObject().with("revision", request.revisionIn(listing).number())
                    .with("count", count)).add("\n");
        }
        return new Lines(text.build(), page.count(), left);
    }

    @Override
    public void next(Consumer<? super byte @Nullable []> bytes, Consumer<String> failed) {
        var text = first;
        var range = rest;
        first = null;
        if (text != null) {
            send(text, bytes);
        } else if (range == null) {
            bytes.accept(null);
        } else if (failure != null) {
            failed.accept(failure);
        } else if (exchange.store().refusalOf(read) != null) {
            failed.accept("the user has lost the permission");
        } else {
            exchange.memoryCheck().awaitTurn(() -> isClosed, () -> readPage(range, PAGE_TIMEOUT,
                    page -> send(page, bytes), outcome -> bytes.accept(lastLine(outcome, range))));
        }
    }

    private void send(JsonText text, Consumer<? super byte[]> bytes) {
        gaps = text.gaps();
        bytes.accept(text.bytes());
        gaps = List.of();
    }

    private byte[] lastLine(Outcome outcome, KeyRange unread) {
        failure = String.valueOf(new OutcomeException(outcome).getMessage());
        var error = ListingRoute.gone("the stream has lost its snapshot (" + failure + ")",
                new ListingCursor(null, request.prefix(), read.of(unread))).body;
        return ByteBuffer.allocate(error.length + 1).put(error).put((byte) '\n').array();
    }

    @Override
    public List<JsonText.Gap> gaps() {
        return gaps;
    }

    @Override
    public long heldBytes() {
        return first == null
                ? 0
                : first.bytes().length
                        + first.gaps().stream().mapToLong(gap -> gap.item().size()).sum();
    }

    @Override
    public void close() {
        isClosed = true;
        listing.close();
    }
}
