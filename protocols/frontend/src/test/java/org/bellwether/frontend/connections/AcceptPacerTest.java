package org.bellwether.frontend.connections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.bellwether.frontend.loop.EventLoops;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class AcceptPacerTest {
    private static final int CLIENTS = 30;

    @Test
    void connectionsAreAcceptedDuringOneLongTurnOfTheNode() throws Exception {
        var accepted = new CountDownLatch(CLIENTS);
        try (var loops = EventLoops.open("busy", 1)) {
            var sockets = loops.openSockets(0);
            var listening = sockets.loops().newBootstrap().channelFactory(sockets.channels())
                    .childHandler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {}
                    }).bind(InetAddress.getLoopbackAddress(), 0).sync().channel();
            listening.eventLoop().submit(() -> listening.pipeline().addFirst(countDown(accepted)))
                    .sync();
            var turn = loops.next().submit(() -> {
                for (int i = 0; i < CLIENTS; i++) {
                    try (var client = new Socket()) {
                        client.connect(listening.localAddress());
                    }
                }
                return accepted.await(30, TimeUnit.SECONDS);
            });
            assertTrue(turn.get());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void batchWaitsForTheQueuedHandshakes(boolean hasFurtherLoop) {
        try (var loops = EventLoops.open("handshakes", 2)) {
            var node = loops.next();
            var sockets = hasFurtherLoop ? loops.next() : node;
            var listening = new EmbeddedChannel(
                    new AcceptPacer(node, sockets, Duration.ofHours(1)));
            var handshakes = new CountDownLatch(CLIENTS);
            for (int i = 0; i < CLIENTS; i++) {
                PacedExecutor.ofHandshakes(listening, sockets).execute(() -> {
                    computeFor(Duration.ofMillis(5));
                    handshakes.countDown();
                });
            }
            for (int i = 0; i < AcceptPacer.BATCH; i++)
                listening.writeInbound(i);
            assertEquals(0, handshakes.getCount());
            listening.finishAndReleaseAll();
        }
    }

    private static void computeFor(Duration time) {
        long began = System.nanoTime();
        while (System.nanoTime() - began < time.toNanos())
            Thread.onSpinWait();
    }

    private static ChannelInboundHandlerAdapter countDown(CountDownLatch accepted) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object connection) {
                ctx.fireChannelRead(connection);
                accepted.countDown();
            }
        };
    }
}
