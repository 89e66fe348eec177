package org.bellwether.tests.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.bellwether.api.Address;
import org.bellwether.server.directory.AccessFiles;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.SslOptions;
import redis.clients.jedis.SslVerifyMode;

/// Real clients of a secure cluster, as a user without channels or administration. Each verifies the node's certificate and
/// name against `ca.pem`. All libraries go through the same death of the leader, which keeps the test short.
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class SecureClientsTest {
    private static final String HOST = "127.0.0.1";
    private static final String USER = "app";
    private static final String PASSWORD = "password-of-app";
    private static final String MASTER = "mymaster";
    private static final String COUNTER = "app:counter";
    private static final Duration TIMEOUT = Duration.ofSeconds(6);
    private static final String PYTHON = "/usr/bin/python3";
    /// Writes with each kind of client, at the start and after each line of input.
    private static final String SCRIPT = """
            import logging, sys, time, redis, redis.cluster, redis.sentinel
            logging.disable()
            ca, user, password, single, sentinels, seed = sys.argv[1:]
            options = dict(username=user, password=password, ssl=True, ssl_ca_certs=ca,
                           ssl_cert_reqs='required', ssl_check_hostname=True, socket_timeout=6)
            addresses = [('127.0.0.1', int(port)) for port in sentinels.split(',')]
            clients = [
                redis.Redis('127.0.0.1', int(single), **options),
                redis.sentinel.Sentinel(addresses, sentinel_kwargs=options, **options)
                    .master_for('mymaster'),
                # Version 4.3.4 fails for good when the first of its startup nodes dies.
                redis.cluster.RedisCluster('127.0.0.1', int(seed), dynamic_startup_nodes=False,
                                           **options)]
            def write(client):
                deadline = time.monotonic() + 60
                while True:
                    try:
                        return client.set('app:python', 'v') and client.get('app:python') == b'v'
                    # Version 4.3.4 raises an IndexError once when a replica has become the master.
                    except (redis.RedisError, redis.exceptions.RedisClusterException, IndexError):
                        if time.monotonic() > deadline: raise
                        time.sleep(0.05)
            while True:
                print([write(client) for client in clients], flush=True)
                if not sys.stdin.readline(): break
            """;

    private TestCluster cluster;
    private Path ca;
    private Path trustStore;
    private Path pythonErrors;
    private final List<AutoCloseable> opened = new ArrayList<>();

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        cluster = TestCluster.secureWithRedis(dir);
        cluster.awaitLeader(cluster.nodes());
        cluster.nodes().forEach(cluster::awaitReady);
        ca = cluster.directory(1).resolve(AccessFiles.AUTHORITIES);
        Await.until("ca.pem", () -> Files.exists(ca));
        pythonErrors = dir.resolve("python.log");
        trustStore = dir.resolve("trusted.p12");
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (var in = Files.newInputStream(ca); var out = Files.newOutputStream(trustStore)) {
            store.setCertificateEntry("ca",
                    CertificateFactory.getInstance("X.509").generateCertificate(in));
            store.store(out, PASSWORD.toCharArray());
        }
        try (var admin = new redis.clients.jedis.Jedis(
                new HostAndPort(HOST, cluster.resp(follower()).port()),
                jedisConfig("admin", TestCluster.ADMIN_PASSWORD))) {
            // The Cluster client of redis-py begins with INFO.
            assertEquals("OK", admin.aclSetUser(USER, "on", ">" + PASSWORD, "~app:*", "~shared:*",
                    "+@read", "+@write", "+info"));
            admin.mset("a", "1", "app:listed", "1", "other", "1", "shared:listed", "1", "z", "1");
        }
        cluster.awaitLevel();
    }

    @AfterAll
    void stop() throws Exception {
        try {
            for (var each : opened.reversed())
                each.close();
        } finally {
            cluster.close();
        }
    }

    private int follower() {
        return cluster.others(cluster.awaitLeader(cluster.nodes())).getFirst();
    }

    private <T extends AutoCloseable> T closeLater(T client) {
        opened.add(client);
        return client;
    }

    // Programs.

    private static boolean isInstalled(String program) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    private static String run(List<String> command) throws Exception {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        process.waitFor();
        return output.strip();
    }

    private String redisCli(Address node, String words) throws Exception {
        var command = new ArrayList<>(List.of("redis-cli", "--tls", "--cacert", ca.toString(), "-h",
                HOST, "-p", Integer.toString(node.port()), "--user", USER, "--pass", PASSWORD,
                "--no-auth-warning"));
        command.addAll(List.of(words.split(" ", -1)));
        return run(command);
    }

    private String curl(int node, String key) throws Exception {
        return run(List.of("curl", "-sS", "--noproxy", "*", "--cacert", ca.toString(), "-u",
                USER + ":" + PASSWORD, "-w", " %{http_code}",
                "https://" + cluster.http(node) + "/v1/kv/" + key));
    }

    @Test
    @Order(1)
    void redisCliWorksOnBothPorts() throws Exception {
        assumeTrue(isInstalled("redis-cli"), "redis-cli is not on the PATH");
        int node = follower();
        assertEquals("app:listed\nshared:listed", redisCli(cluster.resp(node), "--scan"));
        assertEquals("OK", redisCli(cluster.respCluster(node), "-c SET app:cli v"));
        assertEquals("v", redisCli(cluster.resp(node), "-3 GET app:cli"));
        assertTrue(redisCli(cluster.resp(node), "GET other").startsWith("NOPERM"));
        assertEquals("ERR this port takes TLS only", run(List.of("redis-cli", "-h", HOST, "-p",
                Integer.toString(cluster.resp(node).port()), "PING")));
    }

    @Test
    @Order(2)
    void curlHasThePermissionsThatAclHasGiven() throws Exception {
        assumeTrue(isInstalled("curl"), "curl is not on the PATH");
        assertEquals("1 200", curl(follower(), "app:listed"));
        assertTrue(curl(follower(), "other").endsWith(" 403"));
    }

    // Libraries.

    private DefaultJedisClientConfig jedisConfig(String user, String password) {
        return DefaultJedisClientConfig.builder().user(user).password(password)
                .timeoutMillis((int) TIMEOUT.toMillis())
                .sslOptions(SslOptions.builder().trustStoreType("PKCS12")
                        .truststore(trustStore.toFile(), PASSWORD.toCharArray())
                        .sslVerifyMode(SslVerifyMode.FULL).build())
                .build();
    }

    private Set<HostAndPort> all(IntFunction<Address> port) {
        return cluster.nodes().stream().map(node -> new HostAndPort(HOST, port.apply(node).port()))
                .collect(Collectors.toSet());
    }

    private List<Supplier<Long>> jedisClients(RedisClient single) {
        var config = jedisConfig(USER, PASSWORD);
        var bySentinel = closeLater(RedisSentinelClient.builder().masterName(MASTER)
                .sentinels(all(cluster::resp)).clientConfig(config).sentinelClientConfig(config)
                .build());
        var byCluster = closeLater(RedisClusterClient.builder().nodes(all(cluster::respCluster))
                .clientConfig(config).build());
        return List.of(() -> single.incr(COUNTER), () -> bySentinel.incr(COUNTER),
                () -> byCluster.incr(COUNTER));
    }

    private static RedisURI uri(Address node) {
        return RedisURI.Builder.redis(HOST, node.port()).withSsl(true).withVerifyPeer(true)
                .withAuthentication(USER, PASSWORD).withTimeout(TIMEOUT).build();
    }

    private List<Supplier<Long>> lettuceClients(int node) {
        var trust = io.lettuce.core.SslOptions.builder().trustManager(ca.toFile()).build();
        var library = closeLater(io.lettuce.core.RedisClient.create());
        library.setOptions(ClientOptions.builder().sslOptions(trust).build());
        var single = library.connect(uri(cluster.resp(node))).sync();

        var sentinels = RedisURI.builder().withSentinelMasterId(MASTER).withSsl(true)
                .withAuthentication(USER, PASSWORD).withTimeout(TIMEOUT);
        cluster.nodes().forEach(each -> sentinels.withSentinel(uri(cluster.resp(each))));
        var bySentinel = MasterReplica.connect(library, StringCodec.UTF8, sentinels.build()).sync();

        var clusterLibrary = closeLater(io.lettuce.core.cluster.RedisClusterClient.create(
                library.getResources(),
                cluster.nodes().stream().map(each -> uri(cluster.respCluster(each))).toList()));
        clusterLibrary.setOptions(ClusterClientOptions.builder().sslOptions(trust)
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enablePeriodicRefresh(Duration.ofSeconds(1)).build())
                .build());
        var byCluster = clusterLibrary.connect().sync();
        return List.of(() -> single.incr(COUNTER), () -> bySentinel.incr(COUNTER),
                () -> byCluster.incr(COUNTER));
    }

    private String sentinelPorts() {
        return cluster.nodes().stream().map(node -> Integer.toString(cluster.resp(node).port()))
                .collect(Collectors.joining(","));
    }

    private Process startPython(int node) throws IOException {
        var python = new ProcessBuilder(PYTHON, "-c", SCRIPT, ca.toString(), USER, PASSWORD,
                Integer.toString(cluster.resp(node).port()), sentinelPorts(),
                Integer.toString(cluster.respCluster(node).port()))
                .redirectError(pythonErrors.toFile()).start();
        opened.add(python::destroyForcibly);
        return python;
    }

    private void expectWrites(Process python) throws IOException {
        assertEquals("[True, True, True]", python.inputReader(UTF_8).readLine(),
                Files.readString(pythonErrors));
    }

    @Test
    @Order(3)
    void clientsGoOnAfterTheLeaderIsKilled() throws Exception {
        int node = follower();
        boolean hasPython = Files.isExecutable(Path.of(PYTHON))
                && run(List.of(PYTHON, "-c", "import redis")).isEmpty();
        var python = hasPython ? startPython(node) : null;
        if (python != null) expectWrites(python);
        var single = closeLater(RedisClient.builder()
                .hostAndPort(HOST, cluster.resp(node).port())
                .clientConfig(jedisConfig(USER, PASSWORD)).build());
        var clients = new ArrayList<>(jedisClients(single));
        clients.addAll(lettuceClients(node));

        // After a lost connection, the libraries send a command again, although it may have been applied.
        int killed = Counting.throughFailover(cluster, clients, () -> single.get(COUNTER),
                clients.size());

        if (isInstalled("redis-cli"))
            assertEquals("OK", redisCli(cluster.respCluster(node), "-c SET app:cli w"));
        if (isInstalled("curl")) assertEquals("1 200", curl(node, "app:listed"));
        if (python != null) {
            python.outputWriter(UTF_8).append('\n').flush();
            expectWrites(python);
        }
        for (int survivor : cluster.others(killed))
            assertFalse(cluster.text(survivor).contains("\tat "), cluster.text(survivor));
        assumeTrue(hasPython, "python3-redis is not installed: it was not tried");
    }
}
