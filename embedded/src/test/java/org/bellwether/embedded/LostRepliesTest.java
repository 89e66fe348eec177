package org.bellwether.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.bellwether.api.Ack;
import org.bellwether.api.BlockingClient;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.OutcomeException;
import org.bellwether.client.Bellwether;
import org.bellwether.client.connection.NodeHttp;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.NodeState;
import org.bellwether.fields.RemoteRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The remote client behind a proxy that loses a reply, or delays a request.
@Timeout(120)
class LostRepliesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY).build();
    private final List<EmbeddedNode> nodes = new CopyOnWriteArrayList<>();
    /// Takes the next request with calls in place of the node. Its connection is then closed.
    private final AtomicReference<@Nullable Consumer<byte[]>> fault = new AtomicReference<>();
    private final Path dir;
    private final HttpServer proxy;
    private final Bellwether client;
    private final BlockingClient store;
    /// Whether a fault ends with the answer of a node that is stopping.
    private volatile boolean refuses;

    LostRepliesTest(@TempDir Path dir) throws IOException, NodeStartException {
        this.dir = dir;
        nodes.add(newCluster("first"));
        proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0,
                "/", this::pass);
        proxy.setExecutor(Thread::startVirtualThread);
        proxy.start();
        client = Bellwether.builder("127.0.0.1:" + proxy.getAddress().getPort()).timeout(TIMEOUT)
                .connectTimeout(TIMEOUT).connect();
        store = client.blocking();
    }

    private EmbeddedNode newCluster(String name) throws NodeStartException {
        return EmbeddedNode
                .create(NodeConfig.in(dir.resolve(name)).listen("127.0.0.1:0").http("127.0.0.1:0"));
    }

    @AfterEach
    void stop() {
        client.close();
        proxy.stop(0);
        http.shutdownNow();
        nodes.forEach(EmbeddedNode::close);
    }

    private void pass(HttpExchange exchange) throws IOException {
        try (exchange) {
            var body = exchange.getRequestBody().readAllBytes();
            var planned = body.length == 0 ? null : fault.getAndSet(null);
            if (planned != null) {
                planned.accept(body);
                exchange.getResponseHeaders().add(NodeHttp.NODE_HEADER, "n2");
                if (refuses) exchange.sendResponseHeaders(503, -1);
                return;
            }
            var response = toNode(body);
            var reply = body.length == 0 && response.statusCode() == 200
                    ? withoutMembers(response.body())
                    : response.body();
            exchange.getResponseHeaders().putAll(response.headers().map());
            exchange.sendResponseHeaders(response.statusCode(), reply.length);
            exchange.getResponseBody().write(reply);
        }
    }

    private HttpResponse<byte[]> toNode(byte[] body) {
        var uri = URI.create("http://" + nodes.getLast().self().http() + RemoteRequest.PATH);
        var request = HttpRequest.newBuilder(uri).method(body.length == 0 ? "GET" : "POST",
                BodyPublishers.ofByteArray(body));
        return http.sendAsync(request.build(), BodyHandlers.ofByteArray()).join();
    }

    /// The client would otherwise find the node's own address.
    private static byte[] withoutMembers(byte[] encoded) {
        var it = NodeState.decode(new FieldReader(encoded));
        return new NodeState(it.cluster(), it.leads(), it.term(), it.revision(), it.staleMillis(),
                it.elapsedMillis(), it.zone(), it.isStandby(), List.of()).encode();
    }

    @Test
    void aWriteWhoseReplyIsLostRunsOnce_andGetsItsResult() {
        fault.set(this::toNode);
        assertEquals(1, store.add("counter", 1));
        fault.set(this::toNode);
        assertTrue(store.putIfAbsent("key", "first"));
        fault.set(this::toNode);
        assertTrue(store.delete("key"));
        assertNull(fault.get());
        assertEquals(Optional.of("1"), store.get("counter"));
    }

    @Test
    void aWriteRunsOnce_ifTheProxyRepeatsItAtANodeThatRefuses() {
        refuses = true;
        fault.set(this::toNode);
        assertEquals(1, store.add("counter", 1));
        assertEquals(Optional.of("1"), store.get("counter"));
    }

    @Test
    void aDelayedRequestDoesNotRunAfterItsRepetition() {
        var delayed = new CompletableFuture<byte[]>();
        fault.set(delayed::complete);
        assertEquals(1, store.add("counter", 1));
        assertEquals(200, toNode(delayed.join()).statusCode());
        assertEquals(Optional.of("1"), store.get("counter"));
    }

    @Test
    void aDelayedRequestDoesNotRunAfterItsRefusal() {
        store.put("key", "taken");
        var delayed = new CompletableFuture<byte[]>();
        fault.set(delayed::complete);
        assertFalse(store.putIfAbsent("key", "late"));
        nodes.getLast().client().with(Consistency.LINEARIZABLE, TIMEOUT).blocking().delete("key");
        assertEquals(200, toNode(delayed.join()).statusCode());
        assertEquals(Optional.empty(), store.get("key"));
    }

    @Test
    void aWriteInDoubtDoesNotRunInTheNextCluster() throws NodeStartException {
        var next = newCluster("next");
        next.client().with(Consistency.LINEARIZABLE, TIMEOUT).blocking().put("restored", "yes");
        fault.set(body -> {
            toNode(body);
            nodes.add(next);
        });
        var failure = assertThrows(OutcomeException.class, () -> store.add("counter", 1));
        assertInstanceOf(Outcome.Unknown.class, failure.outcome());
        assertEquals(Optional.of("yes"), store.get("restored"));
        assertEquals(Optional.empty(), store.get("counter"));
    }

    @Test
    void callsLeaveASilentConnection_althoughProbesAreAnswered() {
        var released = new CompletableFuture<Void>();
        fault.set(toNodeWithoutReply(released));
        assertEquals(1, store.add("counter", 1));
        fault.set(toNodeWithoutReply(released));
        assertEquals(Optional.of("1"), store.get("counter"));
        released.complete(null);
    }

    private Consumer<byte[]> toNodeWithoutReply(CompletableFuture<Void> released) {
        return body -> {
            toNode(body);
            released.join();
        };
    }

    @Test
    void aWriteWithoutAnyReplyIsUnknownAtItsTimeout() {
        var released = new CompletableFuture<Void>();
        fault.set(_ -> released.join());
        var outcome = client.write(new Command.Delete(Bytes.utf8("key")), Ack.QUORUM,
                Duration.ofSeconds(1)).join();
        assertInstanceOf(Outcome.Unknown.class, outcome);
        fault.set(null);
        assertEquals(1, store.add("counter", 1));
        released.complete(null);
    }
}
