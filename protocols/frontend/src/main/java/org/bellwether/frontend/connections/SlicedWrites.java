package org.bellwether.frontend.connections;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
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
/// once, outside of the heap, where the node has little room. For the same reason, the replies for a
/// client that is behind wait here, on the heap. All of this counts as unsent bytes of the channel,
/// so back-pressure works as for other replies.
public final class SlicedWrites extends ChannelOutboundHandlerAdapter {
    /// Longer buffers are sent in slices.
    private static final int SLICE_BYTES = 256 * 1024;
    /// A client with more unsent bytes is behind.
    private static final int UNSENT_BYTES_MAX = 64 * 1024;

    private @Nullable PendingWriteQueue slices;
    private boolean isSending;

    private SlicedWrites() {}

    /// Called before each reply is written. Only the connections that need this handler get it.
    public static void prepare(Channel channel, int replyBytes) {
        if (replyBytes > SLICE_BYTES || isBehind(channel)) addTo(channel);
    }

    private static boolean isBehind(Channel channel) {
        var unsent = channel.unsafe().outboundBuffer();
        return unsent != null && unsent.totalPendingWriteBytes() > UNSENT_BYTES_MAX;
    }

    private static void addTo(Channel channel) {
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
        if (message instanceof ByteBuf bytes && bytes.readableBytes() > SLICE_BYTES) {
            while (bytes.readableBytes() > SLICE_BYTES)
                queue.add(bytes.readRetainedSlice(SLICE_BYTES), ctx.newPromise());
            queue.add(bytes, promise.unvoid());
        } else if (queue.isEmpty() && !isBehind(ctx.channel())) {
            var _ = ctx.write(message, promise);
        } else {
            queue.add(message instanceof ByteBuf bytes ? moveToHeap(bytes) : message,
                    promise.unvoid());
        }
    }

    /// Releases the buffer, and returns a copy without spare capacity.
    private static ByteBuf moveToHeap(ByteBuf bytes) {
        var copy = ByteBufUtil.getBytes(bytes);
        bytes.release();
        return Unpooled.wrappedBuffer(copy);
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
        // After a gap, the client would match replies to the wrong requests.
        while (!queue.isEmpty() && queue.bytes() > rest)
            last = queue.removeAndWrite().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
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
