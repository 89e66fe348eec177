package org.bellwether.http.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.bellwether.api.Consistency;
import org.bellwether.contract.Listing;
import org.bellwether.http.exchange.BadRequest;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.JsonText;
import org.bellwether.http.exchange.Parameters;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.exchange.ReplyMemory;
import org.jspecify.annotations.Nullable;

/// Puts large values into the [gaps][JsonText.Gap] of a body, for the parameter `whole_values`. It
/// reads and sends each value in slices, so its memory does not depend on their size.
final class WholeValues implements Reply.Stream {
    static final String PARAMETER = "whole_values";
    private static final byte[] LOST = ",\"value_lost\":true".getBytes(UTF_8);

    private final Reply.@Nullable Stream pieces;
    private final ReplyMemory memory;
    private final ValueLookup values;
    /// The piece that is being sent, as far as [#sent].
    private byte[] text;
    private int sent;
    private final Deque<JsonText.Gap> gaps;
    /// That of the first gap, once it is found.
    private @Nullable ValueField field;
    private boolean isClosed;

    private WholeValues(Reply reply, ReplyMemory memory, ValueLookup values) {
        this.pieces = reply.stream;
        this.memory = memory;
        this.values = values;
        this.text = reply.body;
        this.gaps = new ArrayDeque<>(reply.gaps);
    }

    /// Returns the reply with its large values, and closes the lookup at its end.
    static Reply in(Reply reply, ReplyMemory memory, ValueLookup values) {
        if (reply.stream != null || !reply.gaps.isEmpty())
            return reply.withBody(new WholeValues(reply, memory, values));
        values.close();
        return reply;
    }

    /// Returns a read whose reply gets its large values, if its parameter asks for them.
    static Exchange ofRead(Exchange exchange, Parameters parameters) {
        return parameters.flag(PARAMETER) ? filling(exchange, null) : exchange;
    }

    /// Performs a write whose reply gets its large values. The write may replace the values that it
    /// returns, so a view from before it keeps them.
    ///
    /// @param write gets the rest of the timeout, and at least a quarter of it
    static void ofWrite(Exchange exchange, Duration timeout, BiConsumer<Exchange, Duration> write) {
        long beganNanos = System.nanoTime();
        exchange.writes().hold();
        exchange.store().openValues(Consistency.LINEARIZABLE, timeout, before -> {
            var left = timeout.minusNanos(System.nanoTime() - beganNanos);
            var filling = filling(exchange, before);
            try {
                write.accept(filling, Collections.max(List.of(left, timeout.dividedBy(4))));
            } catch (BadRequest bad) {
                filling.answer(ProblemResponse.badRequest(bad.detail()));
            }
            exchange.writes().release();
        }, refused -> {
            exchange.answer(ProblemResponse.of(refused));
            exchange.writes().release();
        });
    }

    /// Returns a request whose reply always gets its large values.
    static Exchange filling(Exchange exchange, @Nullable Listing before) {
        return exchange.mappingReply(reply -> in(reply, exchange.memoryCheck(),
                ValueLookup.inStore(exchange.store(), before)));
    }

    @Override
    public void next(Consumer<? super byte @Nullable []> bytes, Consumer<String> failed) {
        var gap = gaps.peekFirst();
        int end = gap == null ? text.length : gap.from();
        if (sent < end) {
            bytes.accept(takeText(end));
        } else if (gap != null) {
            memory.awaitTurn(() -> isClosed, () -> fill(gap, bytes, failed));
        } else if (pieces == null) {
            bytes.accept(null);
        } else {
            nextPiece(pieces, bytes, failed);
        }
    }

    private byte[] takeText(int end) {
        var part = Arrays.copyOfRange(text, sent, end);
        sent = end;
        return part;
    }

    private void nextPiece(Reply.Stream from, Consumer<? super byte @Nullable []> bytes,
            Consumer<String> failed) {
        text = new byte[0];
        sent = 0;
        from.next(piece -> {
            gaps.addAll(from.gaps());
            if (piece == null || gaps.isEmpty()) {
                bytes.accept(piece);
            } else {
                text = piece;
                next(bytes, failed);
            }
        }, failed);
    }

    private void fill(JsonText.Gap gap, Consumer<? super byte @Nullable []> bytes,
            Consumer<String> failed) {
        if (field == null) field = new ValueField(gap.item(), values);
        var current = field;
        current.next(slice -> {
            if (slice == null) {
                var length = takeText(gap.to());
                endGap(gap);
                bytes.accept(ByteBuffer.allocate(length.length + LOST.length).put(length).put(LOST)
                        .array());
                return;
            }
            if (current.isComplete()) endGap(gap);
            bytes.accept(slice);
        }, failed);
    }

    private void endGap(JsonText.Gap gap) {
        sent = gap.to();
        field = null;
        gaps.removeFirst();
        if (gaps.isEmpty()) values.closeNewest();
    }

    @Override
    public long heldBytes() {
        long held = text.length + (pieces == null ? 0 : pieces.heldBytes());
        for (var gap : gaps)
            held += gap.item().size();
        return held;
    }

    @Override
    public void endSoon() {
        if (pieces != null) pieces.endSoon();
    }

    @Override
    public void close() {
        if (isClosed) return;
        isClosed = true;
        values.close();
        if (pieces != null) pieces.close();
    }
}
