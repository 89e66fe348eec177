package org.bellwether.http;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Locale;
import org.bellwether.api.Bytes;
import org.bellwether.frontend.connections.LargeRequest;
import org.bellwether.frontend.connections.RequestStatistics;
import org.bellwether.frontend.connections.RequestStatistics.Ending;
import org.bellwether.frontend.connections.RequestStatistics.Operation;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.routes.KeyValueRoutes;
import org.bellwether.http.routes.TxnRoutes;
import org.jspecify.annotations.Nullable;

/// A request from its arrival to its reply.
final class HttpCall {
    /// Memory of a header beside its characters.
    private static final int HEADER_OVERHEAD_BYTES = 100;

    final HttpRequest head;
    final Bytes body;
    /// The reply to a request that cannot be performed.
    final @Nullable Reply refusal;
    /// Size of the request in memory.
    final int bytes;
    private final long arrivedNanos = System.nanoTime();
    long startedNanos = arrivedNanos;
    @Nullable
    Reply reply;
    /// Size of the reply's body, until it is written; before, what the route holds for it.
    long replyBytes;
    /// Holds the memory for a large value in the request or in its reply.
    @Nullable
    LargeRequest large;
    /// The connection closes after the reply to an earlier request.
    boolean dropped;

    HttpCall(HttpRequest head, Bytes body, @Nullable Reply refusal) {
        this.head = head;
        this.body = body;
        this.refusal = refusal;
        this.bytes = body.length() + bytesOf(head);
    }

    private static int bytesOf(HttpRequest head) {
        int bytes = head.uri().length();
        for (var headers = head.headers().iteratorCharSequence(); headers.hasNext();) {
            var header = headers.next();
            bytes += header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
        }
        return bytes;
    }

    boolean isWrite() {
        return !head.method().equals(HttpMethod.GET) && !wantsHeadersOnly()
                && !head.method().equals(HttpMethod.OPTIONS);
    }

    /// Whether this is `OPTIONS *` (RFC 9112 §3.2.4).
    boolean asksAboutServer() {
        return head.method().equals(HttpMethod.OPTIONS) && head.uri().equals("*");
    }

    boolean wantsHeadersOnly() {
        return head.method().equals(HttpMethod.HEAD);
    }

    /// HTTP/1.0 has no chunks, so a body of unknown length lasts until the connection closes.
    boolean endsAtClose(Reply with) {
        return with.stream != null && !wantsHeadersOnly()
                && head.protocolVersion().equals(HttpVersion.HTTP_1_0);
    }

    /// Counts the request, which has got this reply.
    void record(Reply with, RequestStatistics statistics) {
        statistics.record(operation(), ending(with), System.nanoTime() - arrivedNanos);
    }

    /// Returns the value of `Server-Timing`: the wait behind earlier requests of the connection, and the rest.
    String timing() {
        return String.format(Locale.ROOT, "queue;dur=%.3f, node;dur=%.3f",
                (startedNanos - arrivedNanos) / 1e6, (System.nanoTime() - startedNanos) / 1e6);
    }

    private Operation operation() {
        if (TxnRoutes.isItsPath(head.uri()) && isWrite()) return Operation.WRITE;
        if (!KeyValueRoutes.isPathOfKeys(head.uri()) || head.method().equals(HttpMethod.OPTIONS))
            return Operation.OTHER;
        return isWrite() ? Operation.WRITE : Operation.READ;
    }

    private Ending ending(Reply with) {
        int status = with.status.code();
        if (status < 400) return Ending.OK;
        if (status == HttpResponseStatus.SERVICE_UNAVAILABLE.code()) return Ending.UNAVAILABLE;
        if (status == HttpResponseStatus.GATEWAY_TIMEOUT.code()) return Ending.UNKNOWN;
        boolean isAnswer = status == HttpResponseStatus.NOT_FOUND.code()
                || status == HttpResponseStatus.PRECONDITION_FAILED.code();
        return isAnswer && operation() != Operation.OTHER ? Ending.OK : Ending.REFUSED;
    }
}
