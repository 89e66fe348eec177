package org.bellwether.frontend.connections;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.bellwether.frontend.loop.EventLoops;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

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
