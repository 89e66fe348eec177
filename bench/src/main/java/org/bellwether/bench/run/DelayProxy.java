package org.bellwether.bench.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.IntStream;

/// Passes connections on loopback on to other ports, and delays their bytes in both directions, as
/// a long line does. Up to 1,024 reads are on the way together in each direction.
///
///     DelayProxy ROUND_TRIP_MILLIS PORT:TARGET_PORT …
public final class DelayProxy {
    private static final int READ_BYTES_MAX = 64 * 1024;
    private static final int READS_MAX = 1024;
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    /// The bytes of one read. No bytes stand for the end of the stream.
    @SuppressWarnings("ArrayRecordComponent") // They are neither compared nor changed.
    private record Chunk(byte[] bytes, long dueNanos) {}

    private final Duration oneWay;

    private DelayProxy(Duration oneWay) {
        this.oneWay = oneWay;
    }

    /// Starts a proxy, and returns the first of its ports, which lead to the targets in their
    /// order.
    static int start(Launcher launcher, Duration roundTrip, List<Integer> targets) {
        int port = launcher.newPorts();
        var routes = IntStream.range(0, targets.size())
                .mapToObj(i -> port + i + ":" + targets.get(i));
        var proxy = launcher.start(Peers.java(), DelayProxy.class.getName(), roundTrip.toMillis(),
                routes.toList());
        Polling.await("the proxy", Duration.ofMinutes(1), () -> proxy.output().contains("ready"));
        return port;
    }

    static void main(String[] args) throws IOException {
        var proxy = new DelayProxy(Duration.ofMillis(Long.parseLong(args[0])).dividedBy(2));
        for (var route : Arrays.copyOfRange(args, 1, args.length)) {
            var ports = route.split(":", -1);
            var listener = new ServerSocket(Integer.parseInt(ports[0]), 0, HOST);
            int target = Integer.parseInt(ports[1]);
            Thread.ofPlatform().start(() -> proxy.accept(listener, target));
        }
        System.out.println("ready");
    }

    private void accept(ServerSocket listener, int target) {
        try (listener) {
            while (true) {
                var client = listener.accept();
                try {
                    var server = new Socket(HOST, target);
                    pass(client, server);
                    pass(server, client);
                } catch (IOException targetIsDown) {
                    client.close();
                }
            }
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private void pass(Socket from, Socket to) {
        var line = new ArrayBlockingQueue<Chunk>(READS_MAX);
        Thread.ofPlatform().start(() -> receive(from, line));
        Thread.ofPlatform().start(() -> deliver(line, to));
    }

    private void receive(Socket from, BlockingQueue<Chunk> line) {
        var buffer = new byte[READ_BYTES_MAX];
        try {
            int length;
            do {
                length = read(from, buffer);
                line.put(new Chunk(Arrays.copyOf(buffer, length),
                        System.nanoTime() + oneWay.toNanos()));
            } while (length > 0);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns 0 when the connection has ended, in whatever way.
    private static int read(Socket from, byte[] buffer) {
        try {
            return Math.max(0, from.getInputStream().read(buffer));
        } catch (IOException closed) {
            return 0;
        }
    }

    private static void deliver(BlockingQueue<Chunk> line, Socket to) {
        try (to) {
            to.setTcpNoDelay(true);
            for (var chunk = line.take(); chunk.bytes.length > 0; chunk = line.take()) {
                Thread.sleep(Duration.ofNanos(chunk.dueNanos - System.nanoTime()));
                to.getOutputStream().write(chunk.bytes);
            }
        } catch (IOException closed) {
            // The other direction sees the closed socket, and ends the connection.
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }
}
