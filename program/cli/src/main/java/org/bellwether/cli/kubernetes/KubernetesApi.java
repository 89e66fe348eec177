package org.bellwether.cli.kubernetes;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.bellwether.client.connection.HttpClients;
import org.bellwether.daemon.client.NodeClient;
import org.bellwether.daemon.client.NodeJson;
import org.bellwether.daemon.login.LoginOptions;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.daemon.terminal.FailureReason;
import org.jspecify.annotations.Nullable;

/// Reads and writes one kind of object in this pod's namespace, as the pod's service account. Each
/// method throws a [Failure] if the API server refuses the request or does not answer.
final class KubernetesApi {
    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final String collection;
    private final HttpClient client;

    /// @param group    as in `apis/apps/v1`
    /// @param resource as in `statefulsets`
    KubernetesApi(String group, String resource) {
        var host = System.getenv("KUBERNETES_SERVICE_HOST");
        if (host == null) throw new Failure(Exit.USAGE, "this command works only in a pod");
        collection = "https://%s:%s/%s/namespaces/%s/%s".formatted(
                host.contains(":") ? "[" + host + "]" : host,
                System.getenv().getOrDefault("KUBERNETES_SERVICE_PORT", "443"), group,
                readAccount("namespace"), resource);
        client = HttpClients.build(LoginOptions.trusting(ACCOUNT.resolve("ca.crt"))
                .configure(HttpClient.newBuilder()).version(HttpClient.Version.HTTP_1_1));
    }

    /// Returns null if there is no such object.
    @Nullable
    Map<?, ?> get(String name) {
        var response = send(requestFor(name));
        return response.statusCode() == 404 ? null : objectOf(response);
    }

    List<? extends Map<?, ?>> list() {
        return NodeJson.objects(objectOf(send(HttpRequest.newBuilder(URI.create(collection)))),
                "items");
    }

    /// Returns an empty map if the object lacks the field.
    static Map<?, ?> field(Map<?, ?> object, String name) {
        return object.get(name) instanceof Map<?, ?> found ? found : Map.of();
    }

    void create(Map<?, ?> object) {
        objectOf(send(HttpRequest.newBuilder(URI.create(collection))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(NodeJson.write(object)))));
    }

    void patch(String name, Map<?, ?> changes) {
        objectOf(send(requestFor(name).header("Content-Type", "application/merge-patch+json")
                .method("PATCH", BodyPublishers.ofString(NodeJson.write(changes)))));
    }

    private HttpRequest.Builder requestFor(String name) {
        return HttpRequest.newBuilder(URI.create(collection + "/" + NodeClient.escape(name)));
    }

    private HttpResponse<byte[]> send(HttpRequest.Builder request) {
        try {
            return client.send(request.header("Authorization", "Bearer " + readAccount("token"))
                    .timeout(TIMEOUT).build(), BodyHandlers.ofByteArray());
        } catch (IOException broken) {
            throw new Failure(Exit.UNKNOWN,
                    "no answer from " + collection + ": " + FailureReason.of(broken));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new Failure(Exit.UNKNOWN, "interrupted while waiting for " + collection);
        }
    }

    private static Map<?, ?> objectOf(HttpResponse<byte[]> response) {
        if (response.statusCode() / 100 == 2) return NodeJson.object(response.body());
        throw new Failure(Exit.UNAVAILABLE, response.uri() + " answered " + response.statusCode()
                + ": " + new String(response.body(), StandardCharsets.UTF_8).strip());
    }

    private static String readAccount(String name) {
        var file = ACCOUNT.resolve(name);
        try {
            return Files.readString(file).strip();
        } catch (IOException broken) {
            throw new Failure(Exit.USAGE, "cannot read " + file + ": " + FailureReason.of(broken));
        }
    }
}
