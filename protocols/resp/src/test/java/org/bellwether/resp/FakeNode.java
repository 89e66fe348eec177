package org.bellwether.resp;

import io.netty.channel.Channel;
import io.netty.channel.IoEventLoop;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bellwether.api.Ack;
import org.bellwether.api.Address;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.SecurityRecord;
import org.bellwether.disk.Folders;
import org.bellwether.frontend.FrontEnd;
import org.bellwether.frontend.connections.ClientSocket;
import org.bellwether.frontend.connections.SocketLoops;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.tls.NodeTls;
import org.bellwether.resp.config.RespBounds;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.resp.session.RespNode;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.session.SessionConnection;
import org.bellwether.testing.Await;
import org.jspecify.annotations.Nullable;

/// A [FakeStore] behind a real [RespServer] on a real port.
public final class FakeNode implements AutoCloseable {
    static final Duration HANG = Duration.ofSeconds(60);
    static final RespBounds BOUNDS = RespBounds.of(Limits.DEFAULT);

    private static final Address LOOPBACK = new Address("127.0.0.1", 0);

    private final EventLoops loops;
    private final IoEventLoop loop;
    private final FakeStore store;
    private final RespServer server;
    private final NodeTls tls = new NodeTls(new NodeId(new UUID(7, 1)), List.of());
    /// Is created with the first record of the audit log.
    final Path dir = Path.of("target", "node-" + UUID.randomUUID());
    private final ClusterSecurity security;
    private @Nullable ServerChannel listening;
    final Address address;

    FakeNode() throws Exception {
        this(RespConfig.DEFAULT.withFlush(), BOUNDS);
    }

    /// Serves as the port for Redis Cluster clients.
    static FakeNode forClusterClients() throws Exception {
        return new FakeNode(new RespConfig(Consistency.LINEARIZABLE, null, true), BOUNDS);
    }

    /// Returns a node whose cluster time follows the real clock.
    public static FakeNode withRealClock() throws Exception {
        var node = new FakeNode();
        node.store(store -> store.followsClock = true);
        return node;
    }

    FakeNode(RespConfig config, RespBounds bounds) throws Exception {
        this(config, bounds, EventLoops.open("resp-test", 1));
    }

    /// Listens on this address of the machine.
    FakeNode(String host) throws Exception {
        this(new FakeStore(Limits.DEFAULT), new Address(host, 0), new Setup(RespConfig.DEFAULT,
                BOUNDS), EventLoops.open("resp-test", 1));
    }

    /// A node that has started and not seen a leader yet.
    static FakeNode withoutLeader(RespConfig config) throws Exception {
        var store = new FakeStore(Limits.DEFAULT);
        store.hasLeader = false;
        store.leads = false;
        return new FakeNode(store, LOOPBACK, new Setup(config, BOUNDS),
                EventLoops.open("resp-test", 1));
    }

    FakeNode(RespConfig config, RespBounds bounds, EventLoops loops) throws Exception {
        this(new FakeStore(Limits.DEFAULT), LOOPBACK, new Setup(config, bounds), loops);
    }

    private record Setup(RespConfig config, RespBounds bounds, int socketLoops) {
        Setup(RespConfig config, RespBounds bounds) {
            this(config, bounds, SocketLoops.count());
        }
    }

    /// Returns a node whose sockets are on further loops, whatever the number of cores.
    static FakeNode withSocketLoops(EventLoops.Kind kind) throws Exception {
        return new FakeNode(new FakeStore(Limits.DEFAULT), LOOPBACK,
                new Setup(RespConfig.DEFAULT, BOUNDS, 2), EventLoops.open("resp-test", 1, kind));
    }

    /// Returns a node that asks its store once for each `GET`. Socket loops confirm them in batches.
    static FakeNode withoutSocketLoops() throws Exception {
        return withoutSocketLoops(RespConfig.DEFAULT, BOUNDS);
    }

    static FakeNode withoutSocketLoops(RespConfig config, RespBounds bounds) throws Exception {
        return new FakeNode(new FakeStore(Limits.DEFAULT), LOOPBACK, new Setup(config, bounds, 0),
                EventLoops.open("resp-test", 1));
    }

    private FakeNode(FakeStore store, Address listen, Setup setup, EventLoops loops)
            throws Exception {
        this.store = store;
        this.loops = loops;
        loop = loops.next();
        store.loop = loop;
        security = new ClusterSecurity(loop, SecurityRecord.NONE, dir);
        var scripts = new RespScripts(store, security);
        store.programs = scripts;
        var backend = new RespBackend(
                new RespNode(store, store, store, loop, new SplittableRandom()), scripts);
        server = new RespServer(backend, "test",
                setup.config(), setup.bounds());
        loop.execute(backend::start);
        var _ = loop.scheduleAtFixedRate(backend.node()::onTick, 0, 10, TimeUnit.MILLISECONDS);
        store.onSecurity = security::apply;
        // Without a certificate, the port takes connections without TLS.
        server.secure(security, tls);
        var sockets = loops.openSockets(setup.socketLoops());
        address = server.bind(listen, new FrontEnd.Sockets(() -> {
            var channel = sockets.channels().newChannel();
            listening = channel;
            return channel;
        }, sockets.loops()));
    }

    public RespClient connect() throws Exception {
        return new RespClient(address);
    }

    /// Runs with the store on its event loop.
    interface Visit<T> {
        T with(FakeStore store) throws Exception;
    }

    <T> T store(Visit<T> visit) throws Exception {
        return loop.submit((Callable<T>) () -> visit.with(store)).get();
    }

    /// Changes the security settings of the cluster.
    void set(SecuritySettings settings) throws Exception {
        store(it -> {
            it.write(new Command.SetSecurity(it.security().next(settings.encode())), Ack.QUORUM,
                    HANG, _ -> {
                    });
            return it;
        });
    }

    /// Makes the node's certificate, as a real node does soon after each change of the settings.
    void renewCertificate(SecuritySettings settings) {
        tls.update(settings, System.currentTimeMillis());
    }

    /// The memory that the node holds for all clients, in bytes.
    long heldBytes() throws Exception {
        return loop.submit(() -> {
            connections().forEach(SessionConnection::recount);
            return server.state().memory().bytes();
        }).get();
    }

    long memoryRejections() throws Exception {
        return loop.submit(() -> server.state().memory().rejections()).get();
    }

    /// Whether the node reads from the client with this port.
    boolean isRead(int port) {
        return anyConnection(port, each -> ClientSocket.of(each.channel()).isReading());
    }

    /// Whether the client with this port must read its replies before the node writes more.
    boolean isClogged(int port) {
        return anyConnection(port, SessionConnection::isClogged);
    }

    /// Returns the number of connections from which the node does not read.
    long stoppedConnections() {
        try {
            return loop.submit(() -> connections()
                    .filter(each -> !ClientSocket.of(each.channel()).isReading()).count()).get();
        } catch (Exception broken) {
            throw new AssertionError(broken);
        }
    }

    /// Returns the bytes that wait to be sent to the client with this port.
    long unsentBytes(int port) {
        try {
            return loop.submit(() -> connections()
                    .filter(each -> port(each.channel().remoteAddress()) == port)
                    .mapToLong(each -> each.channel().unsafe().outboundBuffer()
                            .totalPendingWriteBytes())
                    .sum()).get();
        } catch (Exception broken) {
            throw new AssertionError(broken);
        }
    }

    /// Answers the held requests, and stops in the same turn of the event loop.
    void letGoAndStop() throws Exception {
        loop.submit(() -> {
            store.letGo();
            server.close();
        }).get();
    }

    boolean isConnected(int port) {
        return anyConnection(port, _ -> true);
    }

    private Stream<SessionConnection> connections() {
        return server.state().sessions().stream().map(Session::connection);
    }

    private boolean anyConnection(int port, Predicate<SessionConnection> condition) {
        try {
            return loop.submit(() -> connections()
                    .filter(each -> port(each.channel().remoteAddress()) == port)
                    .anyMatch(condition)).get();
        } catch (Exception broken) {
            throw new AssertionError(broken);
        }
    }

    private static int port(SocketAddress address) {
        return ((InetSocketAddress) address).getPort();
    }

    /// Simulates an error of the operating system when it accepts a connection.
    void failToAccept(IOException why) throws Exception {
        listening().eventLoop().submit(() -> listening().pipeline().fireExceptionCaught(why)).get();
    }

    @Nullable
    NodeId lastLeader() {
        try {
            return loop.submit(() -> server.state().lastLeader()).get();
        } catch (Exception broken) {
            throw new AssertionError(broken);
        }
    }

    private Channel listening() {
        return Objects.requireNonNull(listening);
    }

    boolean accepts() throws Exception {
        return listening().eventLoop().submit(() -> listening().config().isAutoRead()).get();
    }

    void hold() throws Exception {
        store(it -> it.holds = true);
    }

    void letGo() throws Exception {
        store(it -> {
            it.letGo();
            return true;
        });
    }

    void awaitHeld(int count) {
        Await.eagerly(count + " questions", () -> held() == count);
    }

    int held() {
        try {
            return store(FakeStore::heldCount);
        } catch (Exception broken) {
            throw new AssertionError(broken);
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // Both nested futures are awaited.
    public void close() throws Exception {
        loop.submit(() -> {
            server.close();
            return server.clientPort().closed(Duration.ZERO);
        }).get().get();
        loops.close();
        security.close();
        Folders.deleteIfPossible(dir);
    }
}
