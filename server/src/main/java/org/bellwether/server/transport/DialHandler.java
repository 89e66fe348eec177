package org.bellwether.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.bellwether.api.ClusterId;
import org.bellwether.frontend.connections.FatalErrors;
import org.bellwether.raft.Lineage;
import org.bellwether.transport.BadFrameException;
import org.jspecify.annotations.Nullable;

/// The dialing side of the handshake. After it the peer must not send anything on this connection;
/// if it does, the connection closes.
final class DialHandler extends ByteToMessageDecoder {
    private final OutgoingLink link;
    private final NettyTransport owner;
    private boolean isDone;
    /// The dialed address, until the other side turns out to know this cluster.
    private @Nullable SocketAddress stranger;
    private @Nullable Future<?> timer;

    DialHandler(OutgoingLink link, NettyTransport owner) {
        this.link = link;
        this.owner = owner;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!link.isUp()) stranger = context.channel().remoteAddress();
        var self = owner.settings().self();
        var hello = new Hello(Hello.PROTOCOL, link.isUp() ? Hello.RENEWAL : Hello.FORMAT,
                self.cluster(), self.node(),
                link.peer().id(), owner.address());
        var _ = context.writeAndFlush(Unpooled.wrappedBuffer(hello.encode()));
        timer = context.executor().schedule(() -> {
            link.reportError("it does not answer");
            var _ = context.close();
        }, owner.handshakeMax().toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws BadFrameException {
        if (isDone) {
            in.skipBytes(in.readableBytes());
            throw new BadFrameException("it sent data on a connection that it must only read");
        }
        int seen = Math.min(in.readableBytes(), Hello.magic().length);
        for (int i = 0; i < seen; i++) {
            if (in.getByte(in.readerIndex() + i) != Hello.magic()[i])
                throw new BadFrameException("the answer is not from a Bellwether node");
        }
        if (in.readableBytes() < HandshakeReply.HEAD_BYTES) return;
        byte[] head = new byte[HandshakeReply.HEAD_BYTES];
        in.getBytes(in.readerIndex(), head);
        int bytes = HandshakeReply.bytes(head);
        if (in.readableBytes() < bytes) return;
        byte[] whole = new byte[bytes];
        in.readBytes(whole);
        onReply(context, HandshakeReply.decode(whole));
    }

    private void onReply(ChannelHandlerContext context, HandshakeReply reply) {
        isDone = true;
        stopTimer();
        if (!reply.isOfStranger()) stranger = null;
        var refusal = reply.refusal();
        var security = new LinkSecurity(owner.settings().tls(), context.channel());
        // Only the expected node may tell this one that it was removed, or runs twice.
        var distrust = security.refusalOf(link.peer().id());
        var successor = reply.successor();
        if (successor != null) {
            onSuccessor(successor, security);
            var _ = context.close();
        } else if (distrust != null) {
            link.reportError(distrust);
            var _ = context.close();
        } else if (refusal == null) {
            owner.duplicates().accepted(link.peer().id());
            link.onWelcome(context.channel(), security, reply.publicKey());
        } else {
            link.reportError("it refuses this node: " + LogSanitizer.printable(refusal));
            if (reply.isRemoval()) owner.expelled(link.peer().id());
            owner.duplicates().refused(link.peer().id(), refusal);
            var _ = context.close();
        }
    }

    /// Any node of the successor may have taken the address of the expected one.
    private void onSuccessor(ClusterId successor, LinkSecurity security) {
        if (security.isTrusted()
                && Lineage.succeeds(successor, owner.settings().self().cluster())) {
            owner.warn("A node of cluster " + successor + " has the address " + link.peer().peer()
                    + " of node " + link.peer().name());
            owner.replacedBy(successor);
        } else {
            link.reportError("it cannot prove that it has replaced this cluster");
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            isDone = true;
            link.onTlsFailed(LogSanitizer.describeTls(handshake.cause()));
        }
        super.userEventTriggered(context, event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        stopTimer();
        if (!isDone) link.reportError("it closed the connection without an answer");
        if (stranger != null && link.isDialing()) owner.claim(link.peer(), stranger);
        super.channelInactive(context);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        FatalErrors.escalate(cause);
        var root = LogSanitizer.unwrap(cause);
        // With TLS 1.3, the peer checks our certificate after this side has completed the handshake.
        if (!isDone && root instanceof SSLException)
            link.reportError(
                    "it refuses this node's certificate: " + LogSanitizer.describeTls(root));
        isDone = true;
        if (!(root instanceof IOException)) link.reportError(LogSanitizer.describe(root));
        var _ = context.close();
    }

    private void stopTimer() {
        if (timer != null) timer.cancel(false);
    }
}
