package org.bellwether.resp.connection;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.OutcomeErrors;
import org.bellwether.resp.protocol.MissingCommands;
import org.bellwether.resp.protocol.ParseResult;
import org.bellwether.resp.protocol.ReceivedBytes;
import org.bellwether.resp.protocol.RequestLimits;
import org.bellwether.resp.protocol.RequestParser;
import org.bellwether.resp.session.Action;
import org.bellwether.resp.session.ParsedRequest;
import org.bellwether.resp.session.RespPortState;

/// Parses the requests of one connection, a few at a time, so that the store can look up all their keys together before
/// the first request starts.
///
/// Only reads and writes of keys are delivered together. Any other command can change the limits, the consistency, or
/// the end of the connection. It is therefore the last of its group, and the bytes behind it are parsed after it has
/// started or was queued.
///
/// Before a client has logged in, a request is parsed when the one before it is answered: after the right password, larger
/// requests are possible.
final class RequestReader {
    static final int TOGETHER_MAX = 32;
    /// Of a large request, whose arguments take some milliseconds to parse.
    private static final int TURN_BYTES_MAX = 512 * 1024;

    private final RespPortState server;
    private final ConnectionParts parts;
    private final PortParsing parsing;
    private final PendingRequests pending;
    private final Consumer<ReceivedRequest> onRequest;
    private final Consumer<ParseResult> onRest;
    private final RequestParser parser = new RequestParser(RequestLimits.beforeAuth());
    /// Received bytes that are not parsed yet. They stay here only behind a password that is being checked, or
    /// while [GetBatches] has the first of them.
    private final Deque<ReceivedBytes> unparsed = new ArrayDeque<>(1);
    private boolean isBatched;
    private int largeBytesInTurn;

    /// @param onRequest takes each request, until the connection is ending
    /// @param onRest    takes what follows the last request of a group
    RequestReader(ConnectionParts parts, PortParsing parsing, PendingRequests pending,
            Consumer<ReceivedRequest> onRequest, Consumer<ParseResult> onRest) {
        this.server = parts.server();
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
    boolean checksPassword() {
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

    /// Continues with the received bytes, if the password is checked.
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
            if (checksPassword()) return false;
            var incoming = parsing.incoming(bytes);
            while (!parts.life().isEnding() && incoming.hasRemaining()
                    && !checksPassword())
                read(received, incoming);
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

    private void read(ReceivedBytes received, ByteBuffer bytes) {
        var together = new ArrayList<ReceivedRequest>();
        ParseResult parsed;
        boolean continues;
        do {
            parsed = next(received, bytes);
            continues = parsed instanceof ParseResult.Request(var arguments)
                    ? add(arguments, together)
                    : parsed instanceof ParseResult.TooLarge request && refuse(request, together);
        } while (continues && bytes.hasRemaining());
        if (!together.isEmpty()) parts.memory().onArrived(together.getFirst());
        prefetch(together);
        for (int i = 0; i < together.size() && !parts.life().isEnding(); i++)
            onRequest.accept(together.get(i));
        if (!parts.life().isEnding()) onRest.accept(parsed);
    }

    /// @return whether the next request may join this group
    private boolean add(Arguments arguments, List<ReceivedRequest> together) {
        var table = server.commands();
        var command = table.find(arguments);
        var refusal = table.refusal(command, arguments);
        if (refusal != null && command == null)
            refusal = MissingCommands.withAdvice(refusal, arguments);
        var request = refusal == null && command != null
                ? new ReceivedRequest(parts.session(), command, arguments)
                : new ReceivedRequest(parts.session(),
                        new ParsedRequest.Rejection(command, String.valueOf(refusal), null),
                        arguments);
        together.add(request);
        return together.size() < TOGETHER_MAX && switch (request.action()) {
            case Action.Reads _, Action.Writes _, Action.RunsScript _ -> true;
            case Action.Exclusive _, Action.Immediate _ -> false;
        };
    }

    private boolean refuse(ParseResult.TooLarge request, List<ReceivedRequest> together) {
        var table = server.commands();
        var command = table.find(request.names());
        var excess = command == null ? null : OversizedRequests.excess(command, request, server);
        var error = excess == null
                ? table.unknownCommand(request.names())
                : OutcomeErrors.of(new Outcome.Refused(excess));
        together.add(new ReceivedRequest(parts.session(),
                new ParsedRequest.Rejection(command, error, excess), request.names()));
        return together.size() < TOGETHER_MAX;
    }

    /// Tells the store which keys follow. Linearizable reads are excluded: they first wait for a majority.
    private void prefetch(List<ReceivedRequest> together) {
        if (together.size() < 2
                || parts.session().reads().next() instanceof Consistency.Linearizable)
            return;
        var expected = new ArrayList<Bytes>(together.size());
        for (var request : together) {
            var key = request.action() instanceof Action.Reads ? request.firstKey() : null;
            if (key != null) expected.add(Bytes.wrap(key));
        }
        if (expected.size() > 1) server.store().expect(expected);
    }
}
