package org.bellwether.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.List;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.proto.WatchResponse;
import org.jspecify.annotations.Nullable;

/// A call as one request of HTTP/1.1. Each response of a stream is a line `{"result":…}`.
final class JsonRpc extends Rpc {
    private static final int REQUESTS_MAX = 10_000;

    private final JsonConnection connection;
    private boolean hasSentHead;
    /// The separator before the next key of a response in parts; null for any other response.
    private @Nullable String separator;

    JsonRpc(RpcClient client, RpcMethod method, JsonConnection connection) {
        super(client, method);
        this.connection = connection;
    }

    void onBody(String body) {
        guard(() -> {
            var objects = JsonMessages.split(body);
            if (method.shape() != RpcMethod.Shape.MANY_TO_MANY)
                objects = List.of(objects.isEmpty() ? "{}" : objects.getFirst());
            if (objects.size() > REQUESTS_MAX) throw RpcError.Known.TOO_LARGE.error();
            for (var object : objects)
                received(object.length(), () -> parse(object));
            inputEnded();
        });
    }

    private Message parse(String object) {
        var request = JsonMessages.parse(object, method.request());
        if (request.getSerializedSize() > MESSAGE_BYTES_MAX) throw RpcError.Known.TOO_LARGE.error();
        return request;
    }

    @Override
    boolean isConnected() {
        return client.channel().isActive();
    }

    @Override
    public EventEncoding eventEncoding() {
        return EventEncoding.JSON;
    }

    /// Returns one chunk of HTTP, because some clients parse each chunk as a response.
    @Override
    ByteString frame(WatchResponse head, ByteString events) {
        var line = ByteString.copyFromUtf8("{\"result\":" + openArray(head, "events"))
                .concat(events).concat(ByteString.copyFromUtf8("]}}\n"));
        return ByteString.copyFromUtf8(Integer.toHexString(line.size()) + "\r\n").concat(line)
                .concat(ByteString.copyFromUtf8("\r\n"));
    }

    /// Writes behind the codec, which would make a chunk of each slice.
    @Override
    void writeSlice(ByteBuf slice, ChannelPromise sent) {
        var _ = client.channel().pipeline().context(HttpServerCodec.class).write(slice, sent);
    }

    /// Returns the fields of a message, and the start of one more.
    private static String openArray(Message head, String field) {
        var json = JsonMessages.print(head);
        return json.substring(0, json.length() - 1) + ",\"" + field + "\":[";
    }

    @Override
    void write(Message response) {
        var json = JsonMessages.print(response);
        if (method.shape() == RpcMethod.Shape.ONE_TO_ONE)
            writeWhole(HttpResponseStatus.OK, json);
        else
            writeChunk("{\"result\":" + json + "}\n");
    }

    @Override
    void writeHead(RangeResponse head, long keyBytes) {
        writeChunk(openArray(head, "kvs"));
        separator = "";
    }

    @Override
    void writeKeys(byte[] part) {
        try {
            writeChunk(separator + JsonMessages.printElements(RangeResponse.parseFrom(part)));
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException(malformed);
        }
        separator = ",";
    }

    private void writeWhole(HttpResponseStatus status, String json) {
        var response = JsonConnection.responseOf(status, HttpHeaderValues.APPLICATION_JSON, json);
        var _ = client.channel().write(response, sending(response.content().readableBytes()));
    }

    private void writeChunk(String text) {
        if (!hasSentHead) {
            var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            head.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON);
            HttpUtil.setTransferEncodingChunked(head, true);
            var _ = client.channel().write(head);
            hasSentHead = true;
        }
        var bytes = text.getBytes(UTF_8);
        var _ = client.channel().write(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)),
                sending(bytes.length));
    }

    @Override
    void writeEnd(@Nullable RpcError error) {
        if (error != null && separator != null) {
            client.abort();
            return;
        }
        if (error != null && !hasSentHead) {
            writeWhole(HttpResponseStatus.valueOf(error.code().httpStatus), jsonOf(error));
        } else if (hasSentHead || method.shape() != RpcMethod.Shape.ONE_TO_ONE) {
            writeChunk(error != null ? jsonOf(error) : separator != null ? "]}" : "");
            var _ = client.channel().write(LastHttpContent.EMPTY_LAST_CONTENT);
        }
        connection.answered();
    }

    /// etcd 3.6 has dropped the field `error`, which older clients need.
    private String jsonOf(RpcError error) {
        var text = JsonMessages.quoted(error.text());
        var code = error.code();
        if (method.shape() == RpcMethod.Shape.ONE_TO_ONE)
            return "{\"error\":" + text + ",\"message\":" + text + ",\"code\":" + code.number + "}";
        return ("{\"error\":{\"grpc_code\":%d,\"code\":%1$d,\"http_code\":%d,\"message\":%s,"
                + "\"http_status\":\"%s\"}}\n").formatted(code.number, code.httpStatus, text,
                        HttpResponseStatus.valueOf(code.httpStatus).reasonPhrase());
    }
}
