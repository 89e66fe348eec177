package org.bellwether.frontend.connections;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;

/// Passes new connections from the accepting thread to the node's loop, a batch for each of its turns.
///
/// With `io_uring`, a loop accepts one connection each time that it looks at its sockets. On the
/// node's loop, each client that reconnects after a crash would so wait for a request of all earlier
/// ones. A batch waits for the TLS handshakes on the node's loop, so that clients which the node
/// cannot serve yet stay in the kernel's queue.
final class AcceptPacer extends ChannelInboundHandlerAdapter {
    private static final int BATCH = 128;
    /// For a loop that has ended.
    private static final long WAIT_MILLIS_MAX = 1_000;

    private final EventLoop node;
    private int accepted;

    AcceptPacer(EventLoop node) {
        this.node = node;
    }

    /// Blocks the accepting thread, which has no other work.
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object connection) {
        ctx.fireChannelRead(connection);
        if (++accepted % BATCH != 0) return;
        var caughtUp = node.<Boolean>newPromise();
        PacedExecutor.ofHandshakes(ctx.channel(), node).execute(() -> caughtUp.setSuccess(true));
        caughtUp.awaitUninterruptibly(WAIT_MILLIS_MAX);
    }
}
