package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.EOFException;
import java.util.List;
import java.util.function.Consumer;

/// A connection of [LoadClients]. It counts replies, and skips their contents.
final class LoadConnection extends ByteToMessageDecoder {
    private final Channel channel;
    private final Consumer<Throwable> onFailure;
    private Runnable onReplies = () -> {};
    /// The elements of an array count too.
    private int valuesLeft;

    /// @param onFailure gets error replies, and the loss of the connection
    LoadConnection(Channel channel, Consumer<Throwable> onFailure) {
        this.channel = channel;
        this.onFailure = onFailure;
    }

    /// Sends a pipeline, and calls back after its last reply. Call it on the clients' thread, for
    /// one pipeline at a time.
    void send(List<List<String>> commands, Runnable then) {
        valuesLeft = commands.size();
        onReplies = then;
        var bytes = RedisLine.encode(commands);
        var _ = channel.writeAndFlush(channel.alloc().ioBuffer(bytes.length).writeBytes(bytes));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
        int start = in.readerIndex();
        int lineLength = in.bytesBefore((byte) '\n') + 1;
        if (lineLength == 0) return;
        byte type = in.getByte(start);
        if (type == '-')
            throw new IllegalStateException(in.readString(lineLength, ISO_8859_1).strip());
        int length = type == '$' || type == '*' ? lengthAt(in, start + 1) : -1;
        int bytes = lineLength + (type == '$' && length >= 0 ? length + 2 : 0);
        if (in.readableBytes() < bytes) return;
        in.skipBytes(bytes);
        if (type == '*' && length > 0) valuesLeft += length;
        if (--valuesLeft == 0) onReplies.run();
    }

    private static int lengthAt(ByteBuf in, int start) {
        if (in.getByte(start) == '-') return -1;
        int length = 0;
        for (int at = start; in.getByte(at) != '\r'; at++)
            length = 10 * length + in.getByte(at) - '0';
        return length;
    }

    @Override
    public void channelUnregistered(ChannelHandlerContext context) {
        onFailure.accept(new EOFException("the connection was closed"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        onFailure.accept(cause);
    }
}
