package org.bellwether.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.client.Credentials;
import org.bellwether.daemon.client.NodeClient;
import org.bellwether.daemon.client.NodeClient.Call;
import org.bellwether.daemon.client.NodeJson;
import org.bellwether.server.LocalServers;
import org.bellwether.server.config.StartException;
import org.bellwether.testing.Await;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;

/// What only a running cluster shows: metrics, the fields of `INFO`, and the answers of HTTP routes
/// that depend on stored data. The leader of two nodes gives all answers.
final class ClusterSurface implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

    private final Path dir;
    private final LocalServers nodes;
    private final Jedis redis;
    /// The first one with all metrics. Just after a transfer, those of the lag come and go.
    private String metricsPage = "";
    private NodeClient http;

    ClusterSurface(Path dir) throws StartException {
        this.dir = dir;
        nodes = new LocalServers(dir);
        nodes.startCluster(2, nodes::config);
        http = new NodeClient(List.of(nodes.http(1)), TIMEOUT);
        ask(Call.of("POST", "/v1/cluster/transfer?to=n1"));
        ask(Call.get("/role/leader"));
        redis = new Jedis(nodes.resp(1).host(), nodes.resp(1).port(), Await.TIMEOUT_MILLIS);
        // Some fields appear only after a slow command, an error, a consumer group or a pop.
        redis.configSet("slowlog-log-slower-than", "0");
        redis.sendCommand(Protocol.Command.XGROUP, "CREATE", "stream", "group", "0", "MKSTREAM");
        redis.configSet("quota-prefixes", "app:=1gb");
        ask(Call.json("PUT", "/v1/feeds/search", Map.of("prefixes", List.of("a/"))));
        redis.rpush("jobs", "first", "second");
        redis.lpop("jobs");
        assertThrows(JedisDataException.class, () -> redis.get("stream"));
        Await.until("the figures of the peer and the data", () -> {
            metricsPage = ask(Call.get("/metrics")).text();
            return metrics().containsAll(List.of(
                    "bellwether_peer_lag_bytes gauge", "bellwether_peer_lag_seconds gauge",
                    "bellwether_quota_used_bytes gauge", "bellwether_stored_bytes gauge",
                    "bellwether_staleness_seconds gauge"));
        });
    }

    String metricsPage() {
        return metricsPage;
    }

    /// Returns the type and the labels of each of our own metrics.
    SortedSet<String> metrics() {
        var lines = new TreeSet<String>();
        for (var line : metricsPage().lines().toList()) {
            if (line.startsWith("# TYPE bellwether_")) lines.add(line.replace("# TYPE ", ""));
            if (!line.startsWith("bellwether_")) continue;
            LABEL.matcher(line).results().forEach(label -> lines
                    .add(line.substring(0, line.indexOf('{')) + " {" + label.group(1) + "}"));
        }
        return lines;
    }

    /// Returns the names in the replies to `INFO` and `CONFIG GET`.
    SortedSet<String> redisFields() {
        var lines = new TreeSet<String>();
        redis.info().lines().filter(line -> line.contains(":") && !line.startsWith("errorstat_"))
                .forEach(line -> lines.add("info " + line.substring(0, line.indexOf(':'))));
        redis.configGet("*").keySet().forEach(name -> lines.add("config " + name));
        return lines;
    }

    /// Sends the requests in order, and returns the JSON fields of their answers.
    ///
    /// @param requests each has a method, a target, and optionally a body. `{id}` stands for the last
    ///                 ID in an answer, and `{dir}` for an empty directory
    SortedSet<String> httpFields(List<String> requests) throws IOException {
        var lines = new TreeSet<String>();
        var empty = Files.createDirectory(dir.resolve("empty")).toString();
        Object id = "";
        for (var request : requests) {
            var words = request.replace("{id}", id.toString()).replace("{dir}", empty).split(" ",
                    3);
            // The client appends a timeout, which some routes refuse. In a fragment, it is not sent.
            var answer = NodeJson.object(ask(new Call(words[0], words[1] + "#",
                    Map.of("Accept", "application/json"),
                    words.length < 3 ? new byte[0] : words[2].getBytes(UTF_8))).body());
            JsonFields.add(request.replaceFirst("(\\S+ [^ ?]+).*", "$1 "), answer, lines);
            id = Objects.requireNonNullElse(answer.get("id"), id);
            if (words[1].equals("/v1/security/enable")) logIn(NodeJson.text(answer, "password"));
        }
        return lines;
    }

    private void logIn(String password) {
        var tls = ClientTls.trusting(ask(Call.get("/v1/ca.pem")).text());
        http = new NodeClient(List.of(nodes.http(1)), TIMEOUT,
                Credentials.ofUser(tls, "admin", password.getBytes(UTF_8)));
    }

    private NodeClient.Answer ask(Call call) {
        return Retries.untilSuccess(http, call);
    }

    @Override
    public void close() {
        redis.close();
        nodes.close();
    }
}
