package org.bellwether.resp.connection;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Ticker;
import org.bellwether.frontend.connections.ClientSocket;
import org.bellwether.frontend.connections.GracefulClose;

/// The receiving side of a connection's socket. [FlowControl] decides whether it is read.
final class SocketInput {

    private final ClientSocket socket;
    private final Ticker clock;
    private final GracefulClose gracefulClose;
    private long lastReadNanos;
    /// From then on, the socket has delivered what had piled up while it was paused.
    private long caughtUpNanos;

    SocketInput(Channel channel, Ticker clock) {
        this.socket = ClientSocket.of(channel);
        this.clock = clock;
        this.gracefulClose = new GracefulClose(clock::nanoTime);
        this.lastReadNanos = clock.nanoTime();
        this.caughtUpNanos = lastReadNanos;
    }

    boolean isReading() {
        return socket.isReading();
    }

    void pause() {
        socket.setReading(false);
    }

    void resume() {
        restartSilence();
        caughtUpNanos = lastReadNanos + GracefulClose.QUIET.toNanos();
        socket.setReading(true);
    }

    /// Whether back-pressure may have left bytes in the socket.
    boolean mayHaveUnread() {
        return !isReading() || clock.nanoTime() - caughtUpNanos < 0;
    }

    /// Called when bytes arrive, and after a time in which the client had to wait for the server.
    void restartSilence() {
        lastReadNanos = clock.nanoTime();
    }

    long lastReadNanos() {
        return lastReadNanos;
    }

    long silentNanos() {
        return clock.nanoTime() - lastReadNanos;
    }

    GracefulClose gracefulClose() {
        return gracefulClose;
    }
}
