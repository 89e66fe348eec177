package org.bellwether.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Locale;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures how long heavy commands hold a node's event loop: another client sends a `PING` every millisecond, and notes its
/// longest wait, and the most processor time that the loop's thread used during one wait. Linux updates that time every few
/// milliseconds, and a wait can span two turns.
public final class PausesBench {
    private static final int MILLION = 1_000_000;

    private final int port;
    private final RandomAccessFile loopStatistics;
    private final Client client;
    private final LongAccumulator longestWait = new LongAccumulator(Math::max, 0);
    private final LongAccumulator longestWork = new LongAccumulator(Math::max, 0);

    private interface Load {
        void run() throws IOException, InterruptedException;
    }

    private PausesBench(int port, String loopStatistics) throws IOException {
        this.port = port;
        this.loopStatistics = new RandomAccessFile(loopStatistics, "r");
        this.client = new Client(port);
    }

    /// @param arguments the node's port for Redis clients, and the file `schedstat` of its loop's thread
    public static void main(String[] arguments) throws Exception {
        var bench = new PausesBench(Integer.parseInt(arguments[0]), arguments[1]);
        Thread.ofPlatform().daemon().start(bench::ping);
        System.out.println("| load | ms in all | longest wait, ms | of which the loop computed |");
        System.out.println("|---|---:|---:|---:|");
        bench.measure("none", () -> Thread.sleep(1_000));
        bench.measureHash();
        bench.measureCombinations();
        bench.measureOthers();
        bench.measureWaits();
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
        for (int i = 0; i < 100_000; i += 10_000) {
            client.call("SADD a" + words(i, 10_000, " a# b#"));
            client.call("SADD b" + words(i, 10_000, " c# d#"));
            client.call("ZADD scores" + words(i / 2, 5_000, " # m#"));
            client.call("RPUSH list" + words(i, 10_000, " #"));
        }
        measure("`SUNIONSTORE` of 400,000", "SUNIONSTORE union a b");
        measure("`ZUNIONSTORE` of 50,000", "ZUNIONSTORE union 1 scores");
        measure("`SORT … STORE` of 100,000", "SORT list ALPHA STORE sorted");
    }

    private void measureOthers() throws Exception {
        measure("`SET` of 32 MiB", "SET long " + "x".repeat(32 << 20));
        measure("`GET` of 32 MiB", "GET long");
        for (int i = 0; i < MILLION / 4; i += 1_000)
            client.call("MSET" + words(i, 1_000, " k# #"));
        measure("`KEYS *` of 250,000", "KEYS *");
    }

    private void measureWaits() throws Exception {
        var waiting = new ArrayList<Client>();
        for (int i = 0; i < 9_000; i++)
            waiting.add(new Client(port));
        var pop = Client.encode("BLPOP queue 0");
        Load serve = () -> {
            for (var each : waiting)
                each.send(pop);
            client.call("RPUSH queue" + words(0, waiting.size(), " #"));
            for (var each : waiting)
                each.skipReply();
        };
        serve.run();
        measure("9,000 clients wait in `BLPOP`, and get an element", serve);
        measure("they close their connections", () -> {
            for (var each : waiting)
                each.socket.close();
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
        longestWait.reset();
        longestWork.reset();
        long began = System.nanoTime();
        load.run();
        long took = System.nanoTime() - began;
        Thread.sleep(200);
        System.out.printf(Locale.ROOT, "| %s | %,d | %d | %d |%n", name, took / MILLION,
                longestWait.get() / MILLION, longestWork.get() / MILLION);
    }

    private long loopNanos() throws IOException {
        var line = new byte[64];
        loopStatistics.seek(0);
        var text = new String(line, 0, loopStatistics.read(line), UTF_8);
        return Long.parseLong(text.substring(0, text.indexOf(' ')));
    }

    private void ping() {
        try {
            var pinger = new Client(port);
            var ping = Client.encode("PING");
            while (true) {
                long worked = loopNanos();
                long began = System.nanoTime();
                pinger.send(ping);
                pinger.skipReply();
                longestWait.accumulate(System.nanoTime() - began);
                longestWork.accumulate(loopNanos() - worked);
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
                request.append('$').append(word.length()).append("\r\n").append(word)
                        .append("\r\n");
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
