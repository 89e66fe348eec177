package org.bellwether.frontend.connections;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.function.LongSupplier;

/// Closes a connection so that the client receives the last reply, even if it is still sending.
///
/// If a socket is closed while it has unread bytes, the kernel resets the connection, and the client may
/// lose the reply. So this closes only the sending side, and discards input until the client closes, or
/// until a timeout (RFC 9112 §9.6). Many clients read the reply only after they have sent everything.
public final class GracefulClose {
    /// A client that is silent for this long has probably ended its series of requests.
    public static final Duration QUIET = Duration.ofMillis(50);

    private final LongSupplier clock;
    private boolean clientMaySend;
    private boolean inputEnded;
    private boolean discardingInput;
    private long startNanos;

    /// @param clock gives the nanoseconds of all times that are passed in
    public GracefulClose(LongSupplier clock) {
        this.clock = clock;
    }

    /// The client may be sending when the last reply leaves.
    public void expectInput() {
        clientMaySend = true;
    }

    /// The client has closed its sending side.
    ///
    /// @return whether the connection waited only for this, and is closed
    public boolean onInputEnd(Channel channel) {
        inputEnded = true;
        if (discardingInput) {
            var _ = channel.close();
        }
        return discardingInput;
    }

    /// @param lastReply completed when the last reply was sent, or failed
    public void start(Channel channel, Future<?> lastReply) {
        var tls = channel.pipeline().get(SslHandler.class);
        if (tls == null || !lastReply.isSuccess()) {
            endSocket(channel, lastReply);
            return;
        }
        // Clients take an end without `close_notify` for an error. What they send after it is discarded without being
        // decrypted. The handler is in the middle of a write whenever it calls a listener.
        var loop = channel.eventLoop();
        loop.execute(() -> tls.closeOutbound().addListener(notified -> loop.execute(() -> {
            if (channel.pipeline().get(SslHandler.class) != null) channel.pipeline().remove(tls);
            ClientSocket.of(channel).onNodeLoop(() -> endSocket(channel, notified));
        })));
    }

    private void endSocket(Channel channel, Future<?> lastReply) {
        if (lastReply.isSuccess() && clientMaySend && !inputEnded
                && channel instanceof DuplexChannel duplex) {
            discardingInput = true;
            startNanos = clock.getAsLong();
            var _ = duplex.shutdownOutput();
            ClientSocket.of(channel).setReading(true);
        } else {
            var _ = channel.close();
        }
    }

    /// Closes a connection when everything that was written to it is sent. With `io_uring`,
    /// a connection that is closed before loses the rest.
    public static void whenSent(Channel channel) {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /// Whether the last reply was sent, and input is discarded until the client closes.
    public boolean isDiscardingInput() {
        return discardingInput;
    }

    /// Whether input may still arrive behind the last reply, so that a close would reset the connection.
    public boolean isClientSending(long lastInputNanos) {
        long now = clock.getAsLong();
        return discardingInput
                && Math.min(now - startNanos, now - lastInputNanos) < QUIET.toNanos();
    }

    /// Whether the client had enough time to read the last reply, and still has not closed.
    ///
    /// @param lastInputNanos when the last bytes arrived
    /// @param silence        limit for a client that sends nothing more
    /// @param most           limit for a client that goes on sending
    public boolean isTimedOut(long nowNanos, long lastInputNanos, Duration silence, Duration most) {
        long age = nowNanos - startNanos;
        return discardingInput && (age > most.toNanos()
                || Math.min(age, nowNanos - lastInputNanos) > silence.toNanos());
    }
}
