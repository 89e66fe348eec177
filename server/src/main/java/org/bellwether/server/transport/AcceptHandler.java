package org.bellwether.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.bellwether.api.Bytes;
import org.bellwether.frontend.connections.FatalErrors;
import org.bellwether.transport.BadFrameException;
import org.jspecify.annotations.Nullable;

/// The accepting side of the handshake. The other side can be anything that reaches the port.
final class AcceptHandler extends ByteToMessageDecoder {
    private final IncomingLinks links;
    private boolean isDone;
    private @Nullable Future<?> timer;

    AcceptHandler(IncomingLinks links) {
        this.links = links;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
        if (!links.beginHandshake()) {
            isDone = true;
            links.logRefusal(context.channel(), "too many handshakes at once");
            var _ = context.close();
            return;
        }
        timer = context.executor().schedule(() -> {
            links.logRefusal(context.channel(), "no handshake in time");
            var _ = context.close();
        }, links.handshakeMax().toMillis(), TimeUnit.MILLISECONDS);
        super.channelActive(context);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws BadFrameException {
        if (isDone) {
            in.skipBytes(in.readableBytes());
            return;
        }
        int seen = Math.min(in.readableBytes(), Hello.magic().length);
        for (int i = 0; i < seen; i++) {
            if (in.getByte(in.readerIndex() + i) != Hello.magic()[i])
                throw new BadFrameException("not a handshake: " + firstBytes(in));
        }
        if (in.readableBytes() < Hello.VERSION_BYTES) return;
        int protocol = in.getUnsignedShort(in.readerIndex() + Hello.magic().length);
        if (protocol != Hello.PROTOCOL) {
            refuse(context, "protocol version " + protocol + "; this node speaks version "
                    + Hello.PROTOCOL);
            return;
        }
        if (in.readableBytes() < Hello.HEAD_BYTES) return;
        int hostBytes = in.getUnsignedByte(in.readerIndex() + Hello.HEAD_BYTES - 1);
        if (in.readableBytes() < Hello.bytes(hostBytes)) return;
        byte[] bytes = new byte[Hello.bytes(hostBytes)];
        in.readBytes(bytes);
        var hello = Hello.decode(bytes);
        var security = links.securityOf(context.channel());
        var distrust = security.refusalOf(hello.from());
        if (distrust != null) {
            refuse(context, distrust);
            return;
        }
        var refusal = links.refusalOf(hello);
        if (refusal == null) {
            welcome(context, hello, security);
        } else {
            close(context, links.refuse(hello, context.channel(), refusal));
        }
    }

    private static String firstBytes(ByteBuf in) {
        byte[] bytes = new byte[Math.min(in.readableBytes(), 32)];
        in.getBytes(in.readerIndex(), bytes);
        return LogSanitizer.printable(bytes);
    }

    private void welcome(ChannelHandlerContext context, Hello hello, LinkSecurity security) {
        finish();
        var reply = HandshakeReply
                .welcome(security.isPlain() ? links.sealingKey().publicKey() : Bytes.EMPTY);
        var _ = context.writeAndFlush(Unpooled.wrappedBuffer(reply.encode()));
        links.accepted(hello, context, security);
    }

    private void refuse(ChannelHandlerContext context, String reason) {
        links.logRefusal(context.channel(), reason);
        close(context, HandshakeReply.refused(reason));
    }

    private void close(ChannelHandlerContext context, HandshakeReply reply) {
        finish();
        context.writeAndFlush(Unpooled.wrappedBuffer(reply.encode()))
                .addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        finish();
        super.channelInactive(context);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        FatalErrors.escalate(cause);
        finish();
        var root = LogSanitizer.unwrap(cause);
        if (root instanceof SSLException)
            links.logRefusal(context.channel(), LogSanitizer.describeTls(root));
        else if (!(root instanceof IOException))
            links.logRefusal(context.channel(), LogSanitizer.describe(root));
        var _ = context.close();
    }

    private void finish() {
        if (isDone) return;
        isDone = true;
        if (timer != null) timer.cancel(false);
        links.endHandshake();
    }
}
