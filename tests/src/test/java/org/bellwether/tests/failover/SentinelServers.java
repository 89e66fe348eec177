package org.bellwether.tests.failover;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.FaultyDisks;
import org.bellwether.transport.Ports;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.ClientKillParams;

/// Redis with two replicas and three Sentinels, configured to lose as little as it can. The
/// Sentinels never fail, and a server restarts as a replica.
final class SentinelServers implements ReplicatedServers {
    private static final String NAME = "mymaster";

    private final Path dir;
    private final FaultyDisks disks;
    private final int firstPort = Ports.row(4 * NODES.size());
    private final Map<Integer, BellProcess> byPort = new HashMap<>();

    SentinelServers(Path dir) throws IOException {
        this.dir = dir;
        this.disks = new FaultyDisks(dir);
        createCertificate();
        NODES.forEach(node -> startServer(node, 1));
        // The time after which a server counts as down is Bellwether's election timeout.
        sentinelPorts().forEach(port -> start(port, """
                sentinel monitor mymaster 127.0.0.1 %d 2
                sentinel down-after-milliseconds mymaster 1000
                sentinel failover-timeout mymaster 5000
                """.formatted(port(1)), "--sentinel"));
    }

    private void createCertificate() {
        var openssl = BellProcess.startAs(List.of("openssl"), "req", "-x509", "-newkey", "ec",
                "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=redis", "-addext",
                "subjectAltName=IP:127.0.0.1", "-keyout", keyFile().toString(), "-out",
                caFile().toString());
        assertEquals(0, openssl.awaitExit(), openssl::text);
    }

    /// All servers share one self-signed certificate.
    @Override
    public Path caFile() {
        return dir.resolve("redis.pem");
    }

    private Path keyFile() {
        return dir.resolve("redis.key");
    }

    private int port(int node) {
        return firstPort + node - 1;
    }

    private void startServer(int node, int leader) {
        start(port(node), """
                appendonly yes
                appendfsync always
                min-replicas-to-write 1
                min-replicas-max-lag 2
                repl-diskless-sync-delay 0
                """ + (node == leader ? "" : "replicaof 127.0.0.1 " + port(leader)));
    }

    private void start(int port, String settings, String... options) {
        try {
            var directory = Files.createDirectories(dir.resolve("redis-" + port));
            var file = Files.writeString(directory.resolve("redis.conf"),
                    """
                            bind 127.0.0.1
                            port %d
                            tls-port %d
                            tls-cert-file "%s"
                            tls-key-file "%s"
                            tls-ca-cert-file "%s"
                            tls-auth-clients no
                            tls-replication yes
                            user %s on >%s ~* &* +@all
                            dir "%s"
                            %s
                            """.formatted(checkPort(port), port, caFile(), keyFile(), caFile(),
                            USER, PASSWORD, directory,
                            settings));
            byPort.put(port, BellProcess.startAs(disks.wrapper(), Stream
                    .concat(Stream.of("redis-server", file.toString()), Stream.of(options))
                    .toArray(String[]::new)));
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    @Override
    public List<Integer> sentinelPorts() {
        return NODES.stream().map(node -> port(node) + NODES.size()).toList();
    }

    /// Only a primary with a replica gets clients, so a former primary gets none.
    @Override
    public String haProxyConfig(int port) {
        return """
                defaults
                  mode tcp
                  option redispatch
                  timeout connect 2s
                  timeout check 1s
                  timeout client 24d
                  timeout server 24d
                listen redis
                  bind 127.0.0.1:%d
                  option tcp-check
                  tcp-check send "INFO replication\\r\\n"
                  tcp-check expect rstring role:master[[:space:]]+connected_slaves:[1-9]
                  default-server ssl ca-file %s
                  default-server check inter 200ms rise 1 fall 1 on-marked-down shutdown-sessions
                """.formatted(port, caFile())
                + NODES.stream().map(this::haProxyServer).collect(joining());
    }

    private String haProxyServer(int node) {
        return "  server n%d 127.0.0.1:%d port %d\n".formatted(node, port(node),
                checkPort(port(node)));
    }

    /// Health checks use a port without TLS, because a busy machine cannot finish a handshake between
    /// two of them.
    private static int checkPort(int tlsPort) {
        return tlsPort + 2 * NODES.size();
    }

    private static boolean holdsAt(int port, Predicate<Jedis> condition) {
        try (var client = new Jedis("127.0.0.1", checkPort(port))) {
            return condition.test(client);
        } catch (JedisException notYet) {
            return false;
        }
    }

    private boolean holdsAtAllSentinels(Predicate<Jedis> condition) {
        return sentinelPorts().stream().allMatch(port -> holdsAt(port, condition));
    }

    @Override
    public int awaitLeader(List<Integer> among) {
        var found = new ArrayList<Integer>();
        Await.until("a primary among " + among,
                () -> found.addAll(among.stream().filter(this::leads).toList()));
        return found.getFirst();
    }

    private boolean leads(int node) {
        return holdsAtAllSentinels(sentinel -> sentinel.sentinelGetMasterAddrByName(NAME)
                .contains(Integer.toString(port(node))));
    }

    @Override
    public int awaitHealthy() {
        Await.until("two replicas",
                () -> holdsAt(port(awaitLeader(NODES)),
                        primary -> primary.info("replication").contains("good_slaves:2"))
                        && holdsAtAllSentinels(SentinelServers::canFailOver));
        return awaitLeader(NODES);
    }

    private static boolean canFailOver(Jedis sentinel) {
        var primary = sentinel.sentinelMaster(NAME);
        return "master".equals(primary.get("flags"))
                && "2".equals(primary.get("num-other-sentinels"))
                && sentinel.sentinelReplicas(NAME).stream()
                        .filter(replica -> "slave".equals(replica.get("flags"))).count() == 2;
    }

    private BellProcess process(int node) {
        return Objects.requireNonNull(byPort.get(port(node)));
    }

    @Override
    public void signal(int node, String name) {
        process(node).signal(name);
    }

    @Override
    public void restart(int node) {
        process(node).awaitExit();
        startServer(node, awaitLeader(ReplicatedServers.others(node)));
    }

    @Override
    public void handOver(int leader) {
        // A Sentinel can abort its failover on a busy machine. It refuses another one until then.
        Await.until("a failover", () -> {
            if (!leads(leader)) return true;
            holdsAt(sentinelPorts().getFirst(), it -> it.sentinelFailover(NAME).equals("OK"));
            return false;
        });
        demote(leader);
    }

    @Override
    public void resume(int node) {
        signal(node, "CONT");
        demote(node);
    }

    @Override
    public void stallDisk(int node, Runnable meanwhile) {
        boolean wasPrimary = leads(node);
        disks.stall(process(node), () -> {
            meanwhile.run();
            awaitLeader(ReplicatedServers.others(node));
        });
        if (wasPrimary) demote(node);
    }

    /// The Sentinels would leave a former primary to its clients for another ten seconds.
    private void demote(int node) {
        int leader = awaitLeader(ReplicatedServers.others(node));
        try (var client = new Jedis("127.0.0.1", checkPort(port(node)), Await.TIMEOUT_MILLIS)) {
            client.replicaof("127.0.0.1", port(leader));
            client.clientKill(ClientKillParams.clientKillParams().type(ClientType.NORMAL));
        }
    }

    @Override
    public void close() {
        byPort.values().forEach(BellProcess::close);
    }
}
