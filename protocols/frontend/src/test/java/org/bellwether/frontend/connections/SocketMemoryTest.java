package org.bellwether.frontend.connections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.Address;
import org.bellwether.frontend.connections.SocketBuffers.Sizes;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Real sockets whose clients read late, with a virtual clock for the limits.
@Timeout(120)
@SuppressWarnings("NullAway.Init")
class SocketMemoryTest {
    private static final int KIB = 1024;
    private static final byte[] REPLY = new byte[8 << 20];

    private final MockTicker clock = Ticker.newMockTicker();
    private final ClientPort<Idle> port = new ClientPort<>("clients", 1_000, 1, clock);
    private final List<Socket> clients = new ArrayList<>();
    private final List<Channel> accepted = new CopyOnWriteArrayList<>();
    private EventLoops loops;
    private SocketMemory memory;
    private Address address;

    private final class Idle extends IdleConnection {
        Idle(Channel channel) {
            super(channel);
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            if (port.add(this)) accepted.add(channel());
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            port.remove(this);
        }
    }

    private void open(EventLoops.Kind kind, long bytesMax) throws IOException {
        assumeTrue(kind.isAvailable(), "this machine has no " + kind);
        loops = EventLoops.open("sockets", 1, kind);
        memory = new SocketMemory(bytesMax, clock);
        port.share(memory);
        var sockets = loops.openSockets(0);
        address = port.bind(new Address("127.0.0.1", 0), sockets.loops().newBootstrap()
                .channelFactory(sockets.channels()).childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new Idle(channel));
                    }
                }));
    }

    @AfterEach
    void close() throws IOException {
        for (var client : clients)
            client.close();
        if (loops != null) loops.close();
    }

    private Channel connect() throws IOException {
        var client = new Socket();
        clients.add(client);
        client.setReceiveBufferSize(64 * KIB);
        client.connect(new InetSocketAddress(address.host(), address.port()));
        Await.eagerly("the connection", () -> accepted.size() == clients.size());
        loops.next().submit(() -> {
        }).syncUninterruptibly();
        return accepted.getLast();
    }

    private Channel connectSlowReader() throws IOException {
        var socket = connect();
        var _ = socket.writeAndFlush(Unpooled.wrappedBuffer(REPLY));
        Await.eagerly("a full socket", () -> held(socket) >= 32 * KIB);
        return socket;
    }

    private static long held(Channel socket) {
        var usage = SocketBuffers.measure(socket);
        return usage == null ? 0 : usage.held().total();
    }

    private static Sizes capacity(Channel socket) {
        var usage = SocketBuffers.measure(socket);
        return usage == null ? new Sizes(0, 0) : usage.capacity();
    }

    /// Runs one round of measurements, and then what it has ordered.
    private void tickAfter(Duration time) {
        clock.advance(time.toNanos(), TimeUnit.NANOSECONDS);
        loops.next().submit(memory::onTick).syncUninterruptibly();
        loops.next().submit(() -> {
        }).syncUninterruptibly();
    }

    private void readReply(int client) throws IOException {
        assertEquals(REPLY.length,
                clients.get(client).getInputStream().readNBytes(REPLY.length).length);
    }

    @ParameterizedTest
    @EnumSource(names = {"EPOLL", "IO_URING"})
    void anUnreadReplyWaitsOutsideTheSocket(EventLoops.Kind kind) throws IOException {
        open(kind, 64 << 20);
        var socket = connectSlowReader();
        tickAfter(Duration.ofMinutes(1));

        assertTrue(held(socket) < 320 * KIB, held(socket) + " bytes");
        readReply(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"EPOLL", "IO_URING"})
    void buffersShrinkInAShortage_andGrowAfterIt(EventLoops.Kind kind) throws IOException {
        // Five full sockets hold between half of this and all of it.
        open(kind, 1_200 * KIB);
        var socket = connectSlowReader();
        for (int i = 0; i < 4; i++)
            connectSlowReader();

        Await.eagerly("smaller buffers", () -> {
            tickAfter(Duration.ofMillis(100));
            return capacity(socket).receiving() <= 120 * KIB
                    && capacity(socket).sending() <= 192 * KIB;
        });

        for (int i = 0; i < clients.size(); i++)
            readReply(i);
        Await.eagerly("the former size", () -> {
            tickAfter(Duration.ofSeconds(1));
            return capacity(socket).sending() > 256 * KIB;
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"EPOLL", "IO_URING"})
    void stalledReadersAreResetUntilTheRestFits(EventLoops.Kind kind) throws IOException {
        open(kind, 512 * KIB);
        var idle = connect();
        for (int i = 0; i < 30; i++)
            connectSlowReader();

        tickAfter(Duration.ofSeconds(1));
        assertTrue(accepted.stream().allMatch(Channel::isOpen));
        Await.eagerly("the limit", () -> {
            tickAfter(Duration.ofSeconds(1));
            return accepted.stream().mapToLong(SocketMemoryTest::held).sum() <= 512 * KIB;
        });

        assertTrue(idle.isOpen());
        assertTrue(accepted.stream().filter(Channel::isOpen).count() > 2);
    }

    @Test
    void aBufferKeepsRoomForWholeSegments() throws IOException {
        open(EventLoops.Kind.EPOLL, 8 * KIB);
        var socket = connect();
        clients.getFirst().getOutputStream().write(new byte[60 * KIB]);
        Await.eagerly("the request", () -> held(socket) >= 60 * KIB);

        tickAfter(Duration.ofSeconds(1));

        assertTrue(capacity(socket).receiving() > 64 * KIB, capacity(socket).toString());
    }

    @Test
    void requestsThatTheNodeDoesNotReadCostNoConnection() throws IOException {
        open(EventLoops.Kind.EPOLL, 8 * KIB);
        var socket = connect();
        clients.getFirst().getOutputStream().write(new byte[10 * KIB]);
        Await.eagerly("the request", () -> held(socket) > 8 * KIB);

        for (int i = 0; i < 3; i++)
            tickAfter(Duration.ofMinutes(1));
        assertTrue(socket.isOpen());
    }

    @ParameterizedTest
    @EnumSource(names = {"EPOLL", "IO_URING"})
    void aClientThatKeepsReadingStays(EventLoops.Kind kind) throws IOException {
        open(kind, 8 * KIB);
        var reading = connectSlowReader();
        var stalled = connectSlowReader();

        for (int i = 0; i < 5; i++) {
            clients.getFirst().getInputStream().skipNBytes(1024 * KIB);
            Await.eagerly("a full socket", () -> held(reading) >= 32 * KIB);
            tickAfter(Duration.ofMinutes(1));
        }

        assertTrue(reading.isOpen());
        Await.eagerly("the reset", () -> {
            tickAfter(Duration.ofMinutes(1));
            return !stalled.isOpen();
        });
    }

    @Test
    void socketsOfNioGetSmallBuffersIfThereAreMany() throws IOException {
        open(EventLoops.Kind.NIO, 16 << 20);
        for (int i = 0; i < 20; i++)
            connect();

        assertTrue(accepted.getLast().config().getOption(ChannelOption.SO_SNDBUF) <= 128 * KIB);
    }
}
