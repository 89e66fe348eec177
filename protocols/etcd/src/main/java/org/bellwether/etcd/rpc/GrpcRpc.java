package org.bellwether.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.proto.WatchResponse;
import org.jspecify.annotations.Nullable;

/// A call on one stream of HTTP/2. Each message follows a byte that tells whether it is compressed, and
/// its length. The status is in the trailers (`PROTOCOL-HTTP2.md` of gRPC).
final class GrpcRpc extends Rpc {
    static final AsciiString CONTENT_TYPE = AsciiString.cached("application/grpc");
    private static final int PREFIX_BYTES = 5;
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final Http2Headers HEADERS = ReadOnlyHttp2Headers.serverHeaders(false,
            HttpResponseStatus.OK.codeAsText(), HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE);
    private static final Http2Headers SUCCESS = ReadOnlyHttp2Headers.trailers(false, STATUS,
            AsciiString.cached("0"));
    /// Clients limit the size of trailers.
    private static final int ERROR_BYTES_MAX = 1024;

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private long prefix;
    private int prefixBytes;
    private byte @Nullable [] body;
    private int bodyBytes;
    /// The only request, which waits for the end of the client's side.
    private byte @Nullable [] only;
    private boolean hasSentHeaders;
    private long owedBytes;

    GrpcRpc(RpcClient client, RpcMethod method, GrpcConnection connection, Http2Stream stream) {
        super(client, method);
        this.connection = connection;
        this.stream = stream;
    }

    void onData(ByteBuf data, boolean isLast) {
        guard(() -> {
            while (data.isReadable())
                read(data);
            if (!isLast) return;
            if (prefixBytes > 0 || only == null && method.shape() != RpcMethod.Shape.MANY_TO_MANY)
                throw RpcError.Code.INTERNAL.error("the request is incomplete");
            if (only != null) pass(only);
            inputEnded();
        });
    }

    private void read(ByteBuf data) {
        if (body == null) {
            prefix = prefix << Byte.SIZE | data.readUnsignedByte();
            if (++prefixBytes < PREFIX_BYTES) return;
            body = newBody();
        }
        int bytes = Math.min(body.length - bodyBytes, data.readableBytes());
        data.readBytes(body, bodyBytes, bytes);
        bodyBytes += bytes;
        if (bodyBytes < body.length) return;
        var request = body;
        body = null;
        prefix = prefixBytes = bodyBytes = 0;
        if (method.shape() == RpcMethod.Shape.MANY_TO_MANY) {
            pass(request);
        } else {
            if (only != null) throw RpcError.Code.INTERNAL.error("this method takes one request");
            only = request;
        }
    }

    private void pass(byte[] request) {
        release(request.length);
        received(request.length, () -> parse(request));
    }

    private byte[] newBody() {
        if (prefix >>> Integer.SIZE != 0)
            throw RpcError.Code.UNIMPLEMENTED.error("compressed messages are not supported");
        if (prefix > MESSAGE_BYTES_MAX) {
            throw RpcError.Code.RESOURCE_EXHAUSTED.error(
                    "grpc: received message larger than max (" + prefix + " vs. "
                            + MESSAGE_BYTES_MAX + ")");
        }
        hold(prefix);
        return new byte[(int) prefix];
    }

    private Message parse(byte[] bytes) {
        try {
            return method.request().getParserForType().parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            throw RpcError.Code.INTERNAL
                    .error("the request is malformed: " + malformed.getMessage());
        }
    }

    @Override
    boolean isConnected() {
        return stream.state() != Http2Stream.State.CLOSED && client.channel().isActive();
    }

    @Override
    public EventEncoding eventEncoding() {
        return EventEncoding.PROTOBUF;
    }

    @Override
    ByteString frame(WatchResponse head, ByteString events) {
        var start = ByteBuffer.allocate(PREFIX_BYTES).putInt(1,
                head.getSerializedSize() + events.size());
        return ByteString.copyFrom(start).concat(head.toByteString()).concat(events);
    }

    @Override
    void write(Message response) {
        writeMessage(response, response.getSerializedSize());
    }

    /// Messages that follow each other are read as one with the fields of all.
    @Override
    void writeHead(RangeResponse head, long keyBytes) {
        long bytes = head.getSerializedSize() + keyBytes;
        if (bytes > Integer.MAX_VALUE) {
            throw RpcError.Code.RESOURCE_EXHAUSTED
                    .error("the response has " + bytes
                            + " bytes, and gRPC takes 2 GiB; set a limit");
        }
        owedBytes = keyBytes;
        writeMessage(head, (int) bytes);
    }

    private void writeMessage(Message start, int length) {
        if (!hasSentHeaders) {
            var _ = writeHeaders(HEADERS, false);
        }
        hasSentHeaders = true;
        var encoded = start.toByteArray();
        // On the heap, because it waits until the client reads.
        writeData(Unpooled.buffer(PREFIX_BYTES + encoded.length).writeByte(0)
                .writeInt(length).writeBytes(encoded));
    }

    @Override
    void writeKeys(byte[] part) {
        owedBytes -= part.length;
        writeData(Unpooled.wrappedBuffer(part));
    }

    private ChannelHandlerContext context() {
        return client.channel().pipeline().context(connection);
    }

    private void writeData(ByteBuf data) {
        writeSlice(data, sending(data.readableBytes()));
    }

    @Override
    void writeSlice(ByteBuf slice, ChannelPromise sent) {
        var _ = connection.encoder().writeData(context(), stream.id(), slice, 0, false, sent);
    }

    private ChannelFuture writeHeaders(Http2Headers headers, boolean isLast) {
        return connection.encoder().writeHeaders(context(), stream.id(), headers, 0, isLast,
                client.channel().newPromise());
    }

    @Override
    void writeEnd(@Nullable RpcError error) {
        // The client would take a status in the middle of a message for a broken server.
        if (owedBytes != 0) {
            reset(Http2Error.INTERNAL_ERROR);
            return;
        }
        var trailers = SUCCESS;
        if (error != null || !hasSentHeaders) {
            trailers = new DefaultHttp2Headers(false);
            if (!hasSentHeaders) trailers.add(HEADERS);
            trailers.setInt(STATUS, error == null ? 0 : error.code().number);
            if (error != null) trailers.set("grpc-message", percentEncoded(error.text()));
        }
        boolean isClientSending = error != null || method.shape() == RpcMethod.Shape.MANY_TO_MANY;
        var written = writeHeaders(trailers, true);
        // Tells a client that still sends to stop (RFC 9113 §8.1).
        if (isClientSending)
            written.addListener(_ -> client.channel().eventLoop().execute(this::resetIfOpen));
    }

    private void resetIfOpen() {
        if (isConnected()) reset(Http2Error.NO_ERROR);
    }

    private void reset(Http2Error why) {
        var _ = connection.resetStream(context(), stream.id(), why.code(),
                client.channel().newPromise());
        client.flushSoon();
    }

    private static String percentEncoded(String text) {
        var bytes = text.getBytes(UTF_8);
        var encoded = new StringBuilder();
        for (int i = 0; i < Math.min(bytes.length, ERROR_BYTES_MAX); i++) {
            if (bytes[i] >= ' ' && bytes[i] <= '~' && bytes[i] != '%')
                encoded.append((char) bytes[i]);
            else
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(bytes[i]));
        }
        return encoded.toString();
    }
}
