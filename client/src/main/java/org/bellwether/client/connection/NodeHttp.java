package org.bellwether.client.connection;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpTimeoutException;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.bellwether.api.Address;
import org.jspecify.annotations.Nullable;

/// Sends HTTP/1.1 requests to nodes, and follows no redirects. Safe for several threads. It has a
/// thread of its own, and may wait for DNS, so it must not be used on an event loop.
public final class NodeHttp implements AutoCloseable {
    /// The header with the name of the answering node. Every answer of a node has it, except 401.
    public static final String NODE_HEADER = "KV-Node";

    private final @Nullable ClientTls tls;
    private final HttpClient client;

    private NodeHttp(@Nullable ClientTls tls, Duration connectTimeout, HttpClient.Builder builder) {
        this.tls = tls;
        builder.version(HttpClient.Version.HTTP_1_1).connectTimeout(connectTimeout);
        this.client = HttpClients.build(tls == null ? withoutTls(builder) : tls.configure(builder));
    }

    /// By default, a client loads all public CAs, which takes longer than a request.
    private static HttpClient.Builder withoutTls(HttpClient.Builder builder) {
        try {
            return builder.sslContext(SSLContext.getInstance("TLS"))
                    .sslParameters(new SSLParameters());
        } catch (NoSuchAlgorithmException required) {
            throw new IllegalStateException(required);
        }
    }

    /// Returns a client that follows the JVM's proxy settings.
    ///
    /// @param tls            null for nodes without TLS
    /// @param connectTimeout includes the TLS handshake
    public static NodeHttp of(@Nullable ClientTls tls, Duration connectTimeout) {
        return new NodeHttp(tls, connectTimeout, HttpClient.newBuilder());
    }

    /// Like [#of], but ignores the JVM's proxy settings.
    public static NodeHttp withoutProxy(@Nullable ClientTls tls, Duration connectTimeout) {
        return new NodeHttp(tls, connectTimeout,
                HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY));
    }

    /// Like [#withoutProxy], but the client's one thread handles each response itself, which saves a
    /// handover. Only for bodies that are read into memory.
    public static NodeHttp forManyRequests(@Nullable ClientTls tls, Duration connectTimeout) {
        return new NodeHttp(tls, connectTimeout,
                HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).executor(Runnable::run));
    }

    /// Whether the other side has answered the first message of TLS with something else. It has got no
    /// request then.
    public static boolean isWithoutTls(IOException failed) {
        // Java has two messages for this, which depend on how the answer has arrived.
        return failed instanceof SSLException && String.valueOf(failed.getMessage())
                .toLowerCase(Locale.ROOT).contains("unrecognized ssl message");
    }

    /// Whether the certificate is not trusted. The other side has got no request then.
    public static boolean isUntrusted(IOException failed) {
        return failed instanceof SSLHandshakeException;
    }

    /// Whether a node of a secure cluster has refused a request without TLS.
    public static boolean needsTls(int status, String body) {
        return status == 400 && body.contains("takes TLS only");
    }

    /// Returns the URI of a resource, with `https` if this client has TLS.
    ///
    /// @param target path and query, percent-encoded
    /// @throws IllegalArgumentException if the address or the target is malformed
    public URI uri(Address node, String target) throws UnknownHostException {
        if (tls == null) return plainUri(node, target);
        return URI
                .create("https://" + (tls.isOfCluster() ? resolved(node) : dialed(node)) + target);
    }

    /// Like [#uri], but always without TLS.
    public static URI plainUri(Address node, String target) throws UnknownHostException {
        return URI.create("http://" + dialed(node) + target);
    }

    /// Java's URIs accept no host name with an underscore, as containers often have, so its IP
    /// address is used.
    private static Address dialed(Address node) throws UnknownHostException {
        return node.host().indexOf('_') < 0 ? node : resolved(node);
    }

    /// Returns the address with an IP address in place of its host name.
    public static Address resolved(Address node) throws UnknownHostException {
        return new Address(InetAddress.getByName(node.host()).getHostAddress(), node.port());
    }

    /// Sends a request, and waits for the whole answer, or only for its headers if the body is a
    /// stream. The request's own timeout would cover only the headers.
    ///
    /// @throws HttpTimeoutException if the answer is late; the request is cancelled then
    public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> body, Duration timeout)
            throws IOException, InterruptedException {
        var coming = sendAsync(request, body);
        try {
            return coming.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            coming.cancel(true);
            throw new HttpTimeoutException("no answer in time");
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof IOException broken) throw broken;
            throw new IOException(failed.getCause());
        } catch (InterruptedException ended) {
            coming.cancel(true);
            throw ended;
        }
    }

    /// Sends a request, and waits for the answer. An interrupt cancels it, and closes its connection.
    public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> body)
            throws IOException, InterruptedException {
        return client.send(request, body);
    }

    /// Sends a request, which should have a timeout of its own.
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(HttpRequest request,
            BodyHandler<T> body) {
        return client.sendAsync(request, body);
    }

    /// Accepts no more requests, and ends the client's thread after the running ones. Does not
    /// wait.
    public void shutdown() {
        client.shutdown();
    }

    /// Like [#shutdown], and cancels the running requests.
    public void shutdownNow() {
        client.shutdownNow();
    }

    /// Like [#shutdown], and waits for the running requests.
    @Override
    public void close() {
        client.close();
    }
}
