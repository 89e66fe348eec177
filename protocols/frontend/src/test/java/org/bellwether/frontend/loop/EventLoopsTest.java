package org.bellwether.frontend.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.FastThreadLocal;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(120)
class EventLoopsTest {
    /// A read that outlives its buffer shows in about one loop of a hundred.
    private static final int LOOPS = 500;
    /// The GNU C library keeps so many freed blocks of one size for each thread.
    private static final int CACHED_BLOCKS = 7;

    /// The thread of each loop allocates as its last act, and so gets the blocks that the loop has
    /// freed. A write that comes before that makes the C library abort the process.
    @Test
    void theKernelWritesNothingIntoMemoryThatAClosedLoopHasFreed() throws Exception {
        assumeTrue(EventLoops.Kind.IO_URING.isAvailable());
        try (var arena = Arena.ofShared()) {
            Queue<MemorySegment> reused = new ConcurrentLinkedQueue<>();
            var atThreadEnd = new FastThreadLocal<Thread>() {
                @Override
                protected Thread initialValue() {
                    return Thread.currentThread();
                }

                @Override
                protected void onRemoval(Thread ending) {
                    for (int i = 0; i < CACHED_BLOCKS; i++)
                        reused.add(arena.allocate(Long.BYTES));
                }
            };
            for (int i = 0; i < LOOPS; i++) {
                Thread thread;
                try (var loops = EventLoops.open("closing", 1, EventLoops.Kind.IO_URING)) {
                    thread = loops.next().submit(() -> atThreadEnd.get()).get();
                }
                thread.join();
            }
            assertEquals(LOOPS * CACHED_BLOCKS, reused.size());
            for (var block : reused)
                assertEquals(0, block.get(ValueLayout.JAVA_LONG_UNALIGNED, 0));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLoopEndsWhileItsPeerNeitherReadsNorWrites(EventLoops.Kind kind) throws Exception {
        assumeTrue(kind.isAvailable());
        try (var peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var loops = EventLoops.open("clogged", 1, kind)) {
            var loop = loops.next();
            var channel = new Bootstrap().group(loop).channelFactory(loops.clientChannels())
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(peer.getLocalSocketAddress()).sync().channel();
            try (var accepted = peer.accept()) {
                var write = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[32 << 20]));
                assertEquals(0, accepted.getInputStream().read());
                loops.close();
                assertTrue(loop.awaitTermination(60, TimeUnit.SECONDS));
                assertFalse(write.isSuccess());
            }
        }
    }
}
