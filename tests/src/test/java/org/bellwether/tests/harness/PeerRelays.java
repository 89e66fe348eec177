package org.bellwether.tests.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.bellwether.api.Address;
import org.jspecify.annotations.Nullable;

/// The network between the nodes: a relay before each peer port. In a partition, it holds the bytes
/// back and leaves the connections open, as lost packets do. Clients still reach every node.
public final class PeerRelays implements AutoCloseable {
    private static final Pattern PROCESS = Pattern.compile("pid=(\\d+)");
    private static final Duration POLL = Duration.ofMillis(50);

    private final Map<Address, ServerSocket> listeners = new HashMap<>();
    private volatile @Nullable IsolatedNode isolated;

    private record IsolatedNode(Address peer, long pid) {}

    /// Returns the address of the relay for a peer port.
    public Address routeTo(Address peer) {
        return new Address(peer.host(),
                listeners.computeIfAbsent(peer, this::listen).getLocalPort());
    }

    public void isolate(Address peer, long pid) {
        isolated = new IsolatedNode(peer, pid);
    }

    public void heal() {
        isolated = null;
    }

    private ServerSocket listen(Address peer) {
        try {
            var listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
            Thread.ofPlatform().daemon().start(() -> accept(listener, peer));
            return listener;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void accept(ServerSocket listener, Address peer) {
        try {
            while (true) {
                var dialer = listener.accept();
                Thread.ofPlatform().daemon().start(() -> relay(dialer, peer));
            }
        } catch (IOException ignored) {
            // The test has ended.
        }
    }

    private void relay(Socket dialer, Address peer) {
        try (dialer; var target = new Socket(peer.host(), peer.port())) {
            long pid = processOf(dialer);
            BooleanSupplier isCut = () -> isolates(peer, pid);
            Thread.ofPlatform().daemon().start(() -> copy(target, dialer, isCut));
            copy(dialer, target, isCut);
        } catch (IOException ignored) {
            // One of the nodes is down.
        }
    }

    private boolean isolates(Address target, long dialerPid) {
        var node = isolated;
        return node != null && (node.pid == dialerPid || node.peer.equals(target));
    }

    /// All nodes dial from one IP address, and TLS hides their names.
    private static long processOf(Socket dialer) throws IOException {
        var ss = new ProcessBuilder("ss", "-Htnp",
                "sport = :" + dialer.getPort() + " and dport = :" + dialer.getLocalPort()).start();
        try (var output = ss.getInputStream()) {
            var found = PROCESS.matcher(new String(output.readAllBytes(), UTF_8));
            if (!found.find()) throw new IOException("the dialer has gone");
            return Long.parseLong(found.group(1));
        }
    }

    private static void copy(Socket from, Socket to, BooleanSupplier isCut) {
        var buffer = new byte[65_536];
        try (from; to) {
            to.setTcpNoDelay(true);
            while (true) {
                int count = from.getInputStream().read(buffer);
                while (isCut.getAsBoolean())
                    LockSupport.parkNanos(POLL.toNanos());
                if (count < 0) return;
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException ignored) {
            // The other direction has closed both sockets.
        }
    }

    @Override
    public void close() throws IOException {
        heal();
        for (var listener : listeners.values())
            listener.close();
    }
}
