package org.bellwether.tests.healing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.bellwether.cli.Typed;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.client.NodeJson;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.testing.Await;
import org.bellwether.transport.Ports;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;

/// Three nodes with the configuration of `docs/installing.md`. They scrub without a pause, and
/// keep a short log, so that it cannot replace their tables.
final class Installation implements AutoCloseable {
    /// For a restart and a repair, or for two passes of the scrub.
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    final List<NodeService> nodes = new ArrayList<>();
    private final Path dir;
    private final ClientTls tls;
    private final HttpClient http;
    private String password = "";
    private String lastStatus = "";

    Installation(Path dir) throws IOException {
        this.dir = dir;
        Typed.run(Exit.OK, "ca", "create", dir.toString());
        tls = ClientTls.trusting(Files.readString(dir.resolve("ca.pem")));
        http = tls.configure(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)).build();
        int port = Ports.row(9);
        var options = """
                drop-in = true
                bootstrap = true
                join = 127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d
                ca-key-file = %s
                scrub-every = 1s
                log-keep = 4m
                log-keep-time = 5s
                """.formatted(port, port + 3, port + 6, dir.resolve("ca.key"));
        for (int i = 0; i < 3; i++)
            nodes.add(new NodeService(dir.resolve("n" + (i + 1)), port + 3 * i, options));
    }

    void start() throws IOException {
        NodeService.trainCache();
        nodes.forEach(NodeService::start);
        var generated = nodes.getFirst().dir.resolve("admin.password");
        await("the password", () -> Files.exists(generated));
        password = Files.readString(generated).strip();
        Files.writeString(dir.resolve("password"), password);
        awaitHealthy();
    }

    @SuppressWarnings("deprecation") // The replacement takes no SSLContext.
    Jedis connect(NodeService node) {
        return new Jedis(node.resp.host(), node.resp.port(),
                DefaultJedisClientConfig.builder().serverDefaultProtocol().ssl(true)
                        .sslSocketFactory(tls.context().getSocketFactory()).user("admin")
                        .password(password).timeoutMillis(Await.TIMEOUT_MILLIS)
                        .blockingSocketTimeoutMillis(Await.TIMEOUT_MILLIS).build());
    }

    /// Waits for a condition. Meanwhile a node may halt, but must not exit for another reason.
    void await(String what, BooleanSupplier condition) {
        awaitDespiteExits(what, () -> {
            for (var node : nodes) {
                assertTrue(node.exits().stream().allMatch(code -> code == Exit.HALTED),
                        () -> "exit codes " + node.exits() + node.text());
            }
            return condition.getAsBoolean();
        });
    }

    void awaitDespiteExits(String what, BooleanSupplier condition) {
        Await.within(TIMEOUT, () -> what + "\n" + lastStatus + text(), condition::getAsBoolean);
    }

    String text() {
        return nodes.stream().map(NodeService::text).collect(Collectors.joining());
    }

    /// Waits until each node is ready, knows three voters, and knows no corruption of its own.
    void awaitHealthy() {
        await("a healthy cluster", () -> nodes.stream().allMatch(this::isHealthy));
    }

    private boolean isHealthy(NodeService node) {
        var ready = get(node, "/readyz");
        if (ready == null || ready.statusCode() != 200) return false;
        var members = members(node);
        var integrity = integrityOf(node);
        return members.size() == nodes.size()
                && members.stream().allMatch(each -> Boolean.TRUE.equals(each.get("voter")))
                && "intact".equals(integrity.get("data"))
                && Boolean.FALSE.equals(integrity.get("corrupt_file"));
    }

    NodeService leader() {
        var found = new ArrayList<NodeService>();
        awaitDespiteExits("a leader", () -> found.addAll(nodes.stream()
                .filter(node -> "leader".equals(rowOf(node).get("role"))).toList()));
        return found.getFirst();
    }

    List<NodeService> others(NodeService node) {
        return nodes.stream().filter(each -> !each.equals(node)).toList();
    }

    String idOf(NodeService node) {
        var id = new StringBuilder();
        await("the ID of " + node, () -> !id.append(NodeJson.text(rowOf(node), "id")).isEmpty());
        return id.toString();
    }

    /// Returns the end of the node's last scrub in Unix milliseconds, or a number below 1.
    long scrubbedAt(NodeService node) {
        return NodeJson.number(integrityOf(node), "scrubbed_at");
    }

    /// Returns what the leader says.
    boolean canStore(NodeService node) {
        return Boolean.TRUE.equals(rowOf(node, leader()).get("can_store"));
    }

    boolean reportsCorruptFile(NodeService node) {
        return Boolean.TRUE.equals(integrityOf(node).get("corrupt_file"));
    }

    private Map<?, ?> integrityOf(NodeService node) {
        return rowOf(node).get("integrity") instanceof Map<?, ?> fields ? fields : Map.of();
    }

    /// Returns what the node says about itself; nothing if it does not answer.
    private Map<?, ?> rowOf(NodeService node) {
        return rowOf(node, node);
    }

    private Map<?, ?> rowOf(NodeService node, NodeService asked) {
        for (var row : members(asked)) {
            if (node.name.equals(row.get("name"))) return row;
        }
        return Map.of();
    }

    private List<Map<?, ?>> members(NodeService node) {
        var answer = get(node, "/v1/cluster");
        if (answer == null || answer.statusCode() != 200) return List.of();
        lastStatus = new String(answer.body(), UTF_8);
        return NodeJson.objects(NodeJson.object(answer.body()), "members");
    }

    private @Nullable HttpResponse<byte[]> get(NodeService node, String target) {
        var login = Base64.getEncoder().encodeToString(("admin:" + password).getBytes(UTF_8));
        var request = HttpRequest.newBuilder(URI.create("https://" + node.http + target))
                .header("Authorization", "Basic " + login).timeout(Duration.ofSeconds(10));
        try {
            return http.sendAsync(request.build(), BodyHandlers.ofByteArray()).join();
        } catch (CompletionException down) {
            return null;
        }
    }

    /// Reads the values, runs `bell verify`, stops the nodes, and runs `bell check` on each.
    void expectIntact(StoredValues values) {
        try (var redis = connect(leader())) {
            values.expectIn(redis);
        }
        Typed.run(Exit.OK, "verify", "--node", nodes.getFirst().http.toString(), "--ca",
                dir.resolve("ca.pem").toString(), "--user", "admin", "--password-file",
                dir.resolve("password").toString(), "--timeout", "60s");
        nodes.forEach(NodeService::stop);
        for (var node : nodes)
            Typed.run(Exit.OK, "check", "--dir", node.dir.toString());
    }

    @Override
    public void close() throws IOException {
        http.shutdownNow();
        for (var node : nodes)
            node.close();
    }
}
