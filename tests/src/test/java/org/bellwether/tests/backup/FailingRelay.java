package org.bellwether.tests.backup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Relays connections between two ports on loopback, and breaks them in the middle of requests.
final class FailingRelay implements AutoCloseable {
    private final ServerSocket listener;
    private final int target;
    private final AtomicLong bytesLeft = new AtomicLong(Long.MAX_VALUE);
    private final AtomicInteger breaks = new AtomicInteger();
    private volatile LongSupplier nextBudget = () -> Long.MAX_VALUE;

    FailingRelay(int port, int target) throws IOException {
        this.listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        this.target = target;
        Thread.startVirtualThread(this::accept);
    }

    /// Breaks a connection after clients have sent `first` bytes, and again after each number of `later`.
    void breakAfter(long first, LongSupplier later) {
        nextBudget = later;
        bytesLeft.set(first);
    }

    void repair() {
        breakAfter(Long.MAX_VALUE, () -> Long.MAX_VALUE);
    }

    int breaks() {
        return breaks.get();
    }

    private void accept() {
        try {
            while (true) {
                var client = listener.accept();
                var server = new Socket(InetAddress.getLoopbackAddress(), target);
                Thread.startVirtualThread(() -> copy(client, server, true));
                Thread.startVirtualThread(() -> copy(server, client, false));
            }
        } catch (IOException ignored) {
            // The test has ended.
        }
    }

    private void copy(Socket from, Socket to, boolean counts) {
        var buffer = new byte[4096];
        try (from; to) {
            to.setTcpNoDelay(true);
            for (int count = 0; count >= 0; count = from.getInputStream().read(buffer)) {
                if (counts && count > 0 && bytesLeft.addAndGet(-count) < 0) {
                    bytesLeft.set(nextBudget.getAsLong());
                    breaks.incrementAndGet();
                    return;
                }
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException ignored) {
            // The other direction has closed both sockets.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
