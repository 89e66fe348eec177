package org.bellwether.cli.serve;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Address;
import org.bellwether.api.Consistency;
import org.bellwether.api.RespAddresses;
import org.bellwether.cli.options.Durations;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.server.Server;
import org.bellwether.server.config.MemoryLimit;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.folder.Bootstrap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Trains the JVM's ahead-of-time cache (JEP 483, 515): runs a cluster with HTTP and Redis clients in this process for
/// some seconds. Nodes that start with the cache load classes faster, and compile hot methods at once.
@Command(name = "rehearse", hidden = true,
        description = "Runs a small cluster under load in this process, to train the JVM's cache.")
public final class RehearseCommand implements Runnable {
    private static final int NODES = 3;
    private static final int CLIENTS = 24;
    private static final int OTHERS_EVERY = 50;
    private static final String VALUE = "bellwether-0123-".repeat(8);
    /// Commands that clients send less often than `GET` and `SET`. The first of each kind should be fast, too.
    private static final List<String> OTHER_COMMANDS = List.of("MSET k1 1 k2 2 k3 3",
            "MGET k1 k2 k3 none", "EXISTS k1 k2", "MULTI", "SET k1 1", "INCR k1", "GET k1", "EXEC",
            "WATCH k1", "UNWATCH", "KEYS k1*", "SCAN 0 MATCH k2* COUNT 50", "DBSIZE",
            "INCRBY counter 5", "APPEND text more", "STRLEN text", "SET lock x NX PX 500",
            "SETEX short 1 x", "EXPIRE k2 100", "TTL k2", "PERSIST k2", "GETDEL k3", "DEL k1 k2",
            "PUBLISH news hello", "INFO", "PING");
    /// Uses what locks and rate limiters use.
    private static final String SCRIPT = """
            local count = tonumber(redis.call('get', KEYS[1]) or '0')
            if count >= tonumber(ARGV[1]) then return {0, redis.call('pttl', KEYS[1])} end
            redis.call('set', KEYS[1], count + 1, 'px', ARGV[2])
            return {1, cjson.decode(cjson.encode({n = count})).n}""";
    /// Scripts delay other writes a little, so few rounds have them.
    private static final int SCRIPT_EVERY = 5;
    private static final List<String> OTHER_PATHS = List.of("/v1/kv?prefix=h1&limit=20",
            "/v1/cluster", "/metrics", "/readyz");
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    @Option(names = "--dir", required = true, paramLabel = "DIR",
            description = "An empty folder for the nodes.")
    private Path dir = Path.of("");

    @Option(names = "--for", paramLabel = "TIME", converter = Durations.class,
            description = "Duration of the load (default: 8s).")
    private Duration duration = Duration.ofSeconds(8);

    private final AtomicBoolean ended = new AtomicBoolean();

    /// The addresses of one node.
    private record NodeAddresses(Address http, Address peer, Address resp) {}

    @Override
    public void run() {
        var servers = new ArrayList<Server>();
        try {
            var nodes = freeAddresses();
            for (var config : createCluster(nodes))
                servers.add(Server.start(config, why -> {
                    throw new IllegalStateException("a node stopped", why);
                }));
            runClients(nodes);
            CompilerPriority.lower();
        } catch (StartException | IOException failed) {
            throw new Failure(Exit.UNAVAILABLE, "no rehearsal: " + failed.getMessage());
        } finally {
            servers.forEach(Server::close);
        }
    }

    private List<ServerConfig> createCluster(List<NodeAddresses> nodes) throws StartException {
        var configs = new ArrayList<ServerConfig>();
        var founders = new ArrayList<Bootstrap.Founder>();
        for (var at : nodes) {
            var name = "n" + (configs.size() + 1);
            var storage = configs.size() == 1 ? StorageKind.MEMORY : StorageKind.ROCKSDB;
            var config = new ServerConfig(dir.resolve(name), at.http, at.peer, false)
                    .withStorage(storage).withMemory(MemoryLimit.ofMachine(storage))
                    .withResp(at.resp, null, Consistency.LINEARIZABLE, null);
            configs.add(config);
            founders.add(new Bootstrap.Founder(config.dir(), name, at.http, at.peer,
                    new RespAddresses(at.resp, null)));
        }
        Bootstrap.createCluster(founders);
        return configs;
    }

    /// Finds free ports. Another process could take one before the node binds it, but that is unlikely.
    private static List<NodeAddresses> freeAddresses() throws IOException {
        var sockets = new ArrayList<ServerSocket>();
        try {
            for (int i = 0; i < 3 * NODES; i++)
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            var nodes = new ArrayList<NodeAddresses>();
            for (int i = 0; i < NODES; i++) {
                nodes.add(new NodeAddresses(at(sockets.get(3 * i)), at(sockets.get(3 * i + 1)),
                        at(sockets.get(3 * i + 2))));
            }
            return nodes;
        } finally {
            for (var socket : sockets)
                socket.close();
        }
    }

    private static Address at(ServerSocket socket) {
        return new Address("127.0.0.1", socket.getLocalPort());
    }

    private void runClients(List<NodeAddresses> nodes) {
        awaitLeader(nodes.getFirst().resp);
        var clients = new ArrayList<Thread>();
        for (int i = 0; i < CLIENTS; i++) {
            int client = i;
            var at = nodes.get(i % NODES);
            clients.add(Thread.ofVirtual().start(() -> {
                try {
                    if (client % 4 == 3) {
                        sendHttp(at.http, client);
                    } else {
                        sendRedis(at.resp, client);
                    }
                } catch (IOException gone) {
                    // The node stopped. The other clients continue.
                }
            }));
        }
        LockSupport.parkNanos(duration.toNanos());
        ended.set(true);
        for (var client : clients) {
            try {
                client.join();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private static void awaitLeader(Address resp) {
        long deadline = System.nanoTime() + LEADER_TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            try (var socket = connect(resp)) {
                socket.getOutputStream().write(redis("SET", "first", "1"));
                var in = new BufferedInputStream(socket.getInputStream());
                if (skipReply(in)) return;
            } catch (IOException unavailable) {
                // Retried below.
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        throw new Failure(Exit.UNAVAILABLE, "no rehearsal: no leader was found");
    }

    private static Socket connect(Address to) throws IOException {
        var socket = new Socket(to.host(), to.port());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) READ_TIMEOUT.toMillis());
        return socket;
    }

    private void sendRedis(Address resp, int client) throws IOException {
        try (var socket = connect(resp)) {
            var in = new BufferedInputStream(socket.getInputStream());
            var out = socket.getOutputStream();
            var sha = loadScript(in, out);
            for (int round = 0; !ended.get(); round++) {
                var key = "k" + (client * 7919 + round) % 10_000;
                int pipelined = client % 3 == 0 && round % 4 == 0 ? 16 : 1;
                boolean writes = round % 2 == 0;
                byte[] request = writes ? redis("SET", key, VALUE) : redis("GET", key);
                for (int i = 0; i < pipelined; i++)
                    out.write(request);
                for (int i = 0; i < pipelined; i++)
                    skipReply(in);
                if (round % SCRIPT_EVERY == 0) {
                    out.write(round % OTHERS_EVERY == 0
                            ? redis("EVAL", SCRIPT, "1", "limit" + client, "20", "500")
                            : redis("EVALSHA", sha, "1", "limit" + client, "20", "500"));
                    skipReply(in);
                }
                if (round % OTHERS_EVERY == 0) {
                    for (var other : OTHER_COMMANDS)
                        out.write(redis(other.split(" ", -1)));
                    for (var _ : OTHER_COMMANDS)
                        skipReply(in);
                }
            }
        }
    }

    /// Returns the SHA-1 of the script; an empty text after an error.
    private static String loadScript(InputStream in, OutputStream out) throws IOException {
        out.write(redis("SCRIPT", "LOAD", SCRIPT));
        return line(in).startsWith("$") ? line(in) : "";
    }

    private static byte[] redis(String... words) {
        var request = new StringBuilder("*" + words.length + "\r\n");
        for (var word : words)
            request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        return request.toString().getBytes(US_ASCII);
    }

    /// @return false if the reply is an error
    private static boolean skipReply(InputStream in) throws IOException {
        var line = line(in);
        if (line.startsWith("$") && !line.equals("$-1"))
            in.skipNBytes(Integer.parseInt(line.substring(1)) + 2L);
        if (line.startsWith("*")) {
            for (int left = Integer.parseInt(line.substring(1)); left > 0; left--)
                skipReply(in);
        }
        return !line.startsWith("-");
    }

    private static String line(InputStream in) throws IOException {
        var line = new StringBuilder();
        while (true) {
            int next = in.read();
            if (next < 0) throw new EOFException("the node has closed the connection");
            if (next == '\n') return line.toString().stripTrailing();
            line.append((char) next);
        }
    }

    private void sendHttp(Address http, int client) throws IOException {
        try (var socket = connect(http)) {
            var in = new BufferedInputStream(socket.getInputStream());
            for (int round = 0; !ended.get(); round++) {
                var path = "/v1/kv/h" + (client * 7919 + round) % 10_000;
                var request = round % 2 == 0
                        ? "PUT " + path + " HTTP/1.1\r\nHost: a\r\nContent-Length: "
                                + VALUE.length() + "\r\n\r\n" + VALUE
                        : "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n";
                socket.getOutputStream().write(request.getBytes(US_ASCII));
                skipHttp(in);
                if (round % OTHERS_EVERY == 0) {
                    for (var other : OTHER_PATHS)
                        readAll(http, other);
                }
            }
        }
    }

    private static void readAll(Address http, String path) throws IOException {
        try (var socket = connect(http)) {
            socket.getOutputStream().write(("GET " + path
                    + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n").getBytes(US_ASCII));
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    private static void skipHttp(InputStream in) throws IOException {
        long body = 0;
        for (var line = line(in); !line.isEmpty(); line = line(in)) {
            if (line.regionMatches(true, 0, "content-length:", 0, 15))
                body = Long.parseLong(line.substring(15).strip());
        }
        in.skipNBytes(body);
    }
}
