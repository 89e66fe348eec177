package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/// Measures many watchers of one prefix, on Bellwether and on the gateway of etcd. Each has a connection
/// of its own to the leader.
final class WatchBench {
    /// A node takes 10,000 connections, and the writer needs one.
    private static final int WATCHERS = 9_990;
    private static final int SINGLE_WRITES = 15;
    private static final int BURST_WRITES = 200;
    private static final long ROUND_NANOS_MAX = Duration.ofMinutes(5).toNanos();
    private static final Protocol BELLWETHER = new Protocol(
            "GET /v1/watch?prefix=w/ HTTP/1.1\r\nHost: bench\r\n\r\n", "\"ready\"", "\"w/k\"",
            RawHttp.put("w/k", "value"));
    private static final Protocol ETCD = new Protocol(
            post("watch", "{\"create_request\":{\"key\":\"dy8=\",\"range_end\":\"dzA=\"}}"),
            "\"created\"", "\"dy9r\"",
            post("kv/put", "{\"key\":\"dy9r\",\"value\":\"dmFsdWU=\"}").getBytes(ISO_8859_1));

    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocate(64 * 1024);

    /// @param ready occurs once when a watch has begun
    /// @param event occurs once in each event
    private record Protocol(String watch, String ready, String event, byte[] put) {}

    private record Figures(double eventsPerSecond, double delayMillis) {}

    private WatchBench() throws IOException {}

    private static String post(String path, String body) {
        return "POST /v3/" + path + " HTTP/1.1\r\nHost: bench\r\nContent-Length: " + body.length()
                + "\r\n\r\n" + body;
    }

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        if (!Launcher.isInstalled("etcd")) {
            System.err.println("watches are left out: they need etcd");
            return;
        }
        var nodes = new BellNodes(launcher, options.home());
        nodes.startAll("bellwether");
        var ours = new WatchBench().run(nodes.httpPort(), BELLWETHER);
        var theirs = new WatchBench().run(new Peers(launcher).etcd("etcd").port(), ETCD);
        page.put("watchers", ResultTable.whole(WATCHERS));
        page.put("watches", new ResultTable("figure", "Bellwether", "etcd", "ratio")
                .add("events /s", ResultTable.whole(ours.eventsPerSecond),
                        ResultTable.whole(theirs.eventsPerSecond),
                        ResultTable.hundredths(ours.eventsPerSecond / theirs.eventsPerSecond))
                .add("delay, ms", ResultTable.whole(ours.delayMillis),
                        ResultTable.whole(theirs.delayMillis),
                        ResultTable.hundredths(ours.delayMillis / theirs.delayMillis)));
    }

    private Figures run(int port, Protocol protocol) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (selector; var writer = new Socket(address.getAddress(), port)) {
            try {
                for (int i = 0; i < WATCHERS; i++) {
                    var channel = SocketChannel.open(address);
                    channel.write(ByteBuffer.wrap(protocol.watch.getBytes(ISO_8859_1)));
                    channel.configureBlocking(false).register(selector, SelectionKey.OP_READ,
                            new int[1]);
                    await(protocol.ready, 1);
                }
                secondsFor(BURST_WRITES, writer, protocol);
                var delays = new double[SINGLE_WRITES];
                for (int i = 0; i < delays.length; i++)
                    delays[i] = 1_000 * secondsFor(1, writer, protocol);
                Arrays.sort(delays);
                return new Figures(
                        BURST_WRITES * WATCHERS / secondsFor(BURST_WRITES, writer, protocol),
                        delays[delays.length / 2]);
            } finally {
                for (var key : selector.keys())
                    key.channel().close();
            }
        }
    }

    /// Returns the time until each watcher has so many writes, which are sent one after the other.
    private double secondsFor(int writes, Socket writer, Protocol protocol) throws IOException {
        long began = System.nanoTime();
        var writing = CompletableFuture.runAsync(() -> {
            try {
                for (int i = 0; i < writes; i++) {
                    writer.getOutputStream().write(protocol.put);
                    int status = RawHttp.status(writer.getInputStream());
                    if (status >= 300) throw new IllegalStateException("a write has got " + status);
                }
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        });
        await(protocol.event, (long) writes * WATCHERS);
        writing.join();
        return (System.nanoTime() - began) / 1e9;
    }

    /// Reads until a text has arrived so often on all connections together.
    private void await(String text, long times) throws IOException {
        long began = System.nanoTime();
        for (long seen = 0; seen < times; selector.selectedKeys().clear()) {
            if (System.nanoTime() - began > ROUND_NANOS_MAX)
                throw new IOException("events are missing");
            selector.select(1_000);
            for (var key : selector.selectedKeys()) {
                int length = ((SocketChannel) key.channel()).read(buffer.clear());
                if (length < 0) throw new EOFException("a watch has ended");
                var matched = (int[]) key.attachment();
                for (int i = 0; i < length; i++) {
                    byte next = buffer.get(i);
                    matched[0] = next == text.charAt(matched[0])
                            ? matched[0] + 1
                            : next == '"' ? 1 : 0;
                    if (matched[0] == text.length()) seen++;
                    matched[0] %= text.length();
                }
            }
        }
    }
}
