package org.bellwether.frontend.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SniHandler;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLSession;
import org.bellwether.client.connection.ClientTls;
import org.jspecify.annotations.Nullable;

/// Takes connections with and without TLS on one port, told apart by their first byte. If the cluster requires TLS, a plain
/// connection gets an error in its protocol, and none of its bytes are parsed.
public final class TlsDetector extends ByteToMessageDecoder {
    /// The type of a record with a handshake (RFC 8446 §5.1). No request of our protocols begins with it.
    private static final byte HANDSHAKE = 22;
    private static final int CLIENT_HELLO_BYTES_MAX = 16 * 1024;
    /// As long as the [SslHandler] waits for the rest of the handshake.
    private static final long CLIENT_HELLO_MILLIS_MAX = 10_000;

    private final NodeTls tls;
    /// Null for the connections of other nodes.
    private final @Nullable TlsProfile profile;
    /// Null if the port always accepts plain connections.
    private final byte @Nullable [] refusal;
    private boolean isRefused;

    private TlsDetector(NodeTls tls, @Nullable TlsProfile profile, byte @Nullable [] refusal) {
        this.tls = tls;
        this.profile = profile;
        this.refusal = refusal;
    }

    /// Called for each new connection of a client, before any other handler is added.
    ///
    /// @param refusal what a plain connection is sent if the cluster requires TLS; null to accept it
    public static void addTo(Channel accepted, NodeTls tls, byte @Nullable [] refusal) {
        accepted.pipeline().addLast(new TlsDetector(tls, TlsProfile.PLAIN, refusal));
    }

    public static void addTo(Channel accepted, NodeTls tls, TlsProfile profile, byte[] refusal) {
        accepted.pipeline().addLast(new TlsDetector(tls, profile, refusal));
    }

    /// Like [#addTo], for the connection of another node, which must show its certificate.
    public static void addToPeer(Channel accepted, NodeTls tls, byte[] refusal) {
        accepted.pipeline().addLast(new TlsDetector(tls, null, refusal));
    }

    /// Whether the connection is known to be without TLS. One that has sent nothing yet may still begin a handshake; if it
    /// does not, its first byte is checked against the settings of that time.
    public static boolean isPlain(Channel channel) {
        var pipeline = channel.pipeline();
        // In the order in which they replace each other, because another thread may do that meanwhile.
        return pipeline.get(TlsDetector.class) == null && pipeline.get(HandshakePacer.class) == null
                && pipeline.get(SslHandler.class) == null;
    }

    /// Returns null if the connection has no TLS.
    public static @Nullable SSLSession sessionOf(Channel channel) {
        var handler = channel.pipeline().get(SslHandler.class);
        return handler == null ? null : handler.engine().getSession();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        var current = tls.current();
        var handler = isRefused || in.getByte(in.readerIndex()) != HANDSHAKE
                ? null
                : handler(context, current);
        if (handler != null) {
            context.pipeline().replace(this, null, handler);
        } else if (refusal == null || current == null || !current.isRequired()) {
            context.pipeline().remove(this);
        } else {
            in.skipBytes(in.readableBytes());
            if (!isRefused) refuse(context);
        }
    }

    /// Closes only the sending side, so that a client that still sends can read the error. The protocol's own timeout ends the
    /// connection if the client does not.
    private void refuse(ChannelHandlerContext context) {
        isRefused = true;
        context.writeAndFlush(Unpooled.wrappedBuffer(refusal))
                .addListener(_ -> {
                    var _ = ((DuplexChannel) context.channel()).shutdownOutput();
                });
    }

    /// Returns null if this node has no certificate.
    private @Nullable ChannelHandler handler(ChannelHandlerContext context,
            @Nullable TlsContexts current) {
        var alloc = context.alloc();
        if (profile == null) return current == null ? null : current.accept().newHandler(alloc);
        if (current == null && tls.files() == null) return null;
        return new HandshakePacer(() -> clientHandler(alloc, profile));
    }

    private ChannelHandler clientHandler(ByteBufAllocator alloc, TlsProfile profile) {
        var current = tls.current();
        var files = tls.files();
        if (current == null)
            return Objects.requireNonNull(files).identity().context(profile).newHandler(alloc);
        if (files == null) return current.clients().context(profile).newHandler(alloc);
        return new SniHandler(name -> (ClientTls.SERVER_NAME.equals(name)
                ? current.clients()
                : files.identity()).context(profile), CLIENT_HELLO_BYTES_MAX,
                CLIENT_HELLO_MILLIS_MAX);
    }
}
