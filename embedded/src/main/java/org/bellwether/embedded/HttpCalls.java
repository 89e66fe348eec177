package org.bellwether.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.bellwether.api.Address;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.client.connection.NodeHttp;
import org.bellwether.server.start.NodeCalls;
import org.bellwether.server.start.NodeCalls.Unanswered;
import org.jspecify.annotations.Nullable;

/// Sends the requests of a starting node to nodes in other processes.
final class HttpCalls implements NodeCalls, AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// Limit for an answer with its body. [#TIMEOUT] is that for its headers.
    private static final Duration ANSWER_MAX = TIMEOUT.multipliedBy(2);

    private final NodeHttp http;
    private final @Nullable String authorization;

    /// Both are null for an open cluster.
    HttpCalls(@Nullable ClientTls tls, @Nullable String authorization) {
        this.http = NodeHttp.of(tls, TIMEOUT);
        this.authorization = authorization;
    }

    /// An application names one node, so only the first is asked.
    @Override
    public Reply send(List<Address> nodes, String method, String target) throws Unanswered {
        var node = nodes.getFirst();
        try {
            var request = HttpRequest.newBuilder(http.uri(node, target)).timeout(TIMEOUT)
                    .method(method, BodyPublishers.noBody());
            if (authorization != null) request.header("Authorization", authorization);
            var response = http.send(request.build(), BodyHandlers.ofByteArray(), ANSWER_MAX);
            if (NodeHttp.needsTls(response.statusCode(), new String(response.body(), UTF_8))) {
                throw new Unanswered(Unanswered.Kind.FOREIGN, "the cluster is secure: set the token"
                        + " of `bell invite` with NodeConfig.token", null);
            }
            return new Reply(node, response.statusCode(), response.body());
        } catch (SSLHandshakeException untrusted) {
            throw new Unanswered(Unanswered.Kind.FOREIGN,
                    node + " is not a node of the cluster that issued the join token", untrusted);
        } catch (IOException failed) {
            throw new Unanswered(Unanswered.Kind.SILENT,
                    "cannot reach the node at " + node + ": " + failed, failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new Unanswered(Unanswered.Kind.UNUSABLE, "interrupted", interrupted);
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
