package org.bellwether.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import org.bellwether.frontend.tls.SealingKey;
import org.bellwether.transport.BadFrameException;
import org.bellwether.transport.PeerCodec;

/// Decodes the bytes of an incoming link into frames, and these into messages.
final class FrameDecoder extends ByteToMessageDecoder {
    private final int frameBytesMax;
    private final SealingKey key;

    FrameDecoder(int frameBytesMax, SealingKey key) {
        this.frameBytesMax = frameBytesMax;
        this.key = key;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws BadFrameException {
        if (in.readableBytes() < PeerCodec.LENGTH_BYTES) return;
        int length = in.getInt(in.readerIndex());
        boolean isSealed = (length & SealedFrames.FLAG) != 0;
        long bytes = PeerCodec.LENGTH_BYTES + (long) (length & ~SealedFrames.FLAG);
        // Checked before any memory is used for the frame.
        if (bytes - (isSealed ? SealedFrames.OVERHEAD_BYTES : 0) > frameBytesMax) {
            throw new BadFrameException(
                    "a frame of " + bytes + " bytes is over the limit of " + frameBytesMax);
        }
        if (in.readableBytes() < bytes) return;
        var frame = in.nioBuffer(in.readerIndex(), (int) bytes);
        out.add(PeerCodec.decode(isSealed ? SealedFrames.open(frame, key) : frame));
        in.skipBytes((int) bytes);
    }
}
