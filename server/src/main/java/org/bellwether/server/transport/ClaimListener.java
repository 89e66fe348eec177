package org.bellwether.server.transport;

import java.io.IOException;
import java.io.PushbackInputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.bellwether.api.Address;
import org.jspecify.annotations.Nullable;

/// Opens the peer port for a moment, before there is a node, to learn whether a cluster dials it.
public final class ClaimListener {
    /// Each member dials at least once in this time.
    private static final Duration WINDOW = Backoff.MAX.plusMillis(100);
    /// A claim follows a connection that has failed, so any connection extends the window to this.
    private static final Duration WINDOW_MAX = Duration.ofMillis(950);
    private static final int POLL_MILLIS = 20;

    private ClaimListener() {}

    /// Blocks for under a second, and returns the first claim; null if none has come.
    ///
    /// @throws IOException if the port cannot be opened
    public static @Nullable Claim listen(Address peer) throws IOException {
        if (peer.port() == 0) return null;
        var first = new AtomicReference<@Nullable Claim>();
        try (var port = new ServerSocket()) {
            port.setReuseAddress(true);
            port.bind(new InetSocketAddress(peer.host(), peer.port()));
            port.setSoTimeout(POLL_MILLIS);
            long startNanos = System.nanoTime();
            var window = WINDOW;
            while (first.get() == null && System.nanoTime() - startNanos < window.toNanos()) {
                try {
                    var connection = port.accept();
                    window = WINDOW_MAX;
                    Thread.ofVirtual().name("claim")
                            .start(() -> first.compareAndSet(null, read(connection)));
                } catch (SocketTimeoutException notYet) {
                    // The loop checks the time.
                }
            }
        }
        return first.get();
    }

    private static @Nullable Claim read(Socket connection) {
        try (connection) {
            connection.setSoTimeout((int) WINDOW.toMillis());
            var in = new PushbackInputStream(connection.getInputStream());
            if (in.read() != Claim.FIRST_BYTE) return null;
            in.unread(Claim.FIRST_BYTE);
            return Claim.decode(in.readNBytes(Claim.BYTES_MAX));
        } catch (IOException broken) {
            return null;
        }
    }
}
