package org.bellwether.frontend.connections;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passes the events of a socket on one of the [SocketLoops] to its connection on the node's loop.
final class SocketRelay extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(SocketRelay.class);

    private final ClientSocket socket;
    private final Supplier<ChannelInboundHandler> connections;
    /// Used on the node's loop.
    private @Nullable ChannelInboundHandler connection;

    private interface SocketEvent {
        void passTo(ChannelInboundHandler connection) throws Exception;
    }

    SocketRelay(ClientSocket socket, Supplier<ChannelInboundHandler> connections) {
        this.socket = socket;
        this.connections = connections;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        relay(ctx, to -> to.handlerAdded(ctx));
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        relay(ctx, to -> to.channelActive(ctx));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        relay(ctx, to -> to.channelInactive(ctx));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        socket.onBufferSent();
        relay(ctx, to -> {
            try {
                to.channelRead(ctx, bytes);
            } finally {
                socket.onBufferTaken();
            }
        });
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        relay(ctx, to -> to.userEventTriggered(ctx, event));
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        relay(ctx, to -> to.channelWritabilityChanged(ctx));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        relay(ctx, to -> to.exceptionCaught(ctx, cause));
    }

    private void relay(ChannelHandlerContext ctx, SocketEvent event) {
        socket.onNodeLoop(() -> {
            try {
                if (connection == null) connection = connections.get();
                event.passTo(connection);
            } catch (Throwable broken) {
                log.error("closing the connection from {} after an error",
                        ctx.channel().remoteAddress(), broken);
                FatalErrors.escalate(broken);
                var _ = ctx.close();
            }
        });
    }
}
