package org.bellwether.tests.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.bellwether.api.Address;

/// One plain address that passes each connection on, byte for byte, to the first node that accepts it.
///
/// It counts the pops that got no reply, or `UNKNOWN`. That needs clients that send a pop by itself, outside a pipeline.
public final class LoadBalancer implements AutoCloseable {
    /// Sidekiq pops its scheduled jobs with a script. A pop of Celery ends with a transaction that notes the job as taken.
    private static final Pattern POP = Pattern
            .compile("(?i)\r\n(brpop|evalsha|zadd\r\n\\$13\r\nunacked_index)\r\n");

    private final ServerSocket listener;
    private final List<Address> nodes;
    private final Dialer dialer;
    private final AtomicInteger unansweredPops = new AtomicInteger();

    /// Opens a connection on which a client can send its first command.
    interface Dialer {
        Dialer PLAIN = node -> new Socket(node.host(), node.port());

        Socket dial(Address node) throws IOException;
    }

    public LoadBalancer(List<Address> nodes) {
        this(nodes, Dialer.PLAIN);
    }

    LoadBalancer(List<Address> nodes, Dialer dialer) {
        this.dialer = dialer;
        this.nodes = nodes;
        try {
            this.listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
        Thread.startVirtualThread(this::accept);
    }

    public String port() {
        return Integer.toString(listener.getLocalPort());
    }

    int unansweredPops() {
        return unansweredPops.get();
    }

    private void accept() {
        try {
            while (true) {
                var client = listener.accept();
                Thread.startVirtualThread(() -> serve(client));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private void serve(Socket client) {
        var popping = new AtomicBoolean();
        try (client; var node = connect()) {
            Thread.startVirtualThread(() -> copy(client, node, request -> {
                if (POP.matcher(request).find()) popping.set(true);
            }));
            copy(node, client, reply -> {
                if (reply.endsWith("+OK\r\n") || reply.endsWith("+QUEUED\r\n")) return;
                if (popping.getAndSet(false) && reply.contains("-UNKNOWN"))
                    unansweredPops.incrementAndGet();
            });
        } catch (IOException noNode) {
            // The client sees a closed connection.
        }
        if (popping.get()) unansweredPops.incrementAndGet();
    }

    private Socket connect() throws IOException {
        for (var node : nodes) {
            try {
                return dialer.dial(node);
            } catch (IOException dead) {
                // The next node may be alive.
            }
        }
        throw new IOException("no node accepts connections");
    }

    private static void copy(Socket from, Socket to, Consumer<String> observer) {
        var buffer = new byte[16_384];
        try (from; to) {
            to.setTcpNoDelay(true);
            var in = from.getInputStream();
            for (int length = in.read(buffer); length > 0; length = in.read(buffer)) {
                observer.accept(new String(buffer, 0, length, ISO_8859_1));
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException closed) {
            // Either side may end the connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
