package org.bellwether.resp.connection;

import java.time.Duration;
import org.bellwether.frontend.connections.GracefulClose;
import org.bellwether.frontend.connections.HandshakeAge;

/// Decides when a connection is closed because its client does not send, read, log in or disconnect in time.
final class ConnectionTimeouts {
    private static final Duration SECURE_LOGIN_MAX = Duration.ofSeconds(10);

    private final ConnectionParts parts;
    private final RequestReader reader;
    private final PendingRequests pending;
    private final GracefulClose gracefulClose;

    /// Whether the client does not read its replies, and since when.
    private boolean stalled;
    private long stalledSinceNanos;

    ConnectionTimeouts(ConnectionParts parts, RequestReader reader, PendingRequests pending) {
        this.parts = parts;
        this.reader = reader;
        this.pending = pending;
        this.gracefulClose = parts.input().gracefulClose();
    }

    void onWritabilityChanged() {
        stalled = false;
    }

    /// Whether any timeout is exceeded. Called every second.
    ///
    /// @param idleTimeout zero for none
    boolean isExceeded(long nowNanos, Duration idleTimeout) {
        var channel = parts.output().channel();
        var session = parts.session();
        var bounds = session.server().bounds();
        long silenceMax = bounds.silence().toNanos();
        if (!gracefulClose.isDiscardingInput() && !channel.isWritable() && !stalled) {
            stalled = true;
            stalledSinceNanos = nowNanos;
        }
        long lastReadNanos = parts.input().lastReadNanos();
        long silence = nowNanos - lastReadNanos;
        boolean partialRequest = reader.isUnderway() && parts.input().isReading()
                && silence > silenceMax;
        boolean idle = !idleTimeout.isZero() && !session.isListening() && pending.isEmpty()
                && !reader.hasUnparsed() && !parts.writes().stopsReading()
                && silence > idleTimeout.toNanos();
        boolean ignoresReplies = stalled && nowNanos - stalledSinceNanos > silenceMax
                && (parts.life().isEnding() || silence > silenceMax);
        long loginMax = loginTimeout().toNanos();
        boolean unauthenticated = session.auth().unauthenticatedNanos(nowNanos) > loginMax
                && HandshakeAge.nanos(channel, nowNanos) > loginMax;
        boolean lingered = gracefulClose.isTimedOut(nowNanos, lastReadNanos, bounds.linger(),
                bounds.silence());
        return partialRequest || idle || ignoresReplies || unauthenticated || lingered;
    }

    /// Returns how long a connection may stay without a login.
    private Duration loginTimeout() {
        var usual = parts.server().bounds().authTimeout();
        boolean isShort = parts.server().security().requiresLogin() && !reader.awaitsLogin();
        return isShort && SECURE_LOGIN_MAX.compareTo(usual) < 0 ? SECURE_LOGIN_MAX : usual;
    }
}
