package org.bellwether.server.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.IoEventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.frontend.tls.NodeTls;
import org.bellwether.log.Identity;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.TestPeer;
import org.bellwether.transport.Transport;
import org.jspecify.annotations.Nullable;

/// A [NettyTransport] on its own event loop. Records its warnings among its events.
final class TestNode extends TestPeer {
    static final ClusterId CLUSTER = new ClusterId(new UUID(7, 7));

    final NettyTransport transport;
    final IoEventLoop loop;
    /// Runs on the loop after each received message.
    volatile Runnable afterMessage = () -> {
    };
    private final Address address;

    /// For a node that was never moved, and has no certificate yet.
    static PeerSettings settings(Identity self, Address listen, @Nullable Address advertised,
            Limits limits, Random random) {
        return new PeerSettings(self, listen, advertised, limits, random, "", List.of(),
                new NodeTls(self.node(), List.of(listen.host())));
    }

    TestNode(EventLoops loops, int number) throws IOException {
        this(loops, CLUSTER, number, 0, LIMITS);
    }

    TestNode(EventLoops loops, ClusterId cluster, int number, int port, Limits limits)
            throws IOException {
        this(loops, settings(new Identity(id(number), cluster), new Address("127.0.0.1", port),
                null, limits, new Random(number)), HANG);
    }

    TestNode(EventLoops loops, PeerSettings settings, Duration handshakeMax) throws IOException {
        this(loops, loops.clientChannels(), settings, handshakeMax);
    }

    TestNode(EventLoops loops, ChannelFactory<Channel> sockets, int number) throws IOException {
        this(loops, sockets, settings(new Identity(id(number), CLUSTER),
                new Address("127.0.0.1", 0), null, LIMITS, new Random(number)), HANG);
    }

    private TestNode(EventLoops loops, ChannelFactory<Channel> sockets, PeerSettings settings,
            Duration handshakeMax) throws IOException {
        super(settings.self().node());
        loop = loops.next();
        transport = new NettyTransport(loops, sockets, loop, settings,
                line -> note("warning: " + line),
                handshakeMax);
        address = transport.bind();
        onLoop(() -> transport.start(this));
    }

    @Override
    public Transport transport() {
        return transport;
    }

    @Override
    public Address address() {
        return address;
    }

    @Override
    public void onLoop(Runnable task) {
        loop.submit(task).syncUninterruptibly();
    }

    @Override
    public void received(NodeId from, PeerMessage message) {
        super.received(from, message);
        afterMessage.run();
    }

    void awaitWarning(String part) {
        await(events -> events.stream()
                .anyMatch(event -> event.startsWith("warning: ") && event.contains(part)), part);
    }

    @Override
    public void close() {
        onLoop(transport::close);
        transport.closed().orTimeout(HANG.toSeconds(), TimeUnit.SECONDS).join();
    }
}
