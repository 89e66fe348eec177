package org.bellwether.resp.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.function.Consumer;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.jspecify.annotations.Nullable;

/// Writes the replies of one connection in RESP2, or in RESP3 after `HELLO 3`. All replies of one
/// turn of the event loop go into one buffer, which [#take] returns.
public final class RespWriter extends ReplyWriter {
    private static final int INITIAL_BYTES = 256;
    private static final int DIRECT_BYTES_MAX = 256 * 1024;
    private static final int COPIED_BYTES_MAX = 16 * 1024;
    /// A type, a number and a line end.
    private static final int LINE_BYTES_MAX = 32;
    private static final int CODE_BYTES_MAX = 64;
    private static final int KEPT_BYTES_MAX = 64 * 1024;

    private final ByteBufAllocator allocator;
    private @Nullable ByteBuf buffer;
    private boolean isOnHeap;
    private boolean resp3;
    private long errorCount;
    private @Nullable Consumer<String> errorListener;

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

    @Override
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
        if (written == null || written.isReadable()) return written;
        written.release();
        return null;
    }

    /// Removes and returns the last bytes, so that [#pendingBytes] is `bytes` again.
    public byte[] takeAfter(int bytes) {
        var taken = new byte[pendingBytes() - bytes];
        if (buffer != null) buffer.getBytes(buffer.readerIndex() + bytes, taken);
        truncate(bytes);
        return taken;
    }

    /// Removes the last bytes, so that [#pendingBytes] is `bytes` again.
    public void truncate(int bytes) {
        if (buffer != null) buffer.writerIndex(buffer.readerIndex() + bytes);
        // Later replies must not overwrite an array that belongs to the store.
        if (buffer instanceof CompositeByteBuf parts) parts.capacity(parts.writerIndex());
    }

    @Override
    public int pendingBytes() {
        return buffer == null ? 0 : buffer.readableBytes();
    }

    @Override
    protected void line(char type, String text) {
        if (type == '-') onError(text);
        int length = text.length();
        var out = roomFor(length).writeByte(type).ensureWritable(length);
        int start = out.writerIndex();
        for (int i = 0; i < length; i++)
            out.setByte(start + i, text.charAt(i));
        lineEnd(out.writerIndex(start + length));
    }

    @Override
    protected void line(char type, long number) {
        var out = roomFor(0).writeByte(type);
        Decimal.write(out, number);
        lineEnd(out);
    }

    @Override
    protected void blob(char type, byte[] bytes) {
        line(type, bytes.length);
        append(bytes);
        lineEnd(out());
    }

    @Override
    public void encoded(byte[] reply) {
        append(reply);
        if (reply[0] == '-')
            onError(new String(reply, 1, Math.min(reply.length - 3, CODE_BYTES_MAX), ISO_8859_1));
    }

    private void onError(String text) {
        errorCount++;
        if (errorListener != null) errorListener.accept(text);
    }

    /// @param listener gets the beginning of each error that is written
    public void onErrors(Consumer<String> listener) {
        errorListener = listener;
    }

    /// Writes bytes whose errors are counted already.
    public void append(byte[] bytes) {
        if (bytes.length > COPIED_BYTES_MAX && isLarge(bytes.length)) {
            extend(INITIAL_BYTES, bytes);
        } else {
            roomFor(bytes.length).writeBytes(bytes);
        }
    }

    /// Only short replies are outside of the heap, where the node has little room. Large ones
    /// become a composite buffer of arrays, which the connection sends in slices.
    private boolean isLarge(int moreBytes) {
        return !isOnHeap && pendingBytes() + moreBytes > DIRECT_BYTES_MAX;
    }

    /// A composite buffer would grow by megabytes if it were full.
    private ByteBuf roomFor(int bytes) {
        int needed = bytes + LINE_BYTES_MAX;
        if (out().writableBytes() < needed && isLarge(needed)) extend(needed + COPIED_BYTES_MAX);
        return out();
    }

    /// Adds arrays without a copy, and room for more bytes behind them.
    private void extend(int roomBytes, byte[]... arrays) {
        var parts = out() instanceof CompositeByteBuf known
                ? known.capacity(known.writerIndex())
                : moveToHeap(out());
        for (var array : arrays)
            parts.addComponent(true, Unpooled.wrappedBuffer(array));
        buffer = parts.addComponent(false, Unpooled.wrappedBuffer(new byte[roomBytes]));
    }

    private static CompositeByteBuf moveToHeap(ByteBuf direct) {
        var copy = Unpooled.copiedBuffer(direct);
        direct.release();
        return Unpooled.compositeBuffer(Integer.MAX_VALUE).addComponent(true, copy);
    }

    private ByteBuf out() {
        var out = buffer;
        if (out == null) {
            out = allocator.ioBuffer(INITIAL_BYTES);
            buffer = out;
        }
        return out;
    }

    private static void lineEnd(ByteBuf out) {
        out.writeShort('\r' << 8 | '\n');
    }
}
