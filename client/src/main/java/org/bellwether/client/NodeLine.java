package org.bellwether.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import org.bellwether.api.Address;
import org.bellwether.client.NodeFailure.Kind;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.client.connection.NodeHttp;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.NodeState;
import org.bellwether.fields.RemoteCall;
import org.bellwether.fields.RemoteReply;
import org.bellwether.fields.RemoteRequest;
import org.jspecify.annotations.Nullable;

/// Sends the requests of one client, with its login, and explains why one has failed. Safe for several
/// threads.
final class NodeLine implements AutoCloseable {
    /// For a probe, and for a connection with its handshake.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Pattern DETAIL = Pattern.compile("\"detail\":\"([^\"]{0,500})");

    private final UUID client = UUID.randomUUID();
    private final @Nullable Path caFile;
    private final @Nullable String authorization;
    private volatile Trust trust;
    /// Whether a handshake has failed since the file of the CA was read.
    private volatile boolean doubtsCa;
    private boolean isClosed;

    /// @param pem the content of the CA's file; empty without one
    private record Trust(String pem, @Nullable ClientTls tls, NodeHttp http) {}

    /// @throws IllegalArgumentException if the file of the CA is unusable
    NodeLine(@Nullable Path caFile, @Nullable String authorization) {
        this.caFile = caFile;
        this.authorization = authorization;
        this.trust = trustOf(readCa());
    }

    private String readCa() {
        try {
            return caFile == null ? "" : Files.readString(caFile, ISO_8859_1);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException("cannot read the CA: " + unreadable, unreadable);
        }
    }

    private Trust trustOf(String pem) {
        ClientTls tls = null;
        try {
            if (caFile != null)
                tls = ClientTls.trusting(pem);
            else if (authorization != null) tls = ClientTls.ofPublicAuthorities();
        } catch (IllegalArgumentException garbled) {
            throw new IllegalArgumentException(caFile + ": " + garbled.getMessage(), garbled);
        }
        return new Trust(pem, tls, NodeHttp.forManyRequests(tls, TIMEOUT));
    }

    /// Reads the file of the CA again after a failed handshake, so it needs a platform thread. It must
    /// not depend on a failed probe, because a probe can use a connection from before the new CA.
    synchronized void reloadCaIfDoubted() {
        if (!doubtsCa) return;
        doubtsCa = false;
        try {
            var old = trust;
            var pem = readCa();
            if (isClosed || pem.equals(old.pem)) return;
            trust = trustOf(pem);
            old.http.shutdown();
        } catch (IllegalArgumentException beingReplaced) {
            // The next handshake fails too, and the file is read again.
        }
    }

    /// Returns where the requests for a node go. It may wait for DNS, so it needs a platform thread.
    ///
    /// @param turn chooses among the IP addresses of a name
    URI locate(Address node, int turn) throws NodeFailure {
        var now = trust;
        try {
            var all = InetAddress.getAllByName(node.host());
            boolean checksName = now.tls != null && !now.tls.isOfCluster();
            var host = checksName ? node.host() : all[turn % all.length].getHostAddress();
            return now.http.uri(new Address(host, node.port()), RemoteRequest.PATH);
        } catch (UnknownHostException | IllegalArgumentException unknown) {
            throw new NodeFailure(Kind.UNAVAILABLE, node, "has no IP address");
        }
    }

    /// Asks a node for its state.
    NodeState probe(Address node, URI uri) throws NodeFailure, InterruptedException {
        return send(node, () -> HttpRequest.newBuilder(uri).timeout(TIMEOUT),
                body -> NodeState.decode(new FieldReader(body)));
    }

    /// Sends calls, and waits for their outcomes until this thread is interrupted.
    RemoteReply perform(KnownNodes.Target target, List<RemoteCall> calls)
            throws NodeFailure, InterruptedException {
        var request = new RemoteRequest(target.cluster(), client, calls);
        return send(target.node().address,
                () -> HttpRequest.newBuilder(target.uri())
                        .POST(BodyPublishers.ofByteArray(request.encode())),
                body -> {
                    var reply = RemoteReply.decode(body);
                    if (reply.outcomes().size() == calls.size()) return reply;
                    throw new IllegalArgumentException("the number of outcomes is wrong");
                });
    }

    /// Any other exception would end a sender or a probe for good. The application may survive that its
    /// heap has no room for a large request or reply.
    private <T> T send(Address node, Supplier<HttpRequest.Builder> encode,
            Function<byte[], T> decode) throws NodeFailure, InterruptedException {
        try {
            var request = encode.get();
            if (authorization != null) request.header("Authorization", authorization);
            var response = trust.http.send(request.build(), BodyHandlers.ofByteArray());
            if (response.statusCode() != 200) throw failureOf(node, response);
            return decode.apply(response.body());
        } catch (IOException broken) {
            if (broken instanceof SSLHandshakeException) doubtsCa = true;
            throw failureOf(node, broken);
        } catch (RuntimeException | OutOfMemoryError failed) {
            throw new NodeFailure(Kind.NO_REPLY, node, "has no usable reply: " + failed);
        }
    }

    private NodeFailure failureOf(Address node, IOException broken) {
        if (NodeHttp.isWithoutTls(broken)) {
            return new NodeFailure(Kind.MISMATCH, node,
                    "does not use TLS; connect without a CA and a user");
        }
        if (isAboutCertificate(broken)) {
            return new NodeFailure(Kind.MISMATCH, node,
                    "cannot prove that it belongs to the cluster"
                            + " (" + broken.getMessage()
                            + "); give the client the cluster's ca.pem");
        }
        if (broken instanceof ConnectException || broken instanceof HttpConnectTimeoutException)
            return new NodeFailure(Kind.UNAVAILABLE, node, "cannot be reached");
        return new NodeFailure(Kind.NO_REPLY, node, broken instanceof HttpTimeoutException
                ? "did not answer in time"
                : "gave no HTTP reply (" + broken.getMessage() + "); is that its HTTP port?");
    }

    /// A handshake also fails if the node ends meanwhile, or a proxy has no node for the connection.
    private static boolean isAboutCertificate(@Nullable Throwable failure) {
        return failure != null && (failure instanceof CertificateException
                || isAboutCertificate(failure.getCause()));
    }

    /// A proxy may have passed the request on, whatever its status is.
    private NodeFailure failureOf(Address node, HttpResponse<byte[]> response) {
        int status = response.statusCode();
        var body = new String(response.body(), UTF_8);
        var detail = DETAIL.matcher(body);
        var says = "says: " + (detail.find() ? detail.group(1) : "HTTP " + status);
        if (status == 401) return new NodeFailure(Kind.LOGIN_REFUSED, node, says);
        if (NodeHttp.needsTls(status, body)) {
            return new NodeFailure(Kind.MISMATCH, node,
                    "takes TLS only; give the client the cluster's ca.pem and a user");
        }
        if (response.headers().firstValue(NodeHttp.NODE_HEADER).isEmpty())
            return new NodeFailure(Kind.NO_REPLY, node, "is no Bellwether node, and " + says);
        return status == 404
                ? new NodeFailure(Kind.MISMATCH, node,
                        "runs a release that is older than this client")
                : new NodeFailure(Kind.UNAVAILABLE, node, says);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        trust.http.shutdownNow();
    }
}
