package org.bellwether.frontend.tls;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.NodeId;
import org.bellwether.frontend.connections.HandshakeAge;
import org.bellwether.frontend.connections.PacedExecutor;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.frontend.security.SecuritySettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HandshakePacerTest {
    /// No CPU computes as many handshakes in one turn.
    private static final int CLIENTS = 400;
    private static final int HANDSHAKE_RECORD = 22;

    private final NodeTls tls = new NodeTls(new NodeId(new UUID(1, 1)), List.of("localhost"));
    private final EmbeddedChannel client = new EmbeddedChannel();
    private final EmbeddedChannel server = new EmbeddedChannel(new EmbeddedChannel(),
            DefaultChannelId.newInstance(), true, false);

    @BeforeEach
    void prepareBothSides() {
        long now = System.currentTimeMillis();
        tls.update(new SecuritySettings(true, List.of(Certificates.createAuthority(now)), List.of(),
                List.of(), List.of()), now);
        client.pipeline()
                .addLast(requireNonNull(tls.current()).dial().newHandler(ByteBufAllocator.DEFAULT));
        TlsDetector.addTo(server, tls, null);
    }

    @AfterEach
    void close() {
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
    }

    @Test
    void timersRunBetweenHandshakesThatBeginAtOnce() throws Exception {
        ByteBuf sent = client.readOutbound();
        byte[] hello = ByteBufUtil.getBytes(sent);
        sent.release();
        var accepted = new ArrayBlockingQueue<Channel>(CLIENTS);
        var clients = new ArrayList<Socket>();
        try (var loops = EventLoops.open("handshakes", 1)) {
            var sockets = loops.openSockets(0);
            var address = sockets.loops().newBootstrap().channelFactory(sockets.channels())
                    .childHandler(new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            TlsDetector.addTo(channel, tls, null);
                            accepted.add(channel);
                        }
                    }).bind(InetAddress.getLoopbackAddress(), 0).sync().channel().localAddress();
            var channels = new ArrayList<Channel>();
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(new Socket());
                clients.getLast().connect(address);
                channels.add(accepted.take());
            }
            var lastWaitsAtTimer = new CompletableFuture<Boolean>();
            loops.next().execute(() -> {
                for (var channel : channels)
                    channel.pipeline().fireChannelRead(Unpooled.wrappedBuffer(hello))
                            .fireChannelReadComplete();
                var _ = loops.next().schedule(() -> lastWaitsAtTimer
                        .complete(TlsDetector.sessionOf(channels.getLast()) == null), 0,
                        TimeUnit.SECONDS);
            });
            assertTrue(lastWaitsAtTimer.get());
            for (var each : clients)
                assertEquals(HANDSHAKE_RECORD, each.getInputStream().read());
        } finally {
            for (var each : clients)
                each.close();
        }
    }

    @Test
    void waitingConnectionIsNotPlain_andFreesItsBytesWhenItCloses() {
        ByteBuf hello = client.readOutbound();
        server.pipeline().fireChannelRead(hello);
        assertFalse(TlsDetector.isPlain(server));
        server.pipeline().fireChannelInactive();
        server.runPendingTasks();
        assertEquals(0, hello.refCnt());
        assertNull(server.readOutbound());
    }

    @Test
    void requestBehindTheHandshakeArrivesBeforeTheEndOfTheInput() {
        var requestsAtEnd = new ArrayList<Integer>();
        server.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                if (event instanceof ChannelInputShutdownEvent)
                    requestsAtEnd.add(server.inboundMessages().size());
            }
        });
        sendRequestWithHandshake(1);
        server.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        server.runPendingTasks();
        assertEquals(List.of(1), requestsAtEnd);
        assertNull(server.pipeline().get(HandshakePacer.class));
        assertNotNull(TlsDetector.sessionOf(server));
    }

    @Test
    void largeRequestBehindTheHandshakeIsNotHeld() {
        int bytes = 100_000;
        sendRequestWithHandshake(bytes);
        assertEquals(bytes, server.inboundMessages().stream()
                .mapToInt(each -> ((ByteBuf) each).readableBytes()).sum());
        server.runPendingTasks();
        assertTrue(server.isOpen());
    }

    @Test
    void begunHandshakeContinuesBeforeWaitingOnesBegin() {
        deliver(client, server);
        server.runPendingTasks();
        deliver(server, client);
        client.writeOutbound(Unpooled.wrappedBuffer(new byte[1]));
        var order = new ArrayList<String>();
        server.pipeline().addAfter(server.pipeline().context(HandshakePacer.class).name(), null,
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext context, Object bytes) {
                        order.add("begun");
                        context.fireChannelRead(bytes);
                    }
                });
        PacedExecutor.ofHandshakes(server.parent(), server.eventLoop())
                .execute(() -> order.add("waiting"));
        deliver(client, server);
        server.runPendingTasks();
        assertEquals("begun", order.getFirst());
    }

    @Test
    void timeInTheQueueDoesNotCountAgainstTheClient() {
        long hour = TimeUnit.HOURS.toNanos(1);
        assertEquals(Long.MAX_VALUE,
                HandshakeAge.nanos(server, server.eventLoop().ticker().nanoTime()));
        deliver(client, server);
        assertEquals(0, HandshakeAge.nanos(server, server.eventLoop().ticker().nanoTime() + hour));
        long stillWaiting = server.eventLoop().ticker().nanoTime();
        sendRequestWithHandshake(1);
        assertTrue(HandshakeAge.nanos(server, stillWaiting) <= 0);
        assertTrue(
                HandshakeAge.nanos(server, server.eventLoop().ticker().nanoTime() + hour) >= hour);
    }

    @Test
    void clientThatHasGivenUpCostsNoHandshake() {
        deliver(client, server);
        server.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        server.runPendingTasks();
        assertFalse(server.isOpen());
        assertNull(server.readOutbound());
    }

    private void sendRequestWithHandshake(int bytes) {
        deliver(client, server);
        server.runPendingTasks();
        deliver(server, client);
        client.writeOutbound(Unpooled.wrappedBuffer(new byte[bytes]));
        deliver(client, server);
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        while (!from.outboundMessages().isEmpty())
            to.pipeline().fireChannelRead(from.readOutbound());
    }
}
