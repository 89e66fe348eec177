package org.bellwether.etcd.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.Objects;

/// Makes a [GrpcRpc] of each stream of one HTTP/2 connection. Netty handles frames, pings and flow control.
final class GrpcConnection extends Http2ConnectionHandler {
    private static final int STREAMS_MAX = 10_000;
    private static final int WINDOW_BYTES = 1024 * 1024;
    /// Netty's default of 200 in 30 seconds would disconnect a client that cancels many watches.
    private static final int RESETS_PER_SECOND_MAX = 2 * STREAMS_MAX;
    private static final AsciiString TOKEN = AsciiString.cached("token");
    private static final AsciiString HAS_LEADER = AsciiString.cached("hasleader");

    private final RpcClient client;
    private final Http2Connection.PropertyKey rpcKey = connection().newKey();

    private GrpcConnection(RpcClient client, Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder, Http2Settings settings) {
        super(decoder, encoder, settings);
        this.client = client;
        decoder.frameListener(new Frames());
        connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                GrpcRpc rpc = stream.getProperty(rpcKey);
                if (rpc != null) rpc.cancel();
            }
        });
    }

    static GrpcConnection of(RpcClient client) {
        return new HandlerBuilder(client).create();
    }

    private static final class HandlerBuilder
            extends
                AbstractHttp2ConnectionHandlerBuilder<GrpcConnection, HandlerBuilder> {
        private final RpcClient client;

        HandlerBuilder(RpcClient client) {
            this.client = client;
        }

        GrpcConnection create() {
            server(true);
            initialSettings(Http2Settings.defaultSettings().maxConcurrentStreams(STREAMS_MAX)
                    .initialWindowSize(WINDOW_BYTES));
            decoderEnforceMaxRstFramesPerWindow(RESETS_PER_SECOND_MAX, 1);
            encoderEnforceMaxRstFramesPerWindow(RESETS_PER_SECOND_MAX, 1);
            return build();
        }

        @Override
        protected GrpcConnection build(Http2ConnectionDecoder decoder,
                Http2ConnectionEncoder encoder, Http2Settings settings) {
            return new GrpcConnection(client, decoder, encoder, settings);
        }
    }

    /// The window of the whole connection is no setting.
    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        super.handlerAdded(context);
        decoder().flowController().incrementWindowSize(connection().connectionStream(),
                WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
        if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) == null)
            client.fail(cause);
        else
            super.exceptionCaught(context, cause);
    }

    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers headers,
                int dependency, short weight, boolean isExclusive, int padding, boolean isLast) {
            var stream = connection().stream(id);
            GrpcRpc rpc = stream.getProperty(rpcKey);
            if (rpc == null) {
                rpc = new GrpcRpc(client, methodOf(headers), GrpcConnection.this, stream);
                stream.setProperty(rpcKey, rpc);
                rpc.begin(headers.get(TOKEN, headers.get(HttpHeaderNames.AUTHORIZATION, "")),
                        headers.contains(HAS_LEADER, "true"));
            }
            if (isLast) rpc.onData(Unpooled.EMPTY_BUFFER, true);
        }

        private RpcMethod methodOf(Http2Headers headers) {
            var path = Objects.requireNonNullElse(headers.path(), "");
            var method = client.routes().ofGrpc(path);
            boolean isGrpc = AsciiString.regionMatches(
                    headers.get(HttpHeaderNames.CONTENT_TYPE, ""), true, 0, GrpcRpc.CONTENT_TYPE, 0,
                    GrpcRpc.CONTENT_TYPE.length());
            if (method != null && isGrpc) return method;
            return RpcMethod.unimplemented(isGrpc
                    ? "unknown method " + path
                    : "this port takes gRPC over HTTP/2, and JSON over HTTP/1.1");
        }

        /// All bytes count as consumed at once: the connection's memory limits them.
        @Override
        public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding,
                boolean isLast) {
            int bytes = data.readableBytes() + padding;
            GrpcRpc rpc = connection().stream(id).getProperty(rpcKey);
            if (rpc != null) rpc.onData(data, isLast);
            return bytes;
        }
    }
}
