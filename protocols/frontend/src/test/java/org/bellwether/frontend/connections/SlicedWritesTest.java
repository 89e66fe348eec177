package org.bellwether.frontend.connections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class SlicedWritesTest {
    private static final int REPLIES = 1_000;
    private static final int REPLY_BYTES = 4_000;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private boolean isClientReading;
    private boolean lacksMemory;
    private final EmbeddedChannel channel = new EmbeddedChannel() {
        @Override
        protected void doWrite(ChannelOutboundBuffer unsent) throws Exception {
            if (isClientReading) super.doWrite(unsent);
        }

        @Override
        protected Object filterOutboundMessage(Object message) {
            if (lacksMemory) throw new OutOfMemoryError("direct buffer memory");
            return message;
        }
    };

    @Test
    void unreadRepliesWaitOnTheHeap_andArriveInOrder() {
        for (int number = 0; number < REPLIES; number++) {
            SlicedWrites.prepare(channel, REPLY_BYTES);
            var _ = channel.writeAndFlush(allocator.directBuffer(REPLY_BYTES).writeInt(number)
                    .writerIndex(REPLY_BYTES));
        }

        assertTrue(allocator.metric().usedDirectMemory() < 100_000, allocator.metric()::toString);
        assertTrue(
                channel.unsafe().outboundBuffer().totalPendingWriteBytes() > REPLIES * REPLY_BYTES);

        isClientReading = true;
        channel.flush();
        for (int number = 0; number < REPLIES; number++) {
            channel.runPendingTasks();
            ByteBuf reply = channel.readOutbound();
            assertEquals(number, reply.readInt());
            reply.release();
        }
        assertEquals(0, allocator.metric().usedDirectMemory());
    }

    @Test
    void failedSliceClosesTheConnection() {
        var reply = Unpooled.wrappedBuffer(new byte[1 << 20]);
        lacksMemory = true;

        SlicedWrites.prepare(channel, reply.readableBytes());
        var sent = channel.writeAndFlush(reply);

        assertFalse(channel.isOpen());
        assertTrue(sent.isDone() && !sent.isSuccess());
        assertEquals(0, reply.refCnt());
    }
}
