package org.bellwether.resp.connection;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.protocol.MissingCommands;
import org.bellwether.resp.protocol.ParseResult;
import org.bellwether.resp.protocol.ReceivedBytes;
import org.bellwether.resp.protocol.RequestLimits;
import org.bellwether.resp.protocol.RequestParser;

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
    private final RespConnection connection;
    private final RequestParser parser;
    /// Received bytes that are not parsed yet. They stay here only behind a password that is being checked, or
    /// while [GetBatches] has the first of them.
    private final Deque<ReceivedBytes> unparsed = new ArrayDeque<>(1);
    private boolean isBatched;
    private int largeBytesInTurn;

    RequestReader(RespPortState server, RespConnection connection) {
        this.server = server;
        this.connection = connection;
        this.parser = new RequestParser(RequestLimits.beforeAuth());
    }

    void setLimits(RequestLimits limits) {
        parser.setLimits(limits);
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

    boolean isReceivingLargeRequest() {
        return parser.bytesToReserve() > 0;
    }

    /// Whether a large value, a large request or a large transaction must wait for memory, which
    /// this asks for.
    ///
    /// @param isNext whether all earlier requests are answered. They may need such memory themselves
    boolean awaitsMemory(boolean isNext) {
        var multi = connection.session().multi();
        if (multi.mayGrowLarge() && (isReceivingLargeRequest() || multi.isLarge()))
            return !isNext || !connection.memory().reserveTransaction();
        return isReceivingLargeRequest()
                && !connection.memory().reserveArriving(parser.bytesToReserve(), isNext);
    }

    /// Whether received bytes wait until a password is checked, or for [GetBatches].
    boolean hasUnparsed() {
        return !unparsed.isEmpty();
    }

    /// Passes each request to the connection, until that is ending or checks a password.
    ///
    /// @param received released by this object
    void read(ReceivedBytes received) {
        var large = server.largeRequests();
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
        while (!connection.isEnding() && bytes.isReadable()) {
            if (connection.checksPassword()) return false;
            var incoming = server.incoming(bytes);
            while (!connection.isEnding() && incoming.hasRemaining()
                    && !connection.checksPassword())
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
                || parser.isUnderway() || !connection.session().auth().isAuthenticated())
            return parser.next(incoming);
        incoming.position(incoming.position() + whole.end() - whole.start());
        return new ParseResult.Request(whole.arguments());
    }

    private void read(ReceivedBytes received, ByteBuffer bytes) {
        var together = new ArrayList<RespRequest>();
        ParseResult parsed;
        boolean continues;
        do {
            parsed = next(received, bytes);
            continues = parsed instanceof ParseResult.Request(var arguments)
                    ? add(arguments, together)
                    : parsed instanceof ParseResult.TooLarge request && refuse(request, together);
        } while (continues && bytes.hasRemaining());
        if (!together.isEmpty()) connection.memory().onArrived(together.getFirst());
        prefetch(together);
        for (int i = 0; i < together.size() && !connection.isEnding(); i++)
            connection.onRequest(together.get(i));
        if (!connection.isEnding()) connection.onParsed(parsed);
    }

    /// @return whether the next request may join this group
    private boolean add(Arguments arguments, List<RespRequest> together) {
        var table = server.commands();
        var command = table.find(arguments);
        var refusal = table.refusal(command, arguments);
        if (refusal != null && command == null)
            refusal = MissingCommands.withAdvice(refusal, arguments);
        var request = refusal == null && command != null
                ? new RespRequest(connection, command, arguments)
                : new RespRequest(connection, command, arguments, String.valueOf(refusal));
        together.add(request);
        return together.size() < TOGETHER_MAX && switch (request.action()) {
            case Action.Reads _, Action.Writes _, Action.RunsScript _ -> true;
            case Action.Exclusive _, Action.Immediate _ -> false;
        };
    }

    private boolean refuse(ParseResult.TooLarge request, List<RespRequest> together) {
        var table = server.commands();
        var command = table.find(request.names());
        together.add(command == null
                ? new RespRequest(connection, null, request.names(),
                        table.unknownCommand(request.names()))
                : RespRequest.tooLarge(connection, command, request.names(),
                        OversizedRequests.excess(command, request, server)));
        return together.size() < TOGETHER_MAX;
    }

    /// Tells the store which keys follow. Linearizable reads are excluded: they first wait for a majority.
    private void prefetch(List<RespRequest> together) {
        if (together.size() < 2
                || connection.session().reads().next() instanceof Consistency.Linearizable)
            return;
        var expected = new ArrayList<Bytes>(together.size());
        for (var request : together) {
            var key = request.action() instanceof Action.Reads ? request.firstKey() : null;
            if (key != null) expected.add(Bytes.wrap(key));
        }
        if (expected.size() > 1) server.store().expect(expected);
    }
}
