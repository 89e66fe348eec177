package org.bellwether.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Revision;
import org.bellwether.http.exchange.BadRequest;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.Options;
import org.bellwether.http.exchange.Parameters;
import org.bellwether.http.exchange.Preconditions;
import org.bellwether.http.exchange.Target;
import org.bellwether.http.routes.KeyValueRoutes;
import org.bellwether.tests.fuzz.FuzzTarget;

/// The way of an HTTP request from bytes to its key, options and conditions. The accepted requests must not depend on
/// how the bytes are split.
public final class HttpRequestTarget implements FuzzTarget {
    private static final Limits LIMITS = Limits.DEFAULT;

    @Override
    public List<byte[]> examples() {
        return Stream.of("""
                GET /v1/kv/a%2Fb?consistency=local&raw HTTP/1.1
                Host: h:1

                """, """
                PUT /v1/kv?form_key=a+b&ttl=5s&ack=all HTTP/1.1
                Host: [::1]:7401
                If-Match: "17"
                Content-Length: 3

                abc""", """
                PUT /v1/kv/k HTTP/1.1
                Host: h
                Expect: 100-continue
                Transfer-Encoding: chunked

                2;a="b"
                ab
                0
                X: y

                """, """
                GET http://h:1/v1/kv/k?timeout=500ms HTTP/1.0
                KV-Min-Revision: 3.17
                If-None-Match: W/"1", "2-json"

                """, """
                DELETE /v1/kv/k HTTP/1.1
                Host: h


                GET /v1/kv?prefix=%00&min_revision=4 HTTP/1.1
                Host: h

                """).map(text -> text.replace("\n", "\r\n").getBytes(ISO_8859_1)).toList();
    }

    @Override
    public List<String> words() {
        return List.of("\r\n", "\r", "\n", "\r\n ", " ", "\t", "\0", "\u00ff", ":", ";", ",", "\"",
                "%", "%c0%ae", "?", "&", "=", "*", "[", "]", "//", "http://", "HTTP/1.0", "key=",
                "Content-Length: 1\r\n", "Transfer-Encoding: chunked\r\n", "Host: x\r\n",
                "If-None-Match: *\r\n", "0\r\n\r\n");
    }

    @Override
    public long allocatedBytesMax(int inputBytes) {
        return 128 * 1024 + 1_000L * inputBytes;
    }

    @Override
    public boolean accepts(byte[] input) {
        var whole = decode(input, input.length);
        assertEquals(whole.requests, decode(input, 1 + input.length % 61).requests);
        return !whole.isRefused && !whole.requests.isEmpty();
    }

    private static RequestCollector decode(byte[] input, int pieceBytes) {
        var collector = new RequestCollector();
        var channel = new EmbeddedChannel(new RequestDecoder(LIMITS), collector);
        channel.config().setAllocator(UnpooledByteBufAllocator.DEFAULT);
        for (int at = 0; at < input.length && !collector.isRefused; at += pieceBytes) {
            channel.writeInbound(
                    Unpooled.wrappedBuffer(input, at, Math.min(pieceBytes, input.length - at))
                            .asReadOnly());
        }
        channel.finishAndReleaseAll();
        return collector;
    }

    /// Checks the parts of requests in the order of [HttpConnection], and stops at the first error.
    private static final class RequestCollector extends SimpleChannelInboundHandler<HttpObject> {
        final List<Object> requests = new ArrayList<>();
        boolean isRefused;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private List<Object> head = List.of();

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            if (!isRefused && part instanceof HttpRequest request) onHead(request);
            if (!isRefused && part instanceof HttpContent content) onContent(content);
        }

        private void onHead(HttpRequest request) {
            body.reset();
            isRefused = Framing.refusal(request, LIMITS) != null;
            try {
                if (!isRefused) head = interpret(request);
            } catch (BadRequest bad) {
                isRefused = true;
            }
        }

        private void onContent(HttpContent content) {
            if (content.decoderResult().isFailure()) {
                Framing.unreadableBody(content.decoderResult().cause(), LIMITS);
                isRefused = true;
                return;
            }
            body.writeBytes(ByteBufUtil.getBytes(content.content()));
            if (content instanceof LastHttpContent)
                requests.add(List.of(head, Bytes.wrap(body.toByteArray())));
        }
    }

    /// Parsing needs neither a store nor a connection.
    @SuppressWarnings("NullAway")
    private static List<Object> interpret(HttpRequest request) {
        var target = Target.parse(request.uri());
        var exchange = new Exchange(request, null, null, request, target, Bytes.EMPTY, null, null);
        var parameters = new Parameters(exchange);
        var options = switch (request.method().name()) {
            case "PUT" -> List.of(Options.ofPut(exchange, parameters, LIMITS),
                    Preconditions.ofWrite(request.headers()));
            case "DELETE" -> List.of(Options.ofWrite(exchange, parameters, LIMITS));
            default -> target.hasParameter("prefix")
                    ? List.of(parameters.required("prefix"),
                            parameters.remainingListOptions(exchange, LIMITS))
                    : List.of(Options.ofGet(exchange, parameters, LIMITS),
                            Preconditions.ofRead(request.headers(), new Revision(2), "\"2\""));
        };
        return List.of(request.method(), String.valueOf(Target.authority(request.uri())),
                KeyValueRoutes.isPathOfKeys(request.uri()), target.keyAfter("/"), options);
    }
}
