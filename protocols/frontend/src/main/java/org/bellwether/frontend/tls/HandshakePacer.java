package org.bellwether.frontend.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;
import org.bellwether.frontend.connections.HandshakeAge;
import org.bellwether.frontend.connections.PacedExecutor;

/// Holds the input of a client's TLS handshake until the loop has time for it, and removes itself
/// after the handshake.
///
/// A handshake takes from half a millisecond to several, so thousands in one turn would stall the
/// other clients and cause an election. Accepting slowly does not prevent that, because clients can
/// send their messages at any time after they have connected.
///
/// Handshakes that have begun go first. Otherwise a burst would advance in step, and time out as a whole.
final class HandshakePacer extends ChannelInboundHandlerAdapter {
    /// More than the read buffers of a handshake. More input is passed on at once, to the handlers
    /// that limit the memory of a connection.
    private static final int HELD_BYTES_MAX = 40 * 1024;

    private final Supplier<ChannelHandler> tlsHandler;
    /// Buffers, and the events for the end of the input.
    private final Queue<Object> held = new ArrayDeque<>();
    private int heldBytes;
    private boolean isQueued;
    private boolean hasBegun;

    /// @param tlsHandler called when the handshake begins, which also starts its timeout
    HandshakePacer(Supplier<ChannelHandler> tlsHandler) {
        this.tlsHandler = tlsHandler;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        HandshakeAge.onQueued(context.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        heldBytes += ((ByteBuf) bytes).capacity();
        hold(context, bytes);
        if (heldBytes > HELD_BYTES_MAX) passOn(context);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (hasBegun || !(event instanceof ChannelInputShutdownEvent)) {
            hold(context, event);
            return;
        }
        // The client has given up, and its next attempt should not wait behind this one.
        dropHeld();
        var _ = context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        dropHeld();
        context.fireChannelInactive();
    }

    private void dropHeld() {
        held.forEach(ReferenceCountUtil::release);
        held.clear();
    }

    private void hold(ChannelHandlerContext context, Object input) {
        held.add(input);
        if (isQueued) return;
        isQueued = true;
        var channel = context.channel();
        var handshakes = PacedExecutor.ofHandshakes(channel.parent(), channel.eventLoop());
        if (hasBegun)
            handshakes.executeFirst(() -> takeTurn(context));
        else
            handshakes.execute(() -> takeTurn(context));
    }

    private void takeTurn(ChannelHandlerContext context) {
        isQueued = false;
        try {
            if (!held.isEmpty()) passOn(context);
        } catch (RuntimeException broken) {
            context.fireExceptionCaught(broken);
        }
    }

    private void passOn(ChannelHandlerContext context) {
        var pipeline = context.pipeline();
        if (!hasBegun) {
            HandshakeAge.onBegun(context.channel());
            pipeline.addAfter(context.name(), null, tlsHandler.get());
        }
        hasBegun = true;
        heldBytes = 0;
        for (var input = held.poll(); input != null; input = held.poll()) {
            if (input instanceof ByteBuf)
                context.fireChannelRead(input).fireChannelReadComplete();
            else
                context.fireUserEventTriggered(input);
        }
        var tls = pipeline.get(SslHandler.class);
        if (tls != null && tls.handshakeFuture().isDone() && !context.isRemoved())
            pipeline.remove(this);
    }
}
