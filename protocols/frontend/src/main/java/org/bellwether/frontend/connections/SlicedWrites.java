package org.bellwether.frontend.connections;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.ssl.SslHandler;
import java.nio.channels.ClosedChannelException;
import java.util.NoSuchElementException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Sends a large reply one slice per turn of the loop. Netty would copy or encrypt all of it at
/// once. Waiting slices count as unsent bytes of the channel, so back-pressure works as for other
/// replies.
public final class SlicedWrites extends ChannelOutboundHandlerAdapter {
    /// Longer buffers are sent in slices.
    public static final int WHOLE_BYTES_MAX = 256 * 1024;

    private static final int SLICE_BYTES = 256 * 1024;

    private @Nullable PendingWriteQueue slices;
    private boolean isSending;

    private SlicedWrites() {}

    /// Called before a large reply is written. Connections without such replies have no such
    /// handler.
    public static void addTo(Channel channel) {
        var pipeline = channel.pipeline();
        if (!channel.isActive() || pipeline.get(SlicedWrites.class) != null) return;
        var tls = pipeline.context(SslHandler.class);
        if (tls == null) {
            pipeline.addFirst(new SlicedWrites());
            return;
        }
        try {
            pipeline.addAfter(tls.name(), null, new SlicedWrites());
        } catch (NoSuchElementException closed) {
            // One of the socket loops has closed the channel meanwhile, so the write fails.
        }
    }

    private PendingWriteQueue queue(ChannelHandlerContext ctx) {
        if (slices == null) slices = new PendingWriteQueue(ctx);
        return slices;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        var queue = queue(ctx);
        if (message instanceof ByteBuf bytes && bytes.readableBytes() > WHOLE_BYTES_MAX) {
            while (bytes.readableBytes() > SLICE_BYTES)
                queue.add(bytes.readRetainedSlice(SLICE_BYTES), ctx.newPromise());
        } else if (queue.isEmpty()) {
            var _ = ctx.write(message, promise);
            return;
        }
        queue.add(message, promise.unvoid());
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (isSending || queue(ctx).isEmpty()) {
            ctx.flush();
        } else {
            sendNext(ctx);
        }
    }

    private void sendNext(ChannelHandlerContext ctx) {
        var queue = queue(ctx);
        isSending = !queue.isEmpty();
        long rest = queue.bytes() - SLICE_BYTES;
        ChannelFuture last = null;
        while (!queue.isEmpty() && queue.bytes() > rest)
            last = queue.removeAndWrite();
        if (last == null) return;
        last.addListener(_ -> {
            var _ = ctx.executor().schedule(() -> sendNext(ctx), 0, TimeUnit.NANOSECONDS);
        });
        ctx.flush();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        queue(ctx).removeAndFailAll(new ClosedChannelException());
    }
}
