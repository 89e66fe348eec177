package org.bellwether.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures how long heavy commands hold a node's event loop: another client sends a `PING` every millisecond, and notes its
/// longest wait. Pauses of the JVM, as its safepoint log has them, are reported separately.
public final class PausesBench {
    private static final int MILLION = 1_000_000;
    private static final Pattern SAFEPOINT = Pattern.compile("^\\[(\\d+)ns].* Total: (\\d+) ns");

    private final int port;
    private final Path safepointLog;
    private final Client client;
    private final Queue<Span> waits = new ConcurrentLinkedQueue<>();

    /// In the time of [System#nanoTime], which all processes of a Linux machine share.
    private record Span(long from, long to) {
        long overlap(Span other) {
            return Math.max(0, Math.min(to, other.to) - Math.max(from, other.from));
        }
    }

    private interface Load {
        void run() throws IOException, InterruptedException;
    }

    private PausesBench(int port, Path safepointLog) throws IOException {
        this.port = port;
        this.safepointLog = safepointLog;
        this.client = new Client(port);
    }

    /// @param arguments the node's port for Redis clients, and its log of `-Xlog:safepoint:FILE:timenanos`
    public static void main(String[] arguments) throws Exception {
        var bench = new PausesBench(Integer.parseInt(arguments[0]), Path.of(arguments[1]));
        Thread.ofPlatform().daemon().start(bench::ping);
        System.out.println("| load | ms in all | longest wait, ms | without pauses of the JVM |");
        System.out.println("|---|---:|---:|---:|");
        bench.measure("none", () -> Thread.sleep(1_000));
        bench.measureHash();
        bench.measureCombinations();
        bench.measureOthers();
    }

    private void measureHash() throws Exception {
        measure("1,000 `HSET` of 1,000 fields", () -> {
            for (int i = 0; i < MILLION; i += 1_000)
                client.call("HSET hash" + words(i, 1_000, " f# v#"));
        });
        int[] round = {0};
        measure("`HSET` of 30,000 of these fields",
                () -> client.call("HSET hash" + words(0, 30_000, " f# " + round[0]++)));
        measure("`HMGET` of 60,000", "HMGET hash" + words(0, 60_000, " f#"));
        measure("`HGETALL` of 1,000,000", "HGETALL hash");
        measure("`RENAME` of 1,000,000, twice", "RENAME hash other", "RENAME other hash");
        measure("`DEL` of 1,000,000, and 2 s after it", () -> {
            client.call("DEL hash");
            Thread.sleep(2_000);
        });
    }

    private void measureCombinations() throws Exception {
        for (var set : List.of("a", "b"))
            client.call("SADD " + set + words(0, 40_000, " " + set + "#"));
        client.call("ZADD scores" + words(0, 12_000, " # m#"));
        client.call("RPUSH list" + words(0, 20_000, " #"));
        measure("`SUNIONSTORE` of 80,000", "SUNIONSTORE union a b");
        measure("`ZUNIONSTORE` of 12,000", "ZUNIONSTORE union 1 scores");
        measure("`SORT … STORE` of 20,000", "SORT list ALPHA STORE sorted");
    }

    private void measureOthers() throws Exception {
        measure("`SET` of 32 MiB", "SET long " + "x".repeat(32 << 20));
        measure("`GET` of 32 MiB", "GET long");
        for (int i = 0; i < MILLION / 4; i += 1_000)
            client.call("MSET" + words(i, 1_000, " k# #"));
        measure("`KEYS *` of 250,000", "KEYS *");
        measure("9,000 clients wait in `BLPOP`, and get an element", () -> {
            var waiting = new ArrayList<Client>();
            for (int i = 0; i < 9_000; i++) {
                waiting.add(new Client(port));
                waiting.getLast().send(Client.encode("BLPOP queue 0"));
            }
            client.call("RPUSH queue" + words(0, waiting.size(), " #"));
            for (var each : waiting) {
                each.skipReply();
                each.socket.close();
            }
        });
    }

    /// Repeats a pattern with a number in place of each `#`.
    private static String words(int first, int count, String pattern) {
        return IntStream.range(first, first + count)
                .mapToObj(i -> pattern.replace("#", Integer.toString(i))).collect(joining());
    }

    private void measure(String name, String... commands) throws Exception {
        var requests = Stream.of(commands).map(Client::encode).toList();
        Load load = () -> {
            for (var request : requests) {
                client.send(request);
                client.skipReply();
            }
        };
        // For the JIT compiler.
        load.run();
        measure(name, load);
    }

    private void measure(String name, Load load) throws Exception {
        System.gc();
        Thread.sleep(500);
        waits.clear();
        long began = System.nanoTime();
        load.run();
        long took = System.nanoTime() - began;
        Thread.sleep(200);
        var pauses = pauses();
        long longest = 0;
        long longestOwn = 0;
        for (var wait : List.copyOf(waits)) {
            long nanos = wait.to - wait.from;
            longest = Math.max(longest, nanos);
            longestOwn = Math.max(longestOwn,
                    nanos - pauses.stream().mapToLong(wait::overlap).sum());
        }
        System.out.printf(Locale.ROOT, "| %s | %,d | %d | %d |%n", name, took / MILLION,
                longest / MILLION, longestOwn / MILLION);
    }

    private List<Span> pauses() throws IOException {
        var pauses = new ArrayList<Span>();
        for (var line : Files.readAllLines(safepointLog)) {
            var found = SAFEPOINT.matcher(line);
            if (!found.find()) continue;
            long end = Long.parseLong(found.group(1));
            pauses.add(new Span(end - Long.parseLong(found.group(2)), end));
        }
        return pauses;
    }

    private void ping() {
        try {
            var pinger = new Client(port);
            var ping = Client.encode("PING");
            while (true) {
                long began = System.nanoTime();
                pinger.send(ping);
                pinger.skipReply();
                long end = System.nanoTime();
                if (end - began >= MILLION) waits.add(new Span(began, end));
                LockSupport.parkNanos(MILLION);
            }
        } catch (IOException failed) {
            System.err.println("PING has failed: " + failed);
            System.exit(1);
        }
    }

    private static final class Client {
        final Socket socket;
        private final DataInputStream in;

        Client(int port) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(60_000);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        }

        static byte[] encode(String command) {
            var words = command.split(" ", -1);
            var request = new StringBuilder().append('*').append(words.length).append("\r\n");
            for (var word : words)
                request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
            return request.toString().getBytes(UTF_8);
        }

        void call(String command) throws IOException {
            send(encode(command));
            skipReply();
        }

        void send(byte[] request) throws IOException {
            socket.getOutputStream().write(request);
        }

        /// @throws IOException if the reply is an error
        void skipReply() throws IOException {
            int type = in.readByte();
            var line = new StringBuilder();
            for (int next = in.readByte(); next != '\n'; next = in.readByte())
                line.append((char) next);
            if (type == '-') throw new IOException(line.toString());
            int length = type == '*' || type == '$' ? Integer.parseInt(line.toString().strip()) : 0;
            if (type == '$' && length >= 0) in.skipNBytes(length + 2L);
            for (int i = 0; type == '*' && i < length; i++)
                skipReply();
        }
    }
}
