package org.bellwether.frontend.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A socket that has paused reading, and whose peer has closed its sending side, waits for no event.
@Timeout(60)
class HalfClosedSocketTest {
    /// More than the kernel buffers.
    private static final int REPLY_BYTES = 16 << 20;

    @ParameterizedTest
    @EnumSource
    void readingCanResume(EventLoops.Kind kind) throws Exception {
        try (var loops = open(kind); var client = new Socket()) {
            var socket = halfClose(client, loops);
            socket.config().setAutoRead(true);
            var _ = socket.writeAndFlush(Unpooled.wrappedBuffer(new byte[]{7}));
            assertEquals(7, client.getInputStream().read());
        }
    }

    @ParameterizedTest
    @EnumSource
    void largeReplyArrivesComplete(EventLoops.Kind kind) throws Exception {
        try (var loops = open(kind); var client = new Socket()) {
            var socket = halfClose(client, loops);
            socket.eventLoop().submit(() -> {
                var _ = socket.writeAndFlush(Unpooled.wrappedBuffer(new byte[REPLY_BYTES]));
            }).sync();
            assertEquals(REPLY_BYTES, client.getInputStream().readNBytes(REPLY_BYTES).length);
        }
    }

    @ParameterizedTest
    @EnumSource
    void loopStaysIdleAfterAReset(EventLoops.Kind kind) throws Exception {
        try (var loops = open(kind)) {
            try (var client = new Socket()) {
                halfClose(client, loops);
                client.setSoLinger(true, 0);
            }
            Callable<Long> cpuNanos = ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime;
            long before = loops.next().submit(cpuNanos).get();
            long used = loops.next().schedule(cpuNanos, 300, TimeUnit.MILLISECONDS).get() - before;
            assertTrue(used < TimeUnit.MILLISECONDS.toNanos(50), used + " ns of CPU time");
        }
    }

    private static EventLoops open(EventLoops.Kind kind) {
        assumeTrue(kind.isAvailable(), "this machine has no " + kind);
        return EventLoops.open("half-closed", 1, kind);
    }

    /// Connects the client, and returns the server's socket when that has seen the end of the input.
    private static Channel halfClose(Socket client, EventLoops loops) throws Exception {
        var ended = new CompletableFuture<Channel>();
        var listening = new ServerBootstrap().group(loops.next())
                .channelFactory(loops.serverChannels())
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                        if (!(event instanceof ChannelInputShutdownEvent)) return;
                        ctx.channel().config().setAutoRead(false);
                        ended.complete(ctx.channel());
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                        var _ = ctx.close();
                    }
                }).bind(InetAddress.getLoopbackAddress(), 0).sync().channel();
        client.connect(listening.localAddress());
        client.setSoTimeout(60_000);
        client.shutdownOutput();
        return ended.get();
    }
}
