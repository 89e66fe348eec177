package org.bellwether.testing;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.bellwether.api.Address;

/// Calls a node over HTTP, by default plain HTTP/1.1.
public final class TestHttp implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final HttpClient client;

    public TestHttp() {
        this(UnaryOperator.identity());
    }

    /// @param setup adds to the client's settings, as `ClientTls.configure` does
    public TestHttp(UnaryOperator<HttpClient.Builder> setup) {
        client = setup.apply(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)).build();
    }

    /// Sends one request over a connection of its own.
    public static HttpResponse<String> once(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        try (var http = new TestHttp()) {
            return http.send(request);
        }
    }

    public static HttpRequest.Builder request(String method, Address node, String target) {
        return request(method, node, target, "");
    }

    public static HttpRequest.Builder request(String method, Address node, String target,
            String body) {
        return request(method, URI.create("http://" + node + target), body);
    }

    public static HttpRequest.Builder request(String method, URI uri, String body) {
        return HttpRequest.newBuilder(uri).timeout(TIMEOUT).method(method,
                body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    }

    public HttpResponse<String> send(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return send(request, BodyHandlers.ofString());
    }

    public <T> HttpResponse<T> send(HttpRequest.Builder request, BodyHandler<T> body)
            throws IOException, InterruptedException {
        return client.send(request.build(), body);
    }

    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest.Builder request,
            BodyHandler<T> body) {
        return client.sendAsync(request.build(), body);
    }

    /// Aborts the requests that a failed test has left open.
    @Override
    public void close() {
        client.shutdownNow();
    }
}
