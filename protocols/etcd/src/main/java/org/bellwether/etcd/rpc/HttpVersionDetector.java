package org.bellwether.etcd.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/// Tells HTTP/2, which begins with `PRI`, from HTTP/1.1, and makes room for the handlers of either.
final class HttpVersionDetector extends ByteToMessageDecoder {
    private static final int PRI = 'P' << 16 | 'R' << 8 | 'I';

    private final RpcClient client;

    HttpVersionDetector(RpcClient client) {
        this.client = client;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < 3) return;
        if (in.getUnsignedMedium(in.readerIndex()) == PRI)
            context.pipeline().addLast(GrpcConnection.of(client));
        else
            JsonConnection.addTo(context.pipeline(), client);
        context.pipeline().remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        client.fail(cause);
    }
}
