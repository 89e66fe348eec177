package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.jspecify.annotations.Nullable;

/// Starts three servers of each system that Bellwether is compared with.
final class Peers {
    private static final Duration START_MAX = Duration.ofMinutes(1);
    private static final Duration REPORT_MAX = Duration.ofSeconds(2);
    private static final String HOST = "127.0.0.1";

    private final Launcher launcher;
    private final DiskModel disks;

    Peers(Launcher launcher) {
        this(launcher, DiskModel.SLEEP);
    }

    /// @param disks those of a deployed Redis
    Peers(Launcher launcher, DiskModel disks) {
        this.launcher = launcher;
        this.disks = disks;
    }

    /// Returns the command that runs a class of the benchmarks.
    static List<String> java() {
        return List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx2g",
                "-XX:+UseG1GC", "-XX:+UseCompactObjectHeaders",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp",
                System.getProperty("java.class.path"));
    }

    /// The counterpart of [BellNodes#startDeployed]: TLS to the clients and to the replicas, a
    /// login, and slowed disks.
    ///
    /// @param program `redis-server` or `valkey-server`
    /// @param sync    the value of `appendfsync`
    ServerGroup deployedRedis(String name, String program, String sync) {
        var directory = launcher.newDirectory();
        var key = directory.resolve("key.pem");
        var certificate = directory.resolve("certificate.pem");
        launcher.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=redis", "-addext",
                "subjectAltName=IP:" + HOST, "-keyout", key, "-out", certificate);
        var login = TlsLogin.of("benchmark", certificate);
        var secure = List.of("--port", 0, "--tls-cert-file", certificate, "--tls-key-file", key,
                "--tls-ca-cert-file", certificate, "--tls-auth-clients", "no", "--tls-replication",
                "yes", "--user", TlsLogin.USER, "on", ">" + login.password(), "~*", "&*", "+@all");
        return primaryWithReplicas(name, disks, _ -> List.of(redisCommand(program, sync), secure),
                login);
    }

    ServerGroup deployedRedisWithoutTls(String name, String program, String sync) {
        return primaryWithReplicas(name, disks, _ -> redisCommand(program, sync), null);
    }

    private static List<String> redisCommand(String program, String sync) {
        return List.of(program, "--save", "", "--appendonly", "yes", "--appendfsync", sync,
                "--repl-diskless-sync-delay", "0");
    }

    /// Redis with `appendfsync always`, and three Sentinels with Bellwether's election timeout.
    ServerGroup redisWithSentinels(String name, FsyncDelay primaryDisk) throws IOException {
        var command = redisCommand("redis-server", "always");
        var servers = primaryWithReplicas(name, DiskModel.LOCAL,
                i -> i == 0 ? List.of(primaryDisk.prefix(), command) : command, null);
        int port = launcher.newPorts();
        for (int i = 0; i < 3; i++) {
            var config = Files.writeString(launcher.newDirectory().resolve("sentinel.conf"), """
                    sentinel monitor mymaster %s %d 2
                    sentinel down-after-milliseconds mymaster 1000
                    """.formatted(HOST, servers.port()));
            launcher.start("redis-server", config, "--sentinel", "--port", port + i, "--bind",
                    HOST);
        }
        Polling.await("the Sentinels", START_MAX,
                () -> RedisLine.answers(port, "INFO").contains("slaves=2,sentinels=3"));
        return servers;
    }

    /// One Redis that keeps its data only in memory.
    ServerGroup loneRedis(String name) {
        int port = launcher.newPorts();
        var server = launcher.start("redis-server", "--save", "", "--repl-diskless-sync-delay", "0",
                "--port", port, "--bind", HOST, "--dir", launcher.newDirectory());
        Polling.await(name, START_MAX, () -> RedisLine.answers(port, "PING").startsWith("+"));
        return new ServerGroup(name, port, List.of(server.process()), false);
    }

    private ServerGroup primaryWithReplicas(String name, DiskModel model,
            IntFunction<List<?>> command,
            @Nullable TlsLogin login) {
        int port = launcher.newPorts();
        var processes = new ArrayList<Process>();
        for (int i = 0; i < 3; i++) {
            int own = port + i;
            var disk = model.create(launcher);
            processes.add(launcher
                    .start(disk.prefix(), command.apply(i), login == null ? "--port" : "--tls-port",
                            own, "--bind", HOST, "--dir", disk.directory())
                    .process());
            var first = i == 0
                    ? new String[]{"PING"}
                    : new String[]{"SLAVEOF", HOST, Integer.toString(port)};
            Polling.await(name, START_MAX,
                    () -> RedisLine.answers(own, login, first).startsWith("+"));
        }
        Polling.await("the replicas of " + name, START_MAX,
                () -> IntStream.of(port + 1, port + 2).allMatch(each -> RedisLine
                        .answers(each, login, "INFO", "replication")
                        .contains("master_link_status:up")));
        return new ServerGroup(name, List.of(port), processes, login, false);
    }

    ServerGroup etcd(String name) {
        return etcdCluster(name).restore();
    }

    PeerCluster etcdCluster(String name) {
        int client = launcher.newPorts();
        int peer = launcher.newPorts();
        var directory = launcher.newDirectory();
        var cluster = IntStream.range(0, 3).mapToObj(i -> "e" + i + "=" + url(peer + i))
                .collect(Collectors.joining(","));
        return new PeerCluster(name, client, false,
                i -> launcher.start("etcd", "--name", "e" + i, "--data-dir",
                        directory.resolve("e" + i), "--listen-client-urls", url(client + i),
                        "--advertise-client-urls", url(client + i), "--listen-peer-urls",
                        url(peer + i), "--initial-advertise-peer-urls", url(peer + i),
                        "--initial-cluster", cluster),
                new PeerCluster.Probe(port -> () -> metricsOf(port), "\netcd_server_has_leader 1",
                        "\netcd_server_is_leader 1"));
    }

    private static String metricsOf(int port) throws IOException {
        var connection = URI.create(url(port) + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout((int) REPORT_MAX.toMillis());
        try (var in = connection.getInputStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    /// The times are those of ZooKeeper's sample configuration. Its admin server would need Jetty.
    PeerCluster zooKeeper(String name) throws IOException {
        int client = launcher.newPorts();
        int peer = launcher.newPorts();
        int election = launcher.newPorts();
        var members = IntStream.range(0, 3)
                .mapToObj(i -> "server.%d=%s:%d:%d".formatted(i + 1, HOST, peer + i, election + i))
                .collect(Collectors.joining("\n"));
        var configs = new ArrayList<Path>();
        for (int i = 0; i < 3; i++) {
            var directory = launcher.newDirectory();
            Files.writeString(directory.resolve("myid"), Integer.toString(i + 1));
            configs.add(Files.writeString(directory.resolve("zoo.cfg"), """
                    tickTime=2000
                    initLimit=10
                    syncLimit=5
                    admin.enableServer=false
                    dataDir=%s
                    clientPortAddress=%s
                    clientPort=%d
                    %s
                    """.formatted(directory, HOST, client + i, members)));
        }
        return new PeerCluster(name, client, true,
                i -> launcher.start(java(), QuorumPeerMain.class.getName(), configs.get(i)),
                new PeerCluster.Probe(port -> () -> summaryOf(port), "Mode: ", "Mode: leader"));
    }

    private static String summaryOf(int port) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) REPORT_MAX.toMillis());
            socket.getOutputStream().write("srvr".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    static String url(int port) {
        return "http://" + HOST + ":" + port;
    }
}
