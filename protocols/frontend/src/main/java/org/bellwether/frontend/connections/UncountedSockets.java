package org.bellwether.frontend.connections;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.util.HashSet;
import java.util.Set;

/// The open sockets of a port that [ClientDescriptors] does not count: they are on their way to the
/// node's loop, or were refused and have yet to close. They use the node's own descriptors, so
/// further clients wait in the kernel's queue while there are too many. Thread-safe.
final class UncountedSockets {
    /// Sockets of a loop that has ended never report their close.
    private static final long SHUTDOWN_CHECK_MILLIS = 100;

    private final Set<Channel> sockets = new HashSet<>();

    /// Returns a handler for a listening socket. It blocks the accepting thread, which must serve
    /// no connections.
    ChannelHandler newLimiter(int socketsMax) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object accepted)
                    throws InterruptedException {
                add((Channel) accepted);
                ctx.fireChannelRead(accepted);
                awaitFewerThan(socketsMax, ctx.channel().eventLoop());
            }
        };
    }

    /// Keeps a socket until it closes, or until [#remove].
    synchronized void add(Channel socket) {
        sockets.add(socket);
        socket.closeFuture().addListener(_ -> remove(socket));
    }

    synchronized void remove(Channel socket) {
        if (sockets.remove(socket)) notifyAll();
    }

    private synchronized void awaitFewerThan(int socketsMax, EventLoop acceptor)
            throws InterruptedException {
        while (sockets.size() >= socketsMax && !acceptor.isShuttingDown())
            wait(SHUTDOWN_CHECK_MILLIS);
    }
}
