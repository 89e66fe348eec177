package org.bellwether.resp.connection;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.bellwether.resp.protocol.ParseResult;
import org.bellwether.resp.protocol.ReceivedBytes;
import org.bellwether.resp.protocol.RequestLimits;
import org.bellwether.resp.protocol.RequestParser;

/// Parses the bytes of one connection, and passes the requests on, a [RequestGroup] at a time. The
/// bytes behind a group are parsed only when its requests have started or are queued.
///
/// Received bytes wait here in two cases:
///
/// - A client that has not logged in waits for a reply. After the right password, its next request
///   may be larger.
/// - [GetBatches] is answering the requests in the first of them.
final class RequestReader {
    /// How much of a large request is parsed in one turn of the loop: some milliseconds of work.
    private static final int TURN_BYTES_MAX = 512 * 1024;

    private final ConnectionParts parts;
    private final PortParsing parsing;
    private final PendingRequests pending;
    private final Consumer<ReceivedRequest> onRequest;
    private final Consumer<ParseResult> onRest;
    private final RequestParser parser = new RequestParser(RequestLimits.beforeAuth());
    private final Deque<ReceivedBytes> unparsed = new ArrayDeque<>(1);
    /// Whether [GetBatches] has the first of [#unparsed].
    private boolean isBatched;
    private int largeBytesInTurn;

    /// @param onRequest takes each request, until the connection is ending
    /// @param onRest    takes what follows the last request of a group
    RequestReader(ConnectionParts parts, PortParsing parsing, PendingRequests pending,
            Consumer<ReceivedRequest> onRequest, Consumer<ParseResult> onRest) {
        this.parts = parts;
        this.parsing = parsing;
        this.pending = pending;
        this.onRequest = onRequest;
        this.onRest = onRest;
    }

    void setLimits(boolean isAuthenticated) {
        parser.setLimits(parsing.requestLimits(isAuthenticated));
    }

    /// Whether a client that has not logged in waits for a reply, which can be that to its
    /// password.
    boolean awaitsLogin() {
        return !parts.session().auth().isAuthenticated() && !pending.isEmpty();
    }

    /// Whether bytes have arrived behind the last pending request.
    boolean hasMore() {
        return isUnderway() || hasUnparsed();
    }

    /// Whether a request has arrived in part.
    boolean isUnderway() {
        return parser.isUnderway();
    }

    /// Memory of a request that has arrived in part, and of the bytes behind a password, in bytes.
    int heldBytes() {
        int bytes = parser.heldBytes();
        for (var each : unparsed)
            bytes += each.bytes().capacity();
        return bytes;
    }

    /// Returns the memory that a large request needs, which has arrived in part; otherwise 0.
    long bytesToReserve() {
        return parser.bytesToReserve();
    }

    boolean isReceivingLargeRequest() {
        return parser.bytesToReserve() > 0;
    }

    /// Whether received bytes wait until a password is checked, or for [GetBatches].
    boolean hasUnparsed() {
        return !unparsed.isEmpty();
    }

    /// Passes each request to the connection, until that is ending or checks a password.
    ///
    /// @param received released by this object
    void read(ReceivedBytes received) {
        var large = parsing.largeRequests();
        if (large != null) parser.setLargeRequests(large);
        if (isReceivingLargeRequest()) largeBytesInTurn += received.bytes().readableBytes();
        unparsed.addLast(received);
        readOn();
    }

    boolean hasUsedUpTurn() {
        return largeBytesInTurn >= TURN_BYTES_MAX;
    }

    void endTurn() {
        largeBytesInTurn = 0;
    }

    /// Parses the bytes that wait, as far as their reason to wait has ended.
    void readOn() {
        while (!isBatched && !unparsed.isEmpty() && parse(unparsed.getFirst()))
            unparsed.removeFirst().bytes().release();
    }

    /// Keeps bytes whose requests [GetBatches] has, and all later ones, until [#endBatch].
    void beginBatch(ReceivedBytes received) {
        unparsed.addLast(received);
        isBatched = true;
    }

    boolean isBatched() {
        return isBatched;
    }

    boolean isBatched(ReceivedBytes received) {
        return isBatched && received.equals(unparsed.peekFirst());
    }

    /// @param isAnswered false if the requests must be read as usual
    void endBatch(boolean isAnswered) {
        isBatched = false;
        if (isAnswered) unparsed.removeFirst().bytes().release();
    }

    /// Drops the bytes that wait, because the connection has closed. Its running requests keep it in
    /// memory for longer.
    void close() {
        unparsed.forEach(each -> each.bytes().release());
        isBatched = false;
        unparsed.clear();
        parser.close();
    }

    /// @return whether nothing is left to parse
    private boolean parse(ReceivedBytes received) {
        var bytes = received.bytes();
        while (!parts.life().isEnding() && bytes.isReadable()) {
            if (awaitsLogin()) return false;
            var incoming = parsing.incoming(bytes);
            while (!parts.life().isEnding() && incoming.hasRemaining()
                    && !awaitsLogin())
                readGroup(received, incoming);
            bytes.readerIndex(bytes.readerIndex() - incoming.remaining());
        }
        return true;
    }

    /// Takes the next request from those that the socket's loop has parsed, or else parses it.
    ///
    /// @param incoming ends at the reader index of the received bytes
    private ParseResult next(ReceivedBytes received, ByteBuffer incoming) {
        var whole = received.requestAt(received.bytes().readerIndex() - incoming.remaining());
        if (whole == null || whole.end() - whole.start() > incoming.remaining()
                || parser.isUnderway() || !parts.session().auth().isAuthenticated())
            return parser.next(incoming);
        incoming.position(incoming.position() + whole.end() - whole.start());
        return new ParseResult.Request(whole.arguments());
    }

    private void readGroup(ReceivedBytes received, ByteBuffer bytes) {
        var group = new RequestGroup(parts.session());
        ParseResult parsed;
        do {
            parsed = next(received, bytes);
            group.add(parsed);
        } while (group.hasRoom() && bytes.hasRemaining());
        var requests = group.requests();
        if (!requests.isEmpty()) parts.memory().onArrived(requests.getFirst());
        group.prefetch();
        for (int i = 0; i < requests.size() && !parts.life().isEnding(); i++)
            onRequest.accept(requests.get(i));
        if (!parts.life().isEnding()) onRest.accept(parsed);
    }
}
