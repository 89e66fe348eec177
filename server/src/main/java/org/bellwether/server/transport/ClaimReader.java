package org.bellwether.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.Consumer;
/// Reads a connection to the peer port if it brings a [Claim], and leaves any other to the handlers
/// behind it.
final class ClaimReader extends ByteToMessageDecoder {
    private final Consumer<Claim> receiver;

    ClaimReader(Consumer<Claim> receiver) {
        this.receiver = receiver;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.getByte(in.readerIndex()) != Claim.FIRST_BYTE) {
            context.pipeline().remove(this);
            return;
        }
        if (in.bytesBefore((byte) '\n') < 0 && in.readableBytes() < Claim.BYTES_MAX) return;
        var claim = Claim.decode(ByteBufUtil.getBytes(in));
        if (claim == null) {
            context.pipeline().remove(this);
            return;
        }
        in.skipBytes(in.readableBytes());
        var _ = context.close();
        receiver.accept(claim);
    }
}
