package org.bellwether.resp.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;
import java.util.Objects;
import org.bellwether.resp.protocol.ReceivedBytes;
import org.jspecify.annotations.Nullable;

/// Passes the events of a socket to its [RespConnection], on the node's loop.
final class SocketEvents extends ChannelInboundHandlerAdapter {

    private final RespPort port;
    private @Nullable RespConnection connection;

    SocketEvents(RespPort port) {
        this.port = port;
    }

    private RespConnection connection() {
        return Objects.requireNonNull(connection, "not in a pipeline");
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        connection = new RespConnection(port, ctx);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        connection().onOpened();
    }

    /// The relay of a socket loop would only close the socket after an error.
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            connection().onReceived(message instanceof ReceivedBytes parsed
                    ? parsed
                    : new ReceivedBytes((ByteBuf) message));
        } catch (Throwable broken) {
            connection().fail(broken);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        connection().onWritabilityChanged();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        boolean endsTls = event instanceof SslCloseCompletionEvent
                && !connection().parts().life().hasSentLast();
        if (endsTls || event instanceof ChannelInputShutdownEvent) connection().onInputEnd();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException && connection().onSocketLost()) {
            var _ = ctx.close();
        } else {
            connection().fail(cause);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        boolean stays = false;
        try {
            stays = connection().onSocketLost();
        } finally {
            if (!stays) connection().onClosed();
        }
    }
}
