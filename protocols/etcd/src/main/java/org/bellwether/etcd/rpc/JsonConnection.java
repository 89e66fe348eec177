package org.bellwether.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Makes a [JsonRpc] of each request of one HTTP/1.1 connection, one after the other.
final class JsonConnection extends SimpleChannelInboundHandler<HttpObject> {
    /// Base64 takes four bytes for three.
    private static final int BODY_BYTES_MAX = Rpc.MESSAGE_BYTES_MAX / 2 * 3;
    private static final int WAITING_MAX = 64;

    private final RpcClient client;
    /// The last one may be incomplete.
    private final Deque<Incoming> waiting = new ArrayDeque<>(2);
    private boolean isAnswering;

    private static final class Incoming {
        final HttpRequest head;
        final ByteArrayOutputStream body = new ByteArrayOutputStream(0);
        /// Why the rest of the body was dropped.
        @Nullable
        RpcError refusal;
        boolean isComplete;

        Incoming(HttpRequest head) {
            this.head = head;
        }
    }

    private JsonConnection(RpcClient client) {
        this.client = client;
    }

    static void addTo(ChannelPipeline pipeline, RpcClient client) {
        pipeline.addLast(new HttpServerCodec(), new HttpServerKeepAliveHandler(),
                new HttpServerExpectContinueHandler(), new JsonConnection(client));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part.decoderResult().isFailure() || waiting.size() > WAITING_MAX) {
            client.abort();
            return;
        }
        if (part instanceof HttpRequest head) waiting.addLast(new Incoming(head));
        if (part instanceof HttpContent content && !waiting.isEmpty()) {
            add(waiting.getLast(), content.content());
            waiting.getLast().isComplete = content instanceof LastHttpContent;
            answerNext();
        }
    }

    private void add(Incoming request, ByteBuf content) {
        int bytes = content.readableBytes();
        if (request.body.size() + bytes > BODY_BYTES_MAX)
            request.refusal = RpcError.Known.TOO_LARGE.error();
        else if (request.refusal == null && request.body.size() > 0
                && !client.memory().admit(bytes))
            request.refusal = RpcError.Known.TOO_MANY_REQUESTS.error();
        if (request.refusal != null) return;
        client.memory().add(bytes);
        request.body.writeBytes(ByteBufUtil.getBytes(content));
    }

    private void answerNext() {
        if (isAnswering || waiting.isEmpty() || !waiting.getFirst().isComplete
                || !client.channel().isWritable())
            return;
        var request = waiting.removeFirst();
        client.memory().add(-request.body.size());
        client.onRequest();
        isAnswering = true;
        var headers = request.head.headers();
        var path = request.head.uri().split("\\?", 2)[0];
        var method = client.routes().ofJson(path);
        if (method == null) {
            answerPage(client.routes().page(path));
        } else if (!request.head.method().equals(HttpMethod.POST)) {
            answerText(HttpResponseStatus.METHOD_NOT_ALLOWED, "this path takes POST");
        } else if (headers.contains(HttpHeaderNames.ORIGIN)) {
            // Any web page can make a browser send a POST, which then has this header.
            answerText(HttpResponseStatus.FORBIDDEN, "web pages may not use this port");
        } else {
            var rpc = new JsonRpc(client, method, this);
            rpc.begin(headers.get(HttpHeaderNames.AUTHORIZATION),
                    headers.contains("Grpc-Metadata-hasleader", "true", true));
            if (request.refusal != null) rpc.fail(request.refusal);
            rpc.onBody(request.body.toString(UTF_8));
        }
    }

    private void answerPage(RpcRoutes.@Nullable Page page) {
        if (page == null) {
            answerText(HttpResponseStatus.NOT_FOUND, "this port serves etcd's API below /v3/");
        } else {
            answer(responseOf(
                    page.isWell() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                    HttpHeaderValues.APPLICATION_JSON, page.json()));
        }
    }

    private void answerText(HttpResponseStatus status, String text) {
        answer(responseOf(status, HttpHeaderValues.TEXT_PLAIN, text + "\n"));
    }

    private void answer(FullHttpResponse response) {
        var _ = client.channel().writeAndFlush(response);
        answered();
    }

    static FullHttpResponse responseOf(HttpResponseStatus status, AsciiString type, String body) {
        var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status,
                Unpooled.wrappedBuffer(body.getBytes(UTF_8)));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
        return response;
    }

    void answered() {
        isAnswering = false;
        if (client.isDraining()) {
            client.channel().writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(ChannelFutureListener.CLOSE);
        } else if (!waiting.isEmpty()) {
            client.channel().eventLoop().execute(this::answerNext);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        context.executor().execute(this::answerNext);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        client.fail(cause);
    }
}
