package org.bellwether.frontend.connections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.bellwether.api.Address;
import org.bellwether.frontend.FrontEnd;
import org.bellwether.frontend.loop.EventLoops;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class UncountedSocketsTest {
    private static final int CLIENTS = 100;
    private static final int CONNECTIONS_MAX = 30;

    private final ClientDescriptors descriptors = new ClientDescriptors(256);
    private final ClientPort<Silent> port = new ClientPort<>("clients", CONNECTIONS_MAX, 1,
            Ticker.systemTicker());
    private final List<Socket> clients = new ArrayList<>();
    private final List<Channel> accepted = new CopyOnWriteArrayList<>();
    private final AtomicLong openMax = new AtomicLong();

    /// Stays open if it is refused, like a connection whose error waits for a TLS handshake.
    private final class Silent extends IdleConnection {
        Silent(Channel channel) {
            super(channel);
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            if (port.add(this)) {
                var _ = ctx.writeAndFlush(ctx.alloc().buffer().writeByte('+'));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            port.remove(this);
        }
    }

    @AfterEach
    void closeClients() throws IOException {
        for (var client : clients)
            client.close();
    }

    @ParameterizedTest
    @CsvSource({"IO_URING, 0", "IO_URING, 2", "EPOLL, 0", "EPOLL, 2", "NIO, 2"})
    void refusedClientsHoldFewDescriptors_andOnlyBriefly(EventLoops.Kind kind, int socketLoops)
            throws IOException {
        assumeTrue(kind.isAvailable(), "this machine has no " + kind);
        try (var loops = EventLoops.open("full", 1, kind)) {
            var address = bind(loops.openSockets(socketLoops));
            for (int i = 0; i < CLIENTS; i++)
                clients.add(new Socket(address.host(), address.port()));
            int served = 0;
            for (var client : clients) {
                client.setSoTimeout(60_000);
                if (client.getInputStream().read() == '+') served++;
            }
            assertEquals(CONNECTIONS_MAX, served);
            assertTrue(openMax.get() <= CONNECTIONS_MAX + descriptors.uncountedMax(),
                    openMax + " sockets were open");
        }
    }

    private Address bind(FrontEnd.Sockets sockets) throws IOException {
        port.share(descriptors, new ClientMemory(1, List.of(), Ticker.systemTicker()));
        return port.bind(new Address("127.0.0.1", 0), sockets.loops().newBootstrap()
                .channelFactory(sockets.channels()).childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accepted.add(channel);
                        openMax.accumulateAndGet(accepted.stream().filter(Channel::isOpen).count(),
                                Math::max);
                        sockets.loops().addConnection(channel, ChannelInboundHandlerAdapter::new,
                                () -> new Silent(channel));
                    }
                }));
    }
}
