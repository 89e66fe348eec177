package org.bellwether.frontend.connections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Ticker;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.bellwether.frontend.loop.EventLoops;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LargeRequestMemoryTest {
    private final ClientMemory memory = new ClientMemory(2_000, List.of(), Ticker.systemTicker());
    private final List<String> granted = new ArrayList<>();

    private final class Connection extends IdleConnection {
        final ClientQuota quota = new ClientQuota(memory, Long.MAX_VALUE);

        Connection() {
            this(new EmbeddedChannel());
        }

        Connection(Channel channel) {
            super(channel);
        }

        LargeRequest newRequest() {
            return new LargeRequest(this, quota);
        }

        boolean reserve(String name, long bytes) {
            return newRequest().reserve(bytes, () -> granted.add(name));
        }

        @Override
        public void evict(long held) {
            quota.onDisconnected();
        }
    }

    @Test
    void requestsWaitInOrderForHalfOfTheMemory() {
        var first = new Connection();
        assertTrue(first.reserve("first", 600));
        assertFalse(new Connection().reserve("large", 600));
        assertFalse(new Connection().reserve("small", 100));
        assertFalse(new Connection().reserve("last", 600));
        first.quota.onDisconnected();
        assertEquals(List.of("large", "small"), granted);
    }

    @Test
    void aRequestThatArrivesBeforeItsMemoryContinuesInTheStore() {
        var first = new Connection();
        assertTrue(first.reserve("first", 600));
        var request = new Connection().newRequest();
        assertFalse(request.reserve(600, () -> granted.add("socket")));
        request.onReceived(600);
        assertFalse(request.reserveForStore(500, () -> granted.add("store")));
        first.quota.onDisconnected();
        assertEquals(List.of("store"), granted);
    }

    @Test
    void aRequestInTheStoreKeepsItsMemoryAfterItsClientHasGone() {
        var gone = new Connection();
        var write = gone.newRequest();
        assertTrue(write.reserve(600, () -> {}));
        write.onReceived(600);
        assertFalse(new Connection().reserve("next", 600));

        gone.quota.onDisconnected();
        assertEquals(List.of(), granted);
        assertEquals(600, memory.sumOfHolders(LargeRequest::uncountedBytes));
        write.releaseAfterReply();
        assertEquals(List.of("next"), granted);
    }

    @Test
    void aClientThatResetsItsConnectionWhileItWaitsKeepsNobodyWaiting() throws Exception {
        assumeTrue(EventLoops.Kind.IO_URING.isAvailable(), "needs io_uring");
        var first = new Connection();
        assertTrue(first.reserve("first", 600));
        var reads = new Semaphore(0);
        var next = new CompletableFuture<Void>();
        try (var loops = EventLoops.open("reset", 1, EventLoops.Kind.IO_URING)) {
            var port = new ServerBootstrap().group(loops.next())
                    .channelFactory(loops.serverChannels()).childHandler(new Upload(reads))
                    .bind(InetAddress.getLoopbackAddress(), 0).sync().channel();
            try (var client = new Socket()) {
                client.connect(port.localAddress());
                client.getOutputStream().write(1);
                reads.acquire();
                client.getOutputStream().write(2);
                client.setSoLinger(true, 0);
            }
            // The reset makes Netty read the last byte, although the connection has paused.
            reads.acquire();
            loops.next().execute(() -> {
                new Connection().newRequest().reserve(600, () -> next.complete(null));
                first.quota.onDisconnected();
            });
            next.get(30, TimeUnit.SECONDS);
        }
    }

    /// Reads only while it has its memory.
    private final class Upload extends ChannelInboundHandlerAdapter {
        private final Semaphore reads;
        private @Nullable Connection connection;

        Upload(Semaphore reads) {
            this.reads = reads;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            ReferenceCountUtil.release(bytes);
            if (connection == null) {
                connection = new Connection(ctx.channel());
                var config = ctx.channel().config();
                config.setAutoRead(connection.newRequest().reserve(600,
                        () -> config.setAutoRead(true)));
            }
            reads.release();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable reset) {
            var _ = ctx.close();
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            if (connection != null) connection.quota.onDisconnected();
        }
    }

    @Test
    void aClientThatKeepsOthersWaitingIsDisconnected() {
        assertTrue(new Connection().reserve("above the limit", 5_000));
        assertFalse(new Connection().reserve("waiting", 100));
        memory.evictOverdue(memory.nowNanos());
        assertEquals(List.of(), granted);
        memory.evictOverdue(memory.nowNanos() + Duration.ofSeconds(61).toNanos());
        assertEquals(List.of("waiting"), granted);
    }
}
