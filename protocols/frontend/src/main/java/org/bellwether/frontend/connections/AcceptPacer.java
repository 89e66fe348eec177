package org.bellwether.frontend.connections;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Passes new connections from the accepting thread to the node's loop, a batch for each of its turns.
///
/// With `io_uring`, a loop accepts one connection each time that it looks at its sockets. On the
/// node's loop, each client that reconnects after a crash would so wait for a request of all earlier
/// ones. A batch waits for the queued TLS handshakes of every loop, so that clients which the node
/// cannot serve yet stay in the kernel's queue, where their time to log in does not run.
final class AcceptPacer extends ChannelInboundHandlerAdapter {
    static final int BATCH = ClientDescriptors.ofProcess().uncountedMax();

    private final Set<EventLoop> loops = new HashSet<>();
    private final Duration waitMax;
    private int accepted;

    /// @param sockets further loops, or the node's loop itself
    /// @param waitMax for each batch, because a loop may have ended
    AcceptPacer(EventLoop node, EventLoopGroup sockets, Duration waitMax) {
        this.waitMax = waitMax;
        loops.add(node);
        sockets.forEach(loop -> loops.add((EventLoop) loop));
    }

    /// Blocks the accepting thread, which has no other work.
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object connection)
            throws InterruptedException {
        ctx.fireChannelRead(connection);
        if (++accepted % BATCH != 0) return;
        var caughtUp = new CountDownLatch(loops.size());
        for (var loop : loops)
            PacedExecutor.ofHandshakes(ctx.channel(), loop).execute(caughtUp::countDown);
        var _ = caughtUp.await(waitMax.toNanos(), TimeUnit.NANOSECONDS);
    }
}
