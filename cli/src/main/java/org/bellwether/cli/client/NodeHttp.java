package org.bellwether.cli.client;

import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.bellwether.api.Address;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;

/// Sends one request to one node, with TLS and a login if there are [Credentials].
final class NodeHttp {
    private static final Duration CONNECT_MIN = Duration.ofSeconds(2);
    private static final int CONNECT_PART = 4;
    private static final int UNAUTHORIZED = 401;

    private final Credentials credentials;
    private final Duration timeout;
    private final HttpClient client;
    /// Nodes that do not use TLS.
    private final Set<Address> open = ConcurrentHashMap.newKeySet();
    /// Index of the first authorization that no node has refused.
    private final AtomicInteger acceptedLogin = new AtomicInteger();

    /// @param timeout limit for a whole answer, or for the start of a stream
    NodeHttp(Credentials credentials, Duration timeout) {
        this.credentials = credentials;
        this.timeout = timeout;
        var builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(connectTimeout(timeout));
        if (credentials.tls() != null) credentials.tls().configure(builder);
        this.client = builder.build();
    }

    /// Returns the limit for a connection with its TLS handshake, which can take seconds on a busy machine. It is only a
    /// part of a long timeout, so that the next node is asked soon.
    static Duration connectTimeout(Duration timeout) {
        var part = timeout.dividedBy(CONNECT_PART);
        return part.compareTo(CONNECT_MIN) > 0 ? part : CONNECT_MIN;
    }

    /// Returns the addresses to ask: one for each address of a name, unless TLS needs the name.
    List<Address> expand(List<Address> nodes) {
        return credentials.checksNames() ? nodes : HostNames.expand(nodes);
    }

    /// Waits for the whole answer, or only for its headers if the body is a stream.
    ///
    /// @param target  path and query, percent-encoded
    /// @param request without its address
    <T> HttpResponse<T> send(Address node, String target, HttpRequest.Builder request,
            BodyHandler<T> body) throws IOException {
        if (credentials.tls() == null || open.contains(node))
            return await(request.uri(uri("http", node, target)).build(), body);
        // Refuses a malformed address, before it is taken for an unknown host.
        var named = uri("https", node, target);
        var secured = request.copy()
                .uri(credentials.checksNames() ? named : uri("https", resolved(node), target));
        var logins = credentials.authorizations();
        int login = acceptedLogin.get();
        if (!logins.isEmpty()) secured.header("Authorization", logins.get(login));
        try {
            var response = await(secured.build(), body);
            if (response.statusCode() != UNAUTHORIZED || login + 1 >= logins.size())
                return response;
            if (response.body() instanceof Closeable stream) stream.close();
            acceptedLogin.compareAndSet(login, login + 1);
        } catch (SSLException refused) {
            if (!isWithoutTls(refused) || !allowsPlaintext(node)) throw refused;
            open.add(node);
        }
        return send(node, target, request, body);
    }

    /// Whether the other side has answered the first message of TLS with something else. It has got no request then.
    static boolean isWithoutTls(IOException failed) {
        // Java has two messages for this, which depend on how the answer has arrived.
        return failed instanceof SSLException && String.valueOf(failed.getMessage())
                .toLowerCase(Locale.ROOT).contains("unrecognized ssl message");
    }

    private boolean allowsPlaintext(Address node) {
        return switch (credentials.plaintext()) {
            case NEVER -> false;
            case ON_LOOPBACK -> isOnThisMachine(node);
            case ANYWHERE -> true;
        };
    }

    /// Whether the certificate is not trusted. The other side has got no request then.
    static boolean isUntrusted(IOException failed) {
        return failed instanceof SSLHandshakeException;
    }

    private static boolean isOnThisMachine(Address node) {
        try {
            return InetAddress.getByName(node.host()).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    /// The timeout of [HttpRequest] would cover only the headers.
    private <T> HttpResponse<T> await(HttpRequest request, BodyHandler<T> body)
            throws IOException {
        var coming = client.sendAsync(request, body);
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
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", ended);
        }
    }

    private static URI uri(String scheme, Address node, String target) throws ConnectException {
        try {
            var uri = URI.create(scheme + "://" + dialed(node) + target);
            if (uri.getHost() != null) return uri;
        } catch (IllegalArgumentException malformed) {
            // Reported below.
        }
        throw new Failure(Exit.USAGE, "not a node address: '" + node
                + "'; expected HOST:PORT, as in 127.0.0.1:7401");
    }

    /// Java's URIs accept no host name with an underscore, as containers often have, so its address is
    /// used.
    private static Address dialed(Address node) throws ConnectException {
        return node.host().indexOf('_') < 0 ? node : resolved(node);
    }

    private static Address resolved(Address node) throws ConnectException {
        try {
            return new Address(InetAddress.getByName(node.host()).getHostAddress(), node.port());
        } catch (UnknownHostException unknown) {
            throw new ConnectException("no such host");
        }
    }
}
