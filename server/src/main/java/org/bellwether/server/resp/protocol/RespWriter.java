package org.bellwether.server.resp.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// Writes the replies of one connection in RESP2, or in RESP3 after `HELLO 3`. RESP2 has fewer types; as in Redis, a map is
/// then written as a flat array, for example.
///
/// All replies of one turn of the event loop go into one buffer, which [#take] returns. Strings are Latin-1: each char is
/// one byte, so an error can quote any argument.
public final class RespWriter {
    private static final int INITIAL_BYTES = 256;
    private static final int COPIED_BYTES_MAX = 1024 * 1024;
    private static final int KEPT_BYTES_MAX = 64 * 1024;

    private final ByteBufAllocator allocator;
    private @Nullable ByteBuf buffer;
    private boolean isOnHeap;
    private boolean resp3;
    private long errorCount;

    public RespWriter(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /// Returns a writer whose replies are taken with [#takeBytes]. It needs no release.
    public static RespWriter onHeap() {
        var writer = new RespWriter(UnpooledByteBufAllocator.DEFAULT);
        writer.buffer = Unpooled.buffer(INITIAL_BYTES);
        writer.isOnHeap = true;
        return writer;
    }

    /// Returns a copy of the bytes written since the last call. For a writer [on the heap][#onHeap].
    public byte[] takeBytes() {
        var out = out();
        var bytes = new byte[out.readableBytes()];
        out.readBytes(bytes).clear();
        if (out.capacity() > KEPT_BYTES_MAX) out.capacity(INITIAL_BYTES);
        return bytes;
    }

    /// Applies to all following replies.
    public void setResp3(boolean resp3) {
        this.resp3 = resp3;
    }

    public boolean isResp3() {
        return resp3;
    }

    /// Returns the number of errors written so far.
    public long errorCount() {
        return errorCount;
    }

    /// Returns the bytes written since the last call; null if there are none. The caller must release the buffer.
    @Nullable
    public ByteBuf take() {
        var written = buffer;
        buffer = null;
        return written;
    }

    /// Removes the last bytes, so that [#pendingBytes] is `bytes` again.
    public void truncate(int bytes) {
        if (buffer != null) buffer.writerIndex(buffer.readerIndex() + bytes);
    }

    public int pendingBytes() {
        return buffer == null ? 0 : buffer.readableBytes();
    }

    public void ok() {
        simpleString("OK");
    }

    /// @param text line ends are replaced by spaces
    public void simpleString(String text) {
        var out = out();
        out.writeByte('+');
        line(out, text);
    }

    /// @param text begins with an error code, as in `ERR syntax error`; line ends are replaced by spaces
    public void error(String text) {
        var out = out();
        out.writeByte('-');
        line(out, text);
        errorCount++;
    }

    public void integer(long value) {
        header(':', value);
    }

    public void bulkString(byte[] bytes) {
        header('$', bytes.length);
        append(bytes);
        lineEnd(out());
    }

    public void bulkString(Bytes bytes) {
        bulkString(bytes.array());
    }

    public void bulkString(String text) {
        var out = header('$', text.length());
        text(out, text);
        lineEnd(out);
    }

    /// Writes a number where clients expect a string.
    public void bulkString(long value) {
        var out = header('$', Decimal.length(value));
        Decimal.write(out, value);
        lineEnd(out);
    }

    /// Writes the reply for a missing value.
    public void nullBulkString() {
        text(out(), resp3 ? "_\r\n" : "$-1\r\n");
    }

    /// Writes the reply for a missing array, for example of an `EXEC` after a watched key has changed.
    public void nullArray() {
        text(out(), resp3 ? "_\r\n" : "*-1\r\n");
    }

    /// Begins an array. The caller then writes `count` elements.
    public void array(int count) {
        header('*', count);
    }

    /// Begins a map. The caller then writes each key and its value.
    public void map(int pairs) {
        if (resp3) {
            header('%', pairs);
        } else {
            header('*', 2L * pairs);
        }
    }

    public void set(int count) {
        header(resp3 ? '~' : '*', count);
    }

    /// Begins a message that replies to no request. The caller then writes `count` elements.
    public void push(int count) {
        header(resp3 ? '>' : '*', count);
    }

    /// Writes text for human readers.
    public void verbatim(String text) {
        if (!resp3) {
            bulkString(text);
            return;
        }
        var out = header('=', text.length() + 4);
        text(out, "txt:");
        text(out, text);
        lineEnd(out);
    }

    /// @param format three characters, such as `txt`
    public void verbatim(String format, byte[] text) {
        if (!resp3) {
            bulkString(text);
            return;
        }
        var out = header('=', text.length + 4L);
        text(out, format + ":");
        lineEnd(out.writeBytes(text));
    }

    public void bool(boolean value) {
        if (resp3) {
            text(out(), value ? "#t\r\n" : "#f\r\n");
        } else {
            integer(value ? 1 : 0);
        }
    }

    /// Writes a number with a fraction.
    public void fraction(String digits) {
        number(',', digits);
    }

    /// Writes an integer of any length.
    public void bigNumber(String digits) {
        number('(', digits.replace('\r', ' ').replace('\n', ' '));
    }

    private void number(char type, String digits) {
        if (resp3) {
            line(out().writeByte(type), digits);
        } else {
            bulkString(digits);
        }
    }

    /// Writes a complete reply that another writer has made for the same protocol.
    public void encoded(byte[] reply) {
        append(reply);
        if (reply[0] == '-') errorCount++;
    }

    /// Does not copy a long array. The buffer is then a composite one, which the connection sends in slices.
    private void append(byte[] bytes) {
        if (bytes.length <= COPIED_BYTES_MAX || isOnHeap) {
            out().writeBytes(bytes);
            return;
        }
        buffer = Unpooled.compositeBuffer(Integer.MAX_VALUE)
                .addFlattenedComponents(true, out())
                .addComponent(true, Unpooled.wrappedBuffer(bytes))
                .addComponent(false, Unpooled.wrappedBuffer(new byte[INITIAL_BYTES]));
    }

    private ByteBuf header(char type, long number) {
        var out = out();
        out.writeByte(type);
        Decimal.write(out, number);
        lineEnd(out);
        return out;
    }

    private ByteBuf out() {
        var out = buffer;
        if (out == null) {
            out = allocator.ioBuffer(INITIAL_BYTES);
            buffer = out;
        }
        return out;
    }

    private static void line(ByteBuf out, String text) {
        int start = out.writerIndex();
        text(out, text);
        // Otherwise a client could forge replies with line ends in a quoted argument.
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\r' || c == '\n') out.setByte(start + i, ' ');
        }
        lineEnd(out);
    }

    private static void text(ByteBuf out, String text) {
        int length = text.length();
        out.ensureWritable(length);
        int start = out.writerIndex();
        for (int i = 0; i < length; i++)
            out.setByte(start + i, text.charAt(i));
        out.writerIndex(start + length);
    }

    private static void lineEnd(ByteBuf out) {
        out.writeShort('\r' << 8 | '\n');
    }
}
