package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bellwether.etcd.proto.AuthenticateResponse;
import org.bellwether.etcd.proto.UserRequest;
import org.bellwether.etcd.rpc.JsonMessages;
import org.bellwether.testing.TestHttp;
import org.bellwether.tests.harness.TestCluster;

/// A client of etcd's JSON gateway that sends each call to any node. For one thread at a time.
final class RoamingEtcd implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Pattern RESULT = Pattern.compile("\\{\"result\":(.*)}\\s*");

    private final SharedCluster cluster;
    private final Random random;
    private final TestHttp http;
    private String token = "";

    private RoamingEtcd(SharedCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.http = new TestHttp(cluster.tls::configure);
    }

    static RoamingEtcd of(SoakRun run, SharedCluster cluster, String name) {
        return run.own(new RoamingEtcd(cluster, run.randomFor(name)));
    }

    /// @throws OutageException if a fault or the end of a lease explains the failure
    <M extends Message> M call(String path, Message request, M type) throws InterruptedException {
        logIn();
        return exchange(path, request, type);
    }

    /// Returns the lines of a stream, which the caller closes.
    Stream<String> stream(String path, Message request) throws InterruptedException {
        logIn();
        return send(path, request, HttpResponse.BodyHandlers.ofLines()).body();
    }

    /// Parses a response, or a line of a stream.
    <M extends Message> M parse(String json, M type) {
        if (json.startsWith("{\"error\"")) {
            if (json.contains("auth token"))
                token = "";
            else
                assertTrue(Stream.of("\"code\":14", "lease not found", "session is expired")
                        .anyMatch(json::contains), json);
            throw new OutageException(json);
        }
        var result = RESULT.matcher(json);
        return JsonMessages.parse(result.matches() ? result.group(1) : json, type);
    }

    private void logIn() throws InterruptedException {
        if (!token.isEmpty()) return;
        var user = UserRequest.newBuilder().setName("admin").setPassword(TestCluster.ADMIN_PASSWORD)
                .build();
        token = exchange("auth/authenticate", user, AuthenticateResponse.getDefaultInstance())
                .getToken();
    }

    private <M extends Message> M exchange(String path, Message request, M type)
            throws InterruptedException {
        return parse(send(path, request, HttpResponse.BodyHandlers.ofString()).body(), type);
    }

    private <T> HttpResponse<T> send(String path, Message body, HttpResponse.BodyHandler<T> handler)
            throws InterruptedException {
        var request = HttpRequest
                .newBuilder(URI.create(
                        "https://" + cluster.nodes.etcd(cluster.anyNode(random)) + "/v3/" + path))
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofString(JsonMessages.print(body)));
        if (!token.isEmpty()) request.header("Authorization", token);
        try {
            return http.send(request, handler);
        } catch (IOException unanswered) {
            throw new OutageException(unanswered);
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
