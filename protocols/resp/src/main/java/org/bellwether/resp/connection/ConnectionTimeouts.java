package org.bellwether.resp.connection;

import java.time.Duration;
import org.bellwether.frontend.connections.GracefulClose;
import org.bellwether.frontend.connections.HandshakeAge;

/// Decides when a connection is closed because its client does not send, read, log in or disconnect in time.
final class ConnectionTimeouts {
    private final RespConnection connection;
    private final RequestReader reader;
    private final PendingRequests pending;
    private final GracefulClose gracefulClose;

    private long lastReadNanos;
    /// Whether the client does not read its replies, and since when.
    private boolean stalled;
    private long stalledSinceNanos;

    ConnectionTimeouts(RespConnection connection, RequestReader reader, PendingRequests pending,
            GracefulClose gracefulClose) {
        this.connection = connection;
        this.reader = reader;
        this.lastReadNanos = connection.nowNanos();
        this.pending = pending;
        this.gracefulClose = gracefulClose;
    }

    /// Called when bytes arrive, and after a time in which the client had to wait for the server.
    void restartSilence() {
        lastReadNanos = connection.nowNanos();
    }

    long lastReadNanos() {
        return lastReadNanos;
    }

    void onWritabilityChanged() {
        stalled = false;
    }

    /// Whether any timeout is exceeded. Called every second.
    ///
    /// @param idleTimeout zero for none
    boolean isExceeded(long nowNanos, Duration idleTimeout) {
        var channel = connection.channel();
        var session = connection.session();
        var bounds = session.server().bounds();
        long silenceMax = bounds.silence().toNanos();
        if (!gracefulClose.isDiscardingInput() && !channel.isWritable() && !stalled) {
            stalled = true;
            stalledSinceNanos = nowNanos;
        }
        long silence = nowNanos - lastReadNanos;
        boolean partialRequest = reader.isUnderway() && connection.socket().isReading()
                && silence > silenceMax;
        boolean idle = !idleTimeout.isZero() && !session.isListening() && pending.isEmpty()
                && !reader.hasUnparsed() && !connection.writes().stopsReading()
                && silence > idleTimeout.toNanos();
        boolean ignoresReplies = stalled && nowNanos - stalledSinceNanos > silenceMax
                && (connection.isEnding() || silence > silenceMax);
        long loginMax = session.server().loginTimeout(connection.checksPassword()).toNanos();
        boolean unauthenticated = session.auth().unauthenticatedNanos(nowNanos) > loginMax
                && HandshakeAge.nanos(channel, nowNanos) > loginMax;
        boolean lingered = gracefulClose.isTimedOut(nowNanos, lastReadNanos, bounds.linger(),
                bounds.silence());
        return partialRequest || idle || ignoresReplies || unauthenticated || lingered;
    }
}
