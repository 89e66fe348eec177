package org.bellwether.http.remote;

import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.function.Supplier;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.contract.KeyValueStore;
import org.bellwether.fields.NodeState;
import org.bellwether.fields.RemoteCall;
import org.bellwether.fields.RemoteReply;
import org.bellwether.fields.RemoteRequest;
import org.bellwether.frontend.connections.ClientPort;
import org.bellwether.http.exchange.BadRequest;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.exchange.RouteAccess;
import org.bellwether.http.exchange.Routes;
import org.bellwether.http.exchange.Target;
import org.jspecify.annotations.Nullable;

/// Serves `/v1/client`: the state of this node, and the calls of a [RemoteRequest]. After any status
/// but 200, no call has run.
public final class RemoteRoute {
    private final KeyValueStore store;
    private final ClientPort<?> port;
    private final Supplier<@Nullable String> notReady;
    private final RecentClients clients = new RecentClients();
    /// Null until the node has started.
    private @Nullable ClusterId cluster;

    /// @param notReady returns why clients should use another node, or null
    public RemoteRoute(KeyValueStore store, ClientPort<?> port,
            Supplier<@Nullable String> notReady) {
        this.store = store;
        this.port = port;
        this.notReady = notReady;
    }

    public void addTo(Routes routes) {
        routes.add(HttpMethod.GET, RemoteRequest.PATH, RouteAccess.USER, this::describe)
                .add(HttpMethod.POST, RemoteRequest.PATH, RouteAccess.STORE_DECIDES, this::receive);
    }

    /// @param uri the target of a request
    public static boolean isItsPath(String uri) {
        return uri.startsWith(RemoteRequest.PATH, Target.pathStart(uri));
    }

    /// Answers the request and returns null if the node has not started yet.
    private @Nullable ClusterId clusterFor(Exchange exchange) {
        if (cluster == null && store.node().term() > 0) cluster = store.cluster().id();
        if (cluster == null)
            exchange.answer(ProblemResponse.notReady(String.valueOf(store.node().notReady())));
        return cluster;
    }

    private void describe(Exchange exchange) {
        var own = clusterFor(exchange);
        if (own == null) return;
        var members = store.cluster().members().stream().map(peer -> peer.member().http())
                .filter(address -> address.port() != 0).toList();
        exchange.answer(replyOf(state(own, members).encode()));
    }

    private NodeState state(ClusterId own, List<Address> members) {
        var node = store.node();
        var staleness = notReady.get() == null ? node.staleness() : null;
        var placement = node.self().placement();
        return new NodeState(own, node.leads(), node.term(), node.revision(),
                staleness == null ? NodeState.NOT_READY : staleness.toMillis(),
                store.elapsedMillis(), placement.zone(), placement.isStandby(), members);
    }

    private static Reply replyOf(byte[] body) {
        return new Reply(HttpResponseStatus.OK, HttpHeaderValues.APPLICATION_OCTET_STREAM, body)
                .ofStoredData();
    }

    private void receive(Exchange exchange) {
        var own = clusterFor(exchange);
        if (own == null) return;
        var request = parse(exchange);
        if (!request.cluster().equals(own)) {
            exchange.answer(ProblemResponse.of(HttpResponseStatus.CONFLICT, "other_cluster",
                    "this node belongs to the cluster " + own));
        } else if (hasNumbers(request) && OfferedCalls.mayWrite(exchange.store().access())
                && !clients.admit(exchange.store().login().user(),
                        request.client(), System.nanoTime())) {
            exchange.answer(ProblemResponse.busy("too many Java clients have written in the last"
                    + " minutes; let each process keep one client open"));
        } else {
            port.users().addRequests(exchange.store().login().user(), request.calls().size() - 1);
            new RemoteBatch(exchange, request, port, outcomes -> exchange
                    .answer(replyOf(new RemoteReply(state(own, List.of()), outcomes).encode())))
                    .start();
        }
    }

    private static RemoteRequest parse(Exchange exchange) {
        if (exchange.headers().contains(Exchange.IDEMPOTENCY_KEY))
            throw BadRequest.of("this route takes no " + Exchange.IDEMPOTENCY_KEY);
        try {
            var request = RemoteRequest.decode(exchange.body().array());
            if (request.calls().isEmpty()) throw new IllegalArgumentException("it has no calls");
            return request;
        } catch (IllegalArgumentException malformed) {
            throw BadRequest.of("this is no request of the Java client: " + malformed.getMessage());
        }
    }

    private static boolean hasNumbers(RemoteRequest request) {
        for (var call : request.calls())
            if (call instanceof RemoteCall.OfWrite write && write.numbering() != null) return true;
        return false;
    }
}
