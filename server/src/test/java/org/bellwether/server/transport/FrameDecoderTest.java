package org.bellwether.server.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import org.bellwether.api.Limits;
import org.bellwether.frontend.tls.SealingKey;
import org.bellwether.transport.PeerCodec;
import org.junit.jupiter.api.Test;

class FrameDecoderTest {
    @Test
    void aDeclaredLengthAllocatesNothing() {
        int bytesMax = Limits.DEFAULT.frameBytesMax();
        var buffers = new UnpooledByteBufAllocator(false);
        var channel = new EmbeddedChannel(new FrameDecoder(bytesMax, new SealingKey()));
        channel.config().setAllocator(buffers);
        assertFalse(channel
                .writeInbound(buffers.buffer(4).writeInt(bytesMax - PeerCodec.LENGTH_BYTES)));
        assertFalse(channel.writeInbound(buffers.buffer(100).writeZero(100)));
        var used = buffers.metric();
        assertTrue(used.usedHeapMemory() + used.usedDirectMemory() < 4_096, used::toString);
        channel.finishAndReleaseAll();
    }
}
