package org.bellwether.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import org.bellwether.api.Bytes;
import org.bellwether.api.Setting;
import org.bellwether.frontend.connections.ClientPort;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.resp.session.ClientLine;
import org.bellwether.resp.session.RespNode;
import org.bellwether.server.metrics.LoadHistory;

/// The JSON of `/v1/load` and `/v1/activity`, which describe the clients of all ports of one node.
record LoadReports(LoadHistory history, RespNode redis, Map<String, ClientPort<?>> ports) {
    private static final int SLOW_MAX = 128;
    private static final int CLIENTS_MAX = 200;

    JsonObject load(long after) {
        var points = history.after(after);
        var json = new JsonObject();
        BiConsumer<String, ToLongFunction<LoadHistory.Point>> column = (name, figure) -> json.with(
                name,
                points.stream().mapToLong(figure).boxed().toList());
        column.accept("time", LoadHistory.Point::millis);
        column.accept("reads", point -> (long) Math.ceil(point.reads()));
        column.accept("writes", point -> (long) Math.ceil(point.writes()));
        column.accept("errors", point -> (long) Math.ceil(point.errors()));
        column.accept("p50_us", LoadHistory.Point::p50Micros);
        column.accept("p99_us", LoadHistory.Point::p99Micros);
        column.accept("memory_bytes", point -> point.sizes().memory());
        column.accept("disk_bytes", point -> point.sizes().disk());
        column.accept("disk_free_bytes", point -> point.sizes().diskFree());
        return json;
    }

    JsonObject activity() {
        var connections = new JsonObject();
        ports.forEach((protocol, port) -> connections.with(protocol, port.connectionCount()));
        return new JsonObject().with("connections", connections).with("clients", clients())
                .with("redelivery", redelivery())
                .with("commands", redis.statistics().commands().commands().entrySet().stream()
                        .map(each -> new JsonObject().with("name", each.getKey())
                                .with("calls", each.getValue().calls())
                                .with("us", each.getValue().micros())
                                .with("failed", each.getValue().failed()))
                        .toList())
                .with("slow", redis.statistics().slowLog().entries().stream().limit(SLOW_MAX)
                        .map(entry -> new JsonObject().with("time", 1_000 * entry.epochSeconds())
                                .with("us", entry.micros()).with("client", entry.client())
                                .with("user", entry.user())
                                .withBytes("command", bytesOf(String.join(" ", entry.arguments()))))
                        .toList());
    }

    private JsonObject redelivery() {
        var pops = Objects.requireNonNull(redis.redelivery()).figures();
        return new JsonObject().with("prefixes", redis.settings().list(Setting.REDELIVER_PREFIXES))
                .with("kept_pops", pops.keptPops()).with("confirmed_pops", pops.confirmed())
                .with("returned_pops", pops.returned());
    }

    /// The front end keeps each byte as a char.
    private static Bytes bytesOf(String text) {
        return Bytes.wrap(text.getBytes(ISO_8859_1));
    }

    private List<JsonObject> clients() {
        return redis.sessions().stream().limit(CLIENTS_MAX).map(session -> {
            var connection = session.connection();
            return new JsonObject().with("address", ClientLine.remote(session))
                    .with("name", session.client().name()).with("user", session.auth().user())
                    .with("library", session.client().library())
                    .with("command", session.client().lastCommand())
                    .with("age_ms", 1_000 * session.ageSeconds())
                    .with("idle_ms", 1_000 * connection.idleSeconds());
        }).toList();
    }
}
