package org.bellwether.http.routes;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.bellwether.api.Limits;
import org.bellwether.api.Member;
import org.bellwether.client.connection.NodeHttp;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.frontend.tls.TlsContexts;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.Reply;
import org.jspecify.annotations.Nullable;

/// Passes a `GET` to the one node that can answer it, over HTTP, and returns its answer.
public final class NodeForwarder {
    /// Marks a request that was passed on, so that it is not passed on again.
    private static final AsciiString FORWARDED = AsciiString.cached("KV-Forwarded");
    private static final String NODE = "KV-Node";
    private static final int REQUESTS_MAX = 32;
    private static final Duration CONNECT_MAX = Duration.ofSeconds(2);
    /// The other node answers before this node stops waiting.
    private static final Duration GRACE = Duration.ofMillis(500);
    /// JSON can escape one byte as six characters.
    private static final long ESCAPED_BYTES = 6;
    private static final int OVERHEAD_BYTES = 1024;

    private final Executor loop;
    private final long answerBytesMax;
    private final NodeSecurity security;
    /// Created when it is first needed, because it has a thread.
    private @Nullable NodeHttp client;
    /// With which the client was created.
    private @Nullable TlsContexts clientTls;
    private int requests;

    /// @param loop the node's event loop
    public NodeForwarder(Limits limits, Executor loop, NodeSecurity security) {
        this.security = security;
        this.loop = loop;
        this.answerBytesMax = Limits.LISTING_PAGE_BYTES_MAX + OVERHEAD_BYTES
                + ESCAPED_BYTES * (2L * limits.keyBytesMax() + limits.valueBytesMax());
    }

    /// @param target    path and query
    /// @param unreached makes the reply from a reason, such as "did not answer in time"
    /// @param unknown   the reply if the node does not know the request
    record Errand(Member to, String target, Function<String, Reply> unreached,
            Supplier<Reply> unknown) {
        Reply unavailable(String why) {
            return unreached.apply(why);
        }
    }

    static boolean isForwarded(Exchange exchange) {
        return exchange.headers().contains(FORWARDED);
    }

    void forward(Exchange exchange, Errand errand, Duration timeout) {
        if (requests == REQUESTS_MAX) {
            exchange.answer(ProblemResponse.busy(REQUESTS_MAX
                    + " requests are being passed to other nodes, which is the limit"));
            return;
        }
        requests++;
        // A thread of its own may wait for DNS and for the other node.
        Thread.ofVirtual().name("request to " + errand.to.name()).start(() -> {
            var reply = ask(errand, timeout);
            try {
                loop.execute(() -> {
                    requests--;
                    exchange.answer(reply);
                });
            } catch (RejectedExecutionException closed) {
                // The node has closed all connections, too.
            }
        });
    }

    /// @param tls null for a client without TLS
    private synchronized NodeHttp client(@Nullable TlsContexts tls) {
        var made = client;
        if (made != null && Objects.equals(tls, clientTls)) return made;
        if (made != null) made.shutdown();
        made = NodeHttp.withoutProxy(tls == null ? null : tls.ofHttpClient(), CONNECT_MAX);
        client = made;
        clientTls = tls;
        return made;
    }

    /// In a secure cluster this node asks in its own name. It has checked the permissions of its
    /// client.
    private Reply ask(Errand errand, Duration timeout) {
        var to = errand.to;
        try {
            var tls = security.tls().current();
            var settings = security.cluster().settings();
            var http = client(tls);
            var uri = http.uri(NodeHttp.resolved(to.http()),
                    errand.target);
            var request = HttpRequest.newBuilder(uri).header(FORWARDED.toString(), "1");
            if (tls != null && settings != null) {
                request.header("Authorization", "Bearer " + ClusterSecurity.NODE_USER + "."
                        + ClusterSecurity.nodeToken(settings.authority()));
            }
            return reply(errand, http.send(request.build(), this::bodyOf, timeout.plus(GRACE)));
        } catch (IOException | IllegalArgumentException failed) {
            boolean isLate = failed instanceof HttpTimeoutException
                    && !(failed instanceof HttpConnectTimeoutException);
            return errand.unavailable(
                    isLate ? "did not answer in time" : "cannot be reached at " + to.http());
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return errand.unavailable("was not asked: this node is closing");
        }
    }

    /// A page with whole values can be of any size, so it is passed on while it arrives.
    private BodySubscriber<Object> bodyOf(HttpResponse.ResponseInfo head) {
        return head.statusCode() == 200 && head.headers().firstValue(NODE).isPresent()
                && head.headers().firstValue("Content-Length").isEmpty()
                        ? BodySubscribers.mapping(BodySubscribers.ofInputStream(),
                                body -> new ForwardedBody(body, loop))
                        : BodySubscribers.mapping(BodySubscribers
                                .limiting(BodySubscribers.ofByteArray(), answerBytesMax), it -> it);
    }

    private static Reply reply(Errand errand, HttpResponse<Object> response) {
        if (response.body() instanceof ForwardedBody stream)
            return new Reply(HttpResponseStatus.OK, Reply.JSON, stream).ofStoredData();
        if (response.statusCode() != 401 && response.headers().firstValue(NODE).isEmpty())
            return errand.unavailable("has another server at its address " + errand.to.http());
        var body = (byte[]) response.body();
        return switch (response.statusCode()) {
            case 200 -> new Reply(HttpResponseStatus.OK, Reply.JSON, body).ofStoredData();
            case 410, 503 -> ProblemResponse.ofOtherNode(
                    HttpResponseStatus.valueOf(response.statusCode()), body);
            case 401 -> errand.unavailable("does not have the newest security settings yet");
            // This node has checked the request, so the other one has other rules.
            default -> errand.unknown.get();
        };
    }
}
