package org.bellwether.tests.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.api.RespAddresses;
import org.bellwether.api.Settings;
import org.bellwether.cli.Typed;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.client.ClusterStatus;
import org.bellwether.daemon.client.NodeClient.Answer;
import org.bellwether.daemon.options.DropInOption;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.server.config.MemoryLimit;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.directory.Bootstrap.Founder;
import org.bellwether.testing.Await;
import org.bellwether.transport.Ports;

/// A cluster of node processes on loopback, numbered from 1. By default there are three; more can join, and any can
/// leave.
///
/// A *steady* cluster has an election timeout that a stalled machine does not reach. Its leader
/// changes only if it hands over, or if its process ends. The others have the timing of production.
public final class TestCluster implements AutoCloseable {
    public static final String ADMIN_PASSWORD = "password-of-admin";
    private static final String STEADY_OPTION = "-D" + ServerConfig.ELECTION_MILLIS_PROPERTY
            + "=15000";

    private final Path dir;
    private final int room;
    private final int firstPort;
    private final List<String> options;
    private final Mode mode;
    /// Whether the nodes listen for Redis clients.
    private final boolean redis;
    private final boolean etcd;
    /// The nodes that clients use.
    private volatile List<Integer> nodes;
    private final Map<Integer, BellProcess> running = new ConcurrentSkipListMap<>();
    /// Maps the peer address of a node to the one that the others dial.
    private final UnaryOperator<Address> peerRoutes;
    /// The words before the command of each node.
    private final List<String> wrapper;
    /// Whether the cluster requires TLS and a login.
    private final boolean secure;
    private volatile HttpClient http;

    /// The protocols that the nodes serve.
    private enum Service {
        HTTP, REDIS, SECURE_REDIS, DROP_IN, ETCD, SECURE_ETCD
    }

    /// How the JVMs of the nodes run.
    private enum Mode {
        USUAL, DEBUGGABLE, STEADY, LARGE, ONE_GIGABYTE, FOUR_GIGABYTES;

        /// The nodes of a steady cluster are only slow. Others may be suspended, and then clients must
        /// move on.
        Duration requestTimeout() {
            return Duration.ofMillis(this == STEADY ? Await.TIMEOUT_MILLIS : 2_500);
        }

        List<String> jvmOptions() {
            return switch (this) {
                case USUAL -> List.of();
                case DEBUGGABLE -> List.of(Debugger.agent(false));
                case STEADY -> List.of(STEADY_OPTION);
                case ONE_GIGABYTE -> List.of("-XX:-UseSerialGC", "-XX:+UseG1GC", "-Xms64m",
                        "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=4",
                        "-XX:CompileCommand=quiet",
                        "-XX:CompilerDirectivesFile=src/test/resources/compile-ciphers.json",
                        "-Xmx" + MemoryLimit.heapBytes(1L << 30, StorageKind.ROCKSDB));
                case LARGE -> List.of("-Xmx2g", "-XX:TieredStopAtLevel=4");
                case FOUR_GIGABYTES -> List.of("-XX:-UseSerialGC", "-XX:+UseG1GC",
                        "-XX:TieredStopAtLevel=4",
                        "-Xmx" + MemoryLimit.heapBytes(4L << 30, StorageKind.ROCKSDB));
            };
        }
    }

    public TestCluster(Path dir) throws StartException {
        this(dir, 3, 3);
    }

    /// @param room    the maximum number of nodes
    /// @param options additional options for every node
    public TestCluster(Path dir, int founding, int room, String... options) throws StartException {
        this(dir, founding, room, false, options);
    }

    /// @param debuggable whether the nodes accept a [Debugger]
    public TestCluster(Path dir, int founding, int room, boolean debuggable, String... options)
            throws StartException {
        this(dir, founding, room, debuggable ? Mode.DEBUGGABLE : Mode.USUAL, Service.HTTP,
                List.of(options));
    }

    /// Starts a steady cluster of this many nodes.
    public static TestCluster steady(Path dir, int nodes) throws StartException {
        return new TestCluster(dir, nodes, nodes, Mode.STEADY, Service.HTTP, List.of());
    }

    /// Starts three nodes that listen for Redis clients.
    public static TestCluster withRedis(Path dir, String... options) throws StartException {
        return new TestCluster(dir, 3, 3, Mode.USUAL, Service.REDIS, List.of(options));
    }

    /// Like [#withRedis], with the heap for the largest writes, and the optimizing compiler.
    public static TestCluster largeWithRedis(Path dir, String... options) throws StartException {
        return new TestCluster(dir, 3, 3, Mode.LARGE, Service.REDIS, List.of(options));
    }

    /// Like [#withRedis], but steady.
    public static TestCluster steadyWithRedis(Path dir, String... options) throws StartException {
        return new TestCluster(dir, 3, 3, Mode.STEADY, Service.REDIS, List.of(options));
    }

    /// Like [#steadyWithRedis], with TLS and the user `admin`, whose password is [#ADMIN_PASSWORD].
    public static TestCluster secureWithRedis(Path dir) throws StartException {
        return new TestCluster(dir, 3, 3, Mode.STEADY, Service.SECURE_REDIS, List.of());
    }

    /// Like [#secureWithRedis], with the timing of production.
    ///
    /// @param peerRoutes maps the peer address of a node to the one that the others dial
    public static TestCluster secureForFaults(UnaryOperator<Address> peerRoutes,
            List<String> wrapper,
            Path dir, String... options) throws StartException {
        return new TestCluster(dir, 3, 3, Mode.USUAL, Service.SECURE_REDIS, List.of(options),
                peerRoutes, wrapper);
    }

    /// Like [#secureWithRedis], with the timing of production and the settings of `--drop-in`.
    public static TestCluster dropIn(Path dir, String... options) throws StartException {
        return new TestCluster(dir, 3, 3, Mode.USUAL, Service.DROP_IN, List.of(options));
    }

    /// Like [#dropIn], but steady.
    public static TestCluster steadyDropIn(Path dir, String... options) throws StartException {
        return new TestCluster(dir, 3, 3, Mode.STEADY, Service.DROP_IN, List.of(options));
    }

    /// Like [#dropIn], with the heap of `--memory-limit 4g`, and the optimizing compiler.
    public static TestCluster largeDropIn(Path dir) throws StartException {
        return new TestCluster(dir, 3, 3, Mode.FOUR_GIGABYTES, Service.DROP_IN, List.of());
    }

    /// Starts three nodes with ports for the clients of Redis and of etcd.
    public static TestCluster withEtcd(Path dir, String... options) throws StartException {
        return new TestCluster(dir, 3, 3, Mode.USUAL, Service.ETCD, List.of(options));
    }

    /// Like [#withEtcd], with more memory and the faster compiler.
    public static TestCluster largeWithEtcd(Path dir) throws StartException {
        return new TestCluster(dir, 3, 3, Mode.LARGE, Service.ETCD, List.of());
    }

    /// Like [#secureWithRedis], with ports for the clients of etcd too.
    public static TestCluster secureWithEtcd(Path dir, int nodes, String... options)
            throws StartException {
        return new TestCluster(dir, nodes, nodes, Mode.STEADY, Service.SECURE_ETCD,
                List.of(options));
    }

    /// Starts three secure nodes of 1 GB, with all protocols and the timing of production.
    ///
    /// @param peerRoutes maps the peer address of a node to the one that the others dial
    public static TestCluster secureBehind(UnaryOperator<Address> peerRoutes, Path dir,
            String... options) throws StartException {
        return new TestCluster(dir, 3, 3, Mode.ONE_GIGABYTE, Service.SECURE_ETCD,
                Stream.concat(Stream.of("--memory-limit", "1g"), Stream.of(options)).toList(),
                peerRoutes, List.of());
    }

    /// Like [#secureForFaults], with nodes of 512 MB, and room for more than the first three.
    public static TestCluster smallAndSecure(UnaryOperator<Address> peerRoutes, Path dir, int room)
            throws StartException {
        return new TestCluster(dir, 3, room, Mode.USUAL, Service.SECURE_REDIS,
                List.of("--memory-limit", "512m"), peerRoutes, List.of());
    }

    private TestCluster(Path dir, int founding, int room, Mode mode, Service service,
            List<String> options) throws StartException {
        this(dir, founding, room, mode, service, options, UnaryOperator.identity(), List.of());
    }

    private TestCluster(Path dir, int founding, int room, Mode mode, Service service,
            List<String> options, UnaryOperator<Address> peerRoutes, List<String> wrapper)
            throws StartException {
        this.wrapper = wrapper;
        this.peerRoutes = peerRoutes;
        this.dir = dir;
        this.mode = mode;
        this.redis = service != Service.HTTP;
        this.etcd = service == Service.ETCD || service == Service.SECURE_ETCD;
        this.secure = service == Service.SECURE_REDIS || service == Service.SECURE_ETCD
                || service == Service.DROP_IN;
        this.room = room;
        this.firstPort = Ports.row((etcd ? 5 : 4) * room);
        this.options = options;
        this.nodes = IntStream.rangeClosed(1, founding).boxed().toList();
        var founders = new ArrayList<Founder>();
        for (int node : nodes()) {
            founders.add(
                    new Founder(directory(node), "n" + node, http(node),
                            peerRoutes.apply(peer(node)),
                            redis
                                    ? new RespAddresses(resp(node), respCluster(node))
                                    : RespAddresses.NONE));
        }
        var client = newHttpClient();
        if (secure) {
            var initial = InitialSecurity.create(null, ADMIN_PASSWORD, true,
                    System.currentTimeMillis());
            Bootstrap.createCluster(founders, founding, initial.settings(),
                    service == Service.DROP_IN ? DropInOption.SETTINGS : Settings.DEFAULT);
            ClientTls.recognising(initial.token().fingerprint()).configure(client);
        } else {
            Bootstrap.createCluster(founders);
        }
        this.http = client.build();
        startAll();
        if (Boolean.getBoolean("bellwether.redeliver.all")) redeliverAll();
    }

    private HttpClient.Builder newHttpClient() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(mode.requestTimeout());
    }

    /// Trusts these CAs in its own requests from now on.
    public void trust(String pem) {
        var old = http;
        http = ClientTls.trusting(pem).configure(newHttpClient()).build();
        old.shutdown();
    }

    private void redeliverAll() {
        var edit = "{\"redeliver-all\": \"yes\"}".getBytes(UTF_8);
        Await.until("redelivery", () -> {
            try {
                return call(1, "PUT", "/v1/settings", edit).statusCode() == 200;
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    public List<Integer> nodes() {
        return nodes;
    }

    /// Returns the highest possible number of a node.
    public int room() {
        return room;
    }

    public List<Integer> others(int node) {
        return nodes().stream().filter(each -> each != node).toList();
    }

    public Path directory(int node) {
        return dir.resolve("n" + node);
    }

    public Address http(int node) {
        return new Address("127.0.0.1", firstPort + node - 1);
    }

    public Address peer(int node) {
        return new Address("127.0.0.1", firstPort + room + node - 1);
    }

    public Address resp(int node) {
        return new Address("127.0.0.1", firstPort + 2 * room + node - 1);
    }

    /// Returns the address for Redis Cluster clients.
    public Address respCluster(int node) {
        return new Address("127.0.0.1", firstPort + 3 * room + node - 1);
    }

    public Address etcd(int node) {
        return new Address("127.0.0.1", firstPort + 4 * room + node - 1);
    }

    public void start(int node) {
        run(node, List.of()).awaitLine("serving");
    }

    /// Starts a node that may exit before it serves.
    public void launch(int node) {
        run(node, List.of());
    }

    /// Starts a node that a test has ended, and waits until it is ready for the next test.
    public void restart(int node) {
        start(node);
        awaitReady(node);
    }

    /// Starts a node that is suspended from its first instruction until the debugger is armed.
    public Debugger startArmed(int node, KillPoint point) {
        var process = run(node, List.of(Debugger.agent(true)), List.of());
        return Debugger.arm(process, point);
    }

    /// Arms a debugger that suspends this node at the point.
    public Debugger arm(int node, KillPoint point) {
        return Debugger.arm(process(node), point);
    }

    private BellProcess run(int node, List<String> more) {
        return run(node, mode.jvmOptions(), more);
    }

    private BellProcess run(int node, List<String> jvm, List<String> more) {
        var args = new ArrayList<>(List.of("serve", "--dir", directory(node).toString()));
        args.addAll(options);
        if (redis) {
            args.addAll(List.of("--resp", resp(node).toString(), "--resp-cluster",
                    respCluster(node).toString()));
        }
        if (etcd) args.addAll(List.of("--etcd", etcd(node).toString()));
        args.addAll(more);
        var dialed = peerRoutes.apply(peer(node));
        if (!dialed.equals(peer(node))) {
            args.addAll(List.of("--advertise-peer", dialed.toString()));
            if (!more.contains("--peer")) args.addAll(List.of("--peer", peer(node).toString()));
        }
        var process = BellProcess.startIn(wrapper, jvm, args.toArray(String[]::new));
        running.put(node, process);
        return process;
    }

    /// Starts a new node that joins the others.
    public BellProcess join(int node, String name, String... more) {
        return run(node, Stream.concat(joining(node, name).stream(), Stream.of(more)).toList());
    }

    /// Like [#startArmed], for a new node.
    public Debugger joinArmed(int node, String name, KillPoint point, String... more) {
        var args = Stream.concat(joining(node, name).stream(), Stream.of(more)).toList();
        return Debugger.arm(run(node, List.of(Debugger.agent(true)), args), point);
    }

    private List<String> joining(int node, String name) {
        var contacts = nodes.stream().filter(other -> other != node)
                .map(other -> http(other).toString()).collect(Collectors.joining(","));
        return List.of("--join", contacts, "--name", name, "--http", http(node).toString(),
                "--peer", peer(node).toString());
    }

    /// Clients use this node, too. It must be ready.
    public void admit(int node) {
        awaitReady(node);
        var all = new ArrayList<>(nodes);
        all.add(node);
        nodes = List.copyOf(all);
    }

    /// Clients stop using this node.
    public void dismiss(int node) {
        nodes = others(node);
    }

    public void awaitReady(int node) {
        Await.until("n" + node + " to be ready", () -> isReady(node));
    }

    public boolean isReady(int node) {
        try {
            return call(node, "GET", "/readyz", new byte[0]).statusCode() == 200;
        } catch (IOException notYet) {
            return false;
        }
    }

    /// Returns the exit code of a node that ends by itself.
    public int awaitExit(int node) {
        int code = process(node).awaitExit();
        running.remove(node);
        return code;
    }

    /// Starts the nodes that do not run.
    public void startAll() {
        for (int node : nodes()) {
            if (!isRunning(node)) run(node, List.of());
        }
        running.values().forEach(process -> process.awaitLine("serving"));
    }

    /// `kill -9`. The process has ended when this returns.
    public void kill(int node) {
        process(node).close();
        running.remove(node);
    }

    /// Stops a node cleanly, with SIGTERM.
    public void stop(int node) {
        process(node).signal("TERM");
        awaitExit(node);
    }

    /// Kills all nodes at once, so that none notices the end of another.
    public void killAll() {
        for (var process : running.values()) {
            process.signal("KILL");
        }
        running.values().forEach(BellProcess::awaitExit);
        running.clear();
    }

    public BellProcess process(int node) {
        return Objects.requireNonNull(running.get(node), "n" + node + " does not run");
    }

    /// Returns the processes that were started and not stopped, by node. Any thread may call this.
    public Map<Integer, BellProcess> processes() {
        return new TreeMap<>(Map.copyOf(running));
    }

    public boolean isRunning(int node) {
        return running.containsKey(node);
    }

    /// Returns the output of a node since its last start.
    public String text(int node) {
        return process(node).text();
    }

    public void signal(int node, String name) {
        process(node).signal(name);
    }

    /// Waits until the given nodes agree on a leader among them, and returns it.
    public int awaitLeader(List<Integer> among) {
        var found = new int[1];
        Await.until("a leader among " + among, () -> {
            var names = among.stream().map(this::leaderAsSeenBy).distinct().toList();
            if (names.size() != 1 || names.getFirst().isEmpty()) return false;
            found[0] = Integer.parseInt(names.getFirst().substring(1));
            return among.contains(found[0]);
        });
        return found[0];
    }

    private String leaderAsSeenBy(int node) {
        try {
            return status(node).leaderName();
        } catch (IOException | Failure notNow) {
            return "";
        }
    }

    public ClusterStatus status(int node) throws IOException {
        var response = call(node, "GET", "/v1/cluster", new byte[0]);
        return ClusterStatus.of(
                new Answer(http(node), response.statusCode(), response.headers(), response.body()));
    }

    /// Waits until every node has applied the newest entry.
    public void awaitLevel() {
        Await.until("all nodes to catch up", () -> {
            try {
                var applied = new ArrayList<Long>();
                for (int node : nodes()) {
                    for (var row : status(node).members()) {
                        if (row.name().equals("n" + node)) applied.add(row.applied());
                    }
                }
                return applied.size() == nodes.size() && applied.stream().distinct().count() == 1;
            } catch (IOException | Failure notNow) {
                return false;
            }
        });
    }

    /// Compares the tables with `bell verify`, also while clients write. All members must run.
    public void expectEqualTables() {
        Await.until("tables to be compared", () -> {
            int code = Typed.exitCode("verify", "--node",
                    http(nodes().getFirst()).toString());
            if (code == Exit.UNAVAILABLE) return false;
            assertEquals(Exit.OK, code, "tables differ");
            return true;
        });
    }

    public HttpResponse<byte[]> call(int node, String method, String target, byte[] body)
            throws IOException {
        try {
            return http.send(request(node, method, target, body), BodyHandlers.ofByteArray());
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new IOException(ended);
        }
    }

    /// Writes a key, and repeats that after a timeout or an election, which a busy machine can cause.
    public void put(int node, String key, byte[] value) {
        Await.until("a write of " + key + " through n" + node, () -> {
            try {
                var answer = call(node, "PUT", "/v1/kv/" + key, value);
                if (answer.statusCode() == 503 || answer.statusCode() == 504) return false;
                assertTrue(answer.statusCode() < 300, () -> new String(answer.body(), UTF_8));
                return true;
            } catch (IOException noAnswer) {
                return false;
            }
        });
    }

    /// Returns the body of the answer. Unlike [#call], this leaves the timeout to the node, which must run.
    public String get(int node, String target) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(request(node, "GET", target, new byte[0]),
                (_, _) -> true).timeout(Duration.ofMinutes(2));
        return http.send(request.build(), BodyHandlers.ofString()).body();
    }

    public CompletableFuture<HttpResponse<byte[]>> ask(int node, String target) {
        return http.sendAsync(request(node, "GET", target, new byte[0]),
                BodyHandlers.ofByteArray());
    }

    /// Sends a request without waiting for the answer.
    public void begin(int node, String method, String target) {
        var _ = http.sendAsync(request(node, method, target, new byte[0]),
                BodyHandlers.discarding());
    }

    private HttpRequest request(int node, String method, String target, byte[] body) {
        var request = HttpRequest
                .newBuilder(URI.create((secure ? "https://" : "http://") + http(node) + target));
        if (secure) {
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(
                    (InitialSecurity.ADMIN + ":" + ADMIN_PASSWORD).getBytes(UTF_8)));
        }
        return request.timeout(mode.requestTimeout())
                .method(method, method.equals("GET")
                        ? BodyPublishers.noBody()
                        : BodyPublishers.ofByteArray(body))
                .build();
    }

    @Override
    public void close() {
        running.values().forEach(BellProcess::close);
        http.shutdownNow();
    }
}
