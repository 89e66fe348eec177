package org.bellwether.tests.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;
import org.bellwether.transport.Ports;

/// An HTTP proxy with a password. All its tunnels lead to one port on loopback.
final class TunnelProxy implements AutoCloseable {
    private static final String AUTHORIZATION = "Proxy-Authorization: Basic "
            + Base64.getEncoder().encodeToString("user:p@ss+".getBytes(UTF_8));

    final AtomicInteger tunnels = new AtomicInteger();
    private final int targetPort;
    private final ServerSocket server;

    TunnelProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        server = new ServerSocket(Ports.row(1), 0, InetAddress.getLoopbackAddress());
        Thread.startVirtualThread(this::serveNext);
    }

    String url() {
        return "http://user:p%40ss+@127.0.0.1:" + server.getLocalPort();
    }

    private void serveNext() {
        try (var client = server.accept()) {
            Thread.startVirtualThread(this::serveNext);
            var head = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                    .lines().takeWhile(line -> !line.isEmpty()).toList();
            boolean isAllowed = head.stream().anyMatch(AUTHORIZATION::equalsIgnoreCase);
            var status = isAllowed
                    ? "200 OK"
                    : "407 No\r\nProxy-Authenticate: Basic realm=\"test\"\r\nConnection: close";
            client.getOutputStream().write(("HTTP/1.1 " + status + "\r\n\r\n").getBytes(UTF_8));
            if (!isAllowed) return;
            tunnels.incrementAndGet();
            var target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
            Thread.startVirtualThread(() -> copy(target, client));
            copy(client, target);
        } catch (IOException ignored) {
            // The proxy or the client has closed.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException ignored) {
            // The other direction has closed the tunnel.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
