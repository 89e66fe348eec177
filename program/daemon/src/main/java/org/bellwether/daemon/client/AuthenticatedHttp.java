package org.bellwether.daemon.client;

import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;
import org.bellwether.api.Address;
import org.bellwether.client.connection.NodeHttp;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;

/// Sends one request to one node with the [Credentials] of `bell`: it tries their logins in turn,
/// and falls back to plain HTTP where they allow it.
final class AuthenticatedHttp {
    private static final Duration CONNECT_MIN = Duration.ofSeconds(2);
    private static final int CONNECT_PART = 4;
    private static final int UNAUTHORIZED = 401;

    private final Credentials credentials;
    private final Duration timeout;
    private final NodeHttp http;
    /// Nodes that do not use TLS.
    private final Set<Address> open = ConcurrentHashMap.newKeySet();
    /// Index of the first authorization that no node has refused.
    private final AtomicInteger acceptedLogin = new AtomicInteger();

    AuthenticatedHttp(Credentials credentials, Duration timeout) {
        this(credentials, timeout, connectTimeout(timeout));
    }

    /// @param timeout limit for a whole answer, or for the start of a stream
    private AuthenticatedHttp(Credentials credentials, Duration timeout, Duration connectTimeout) {
        this.credentials = credentials;
        this.timeout = timeout;
        this.http = NodeHttp.of(credentials.tls(), connectTimeout);
    }

    /// Returns a client for these nodes. If they are one address, there is no next node to ask, so
    /// the connection may take nearly all of the time. It must still time out first, because only
    /// that proves that nothing was sent.
    static AuthenticatedHttp forNodes(List<Address> nodes, Credentials credentials,
            Duration timeout) {
        boolean isSingle = nodes.size() == 1
                && (credentials.checksNames() || HostNames.expand(nodes).size() == 1);
        var most = timeout.minusSeconds(1);
        return isSingle && most.compareTo(CONNECT_MIN) > 0
                ? new AuthenticatedHttp(credentials, timeout, most)
                : new AuthenticatedHttp(credentials, timeout);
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
            return await(request.uri(uri(node, target, true)).build(), body);
        var secured = request.copy().uri(uri(node, target, false));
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
            if (!NodeHttp.isWithoutTls(refused) || !allowsPlaintext(node)) throw refused;
            open.add(node);
        }
        return send(node, target, request, body);
    }

    private boolean allowsPlaintext(Address node) {
        return switch (credentials.plaintext()) {
            case NEVER -> false;
            case ON_LOOPBACK -> isOnThisMachine(node);
            case ANYWHERE -> true;
        };
    }

    private static boolean isOnThisMachine(Address node) {
        try {
            return InetAddress.getByName(node.host()).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    private <T> HttpResponse<T> await(HttpRequest request, BodyHandler<T> body)
            throws IOException {
        try {
            return http.send(request, body, timeout);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", ended);
        }
    }

    /// Refuses a malformed address, before it is taken for an unknown host.
    private URI uri(Address node, String target, boolean isPlain) throws ConnectException {
        try {
            var plain = NodeHttp.plainUri(node, target);
            if (plain.getHost() != null) return isPlain ? plain : http.uri(node, target);
        } catch (UnknownHostException unknown) {
            throw new ConnectException("no such host");
        } catch (IllegalArgumentException malformed) {
            // Reported below.
        }
        throw new Failure(Exit.USAGE, "not a node address: '" + node
                + "'; expected HOST:PORT, as in 127.0.0.1:7401");
    }
}
