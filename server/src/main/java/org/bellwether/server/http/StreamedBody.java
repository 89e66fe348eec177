package org.bellwether.server.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import org.bellwether.server.http.exchange.Reply.Stream;
import org.jspecify.annotations.Nullable;

/// Sends a body in pieces, no faster than the client reads it. If the stream fails, the connection
/// closes without the last chunk, so the client knows that the body is incomplete.
final class StreamedBody {
    private final ChannelHandlerContext context;
    private final Stream stream;
    private final Runnable onEnd;
    private boolean isWaitingForPiece;
    private boolean isClosed;

    /// @param onEnd called after the last piece was written
    StreamedBody(ChannelHandlerContext context, Stream stream, Runnable onEnd) {
        this.context = context;
        this.stream = stream;
        this.onEnd = onEnd;
    }

    /// Called whenever the channel becomes writable.
    void sendNext() {
        if (isWaitingForPiece || isClosed || !context.channel().isWritable()) return;
        isWaitingForPiece = true;
        stream.next(this::send, why -> {
            close();
            var _ = context.close();
        });
    }

    private void send(byte @Nullable [] bytes) {
        isWaitingForPiece = false;
        if (isClosed) return;
        if (bytes == null) {
            close();
            var _ = context.write(LastHttpContent.EMPTY_LAST_CONTENT, context.voidPromise());
            context.flush();
            onEnd.run();
        } else {
            var _ = context.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)),
                    context.voidPromise());
            // Runs later, because a stream that answers at once would recurse with every piece.
            context.executor().execute(this::sendNext);
        }
    }

    void close() {
        if (isClosed) return;
        isClosed = true;
        stream.close();
    }
}
