package org.bellwether.frontend.connections;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.bellwether.api.Address;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The port on which one client protocol is served, and its open connections. Limits their number and
/// the memory that they use together.
///
/// All methods except [#bind] are called on the event loop.
public final class ClientPort<C extends ClientConnection> {
    private static final int SPARED_SHARE = 20;
    private static final Logger log = LoggerFactory.getLogger(ClientPort.class);

    private final String clients;
    private final int connectionsMax;
    private ClientDescriptors descriptors = new ClientDescriptors(Integer.MAX_VALUE);
    private SocketMemory sockets;
    private final UncountedSockets uncounted = new UncountedSockets();
    private Consumer<Throwable> bugListener = _ -> {
    };
    private BooleanSupplier requiresLogin = () -> false;
    private final Set<C> connections = new LinkedHashSet<>();
    private final ClientMemory memory;
    private final RateLimitedLogger evicted = new RateLimitedLogger(log);
    private final RateLimitedLogger refusals = new RateLimitedLogger(log);
    private final RateLimitedLogger leaks = new RateLimitedLogger(log);
    private final List<Channel> listening = new CopyOnWriteArrayList<>();
    private boolean hasStopped;
    private final RequestStatistics requests = new RequestStatistics();
    private final PortUsers users = new PortUsers(connections);
    private final RefusedWrites refusedWrites;
    /// Connections since the start.
    private long accepted;
    private long refused;
    /// Refused connections that the log does not mention yet.
    private long unloggedRefusals;
    private CompletableFuture<Void> allClosed = new CompletableFuture<>();

    /// @param clients        for messages, such as `HTTP clients`
    /// @param memoryBytesMax limit for the memory of all connections together
    public ClientPort(String clients, int connectionsMax, long memoryBytesMax, Ticker clock) {
        this.clients = clients;
        this.refusedWrites = new RefusedWrites(clients);
        this.connectionsMax = connectionsMax;
        this.memory = new ClientMemory(memoryBytesMax, connections, clock);
        this.sockets = new SocketMemory(Long.MAX_VALUE, clock);
        sockets.add(this);
    }

    /// Limits the connections of this port and of others together, and their memory. Called before [#bind].
    public void share(ClientDescriptors newDescriptors, ClientMemory newMemory) {
        descriptors = newDescriptors;
        memory.share(newMemory);
    }

    /// Limits the kernel's memory for the sockets of this port and of others. Called before [#bind].
    public void share(SocketMemory newSockets) {
        sockets = newSockets;
        sockets.add(this);
    }

    /// Opens the port on one more address. Called off the event loop; returns when clients can connect.
    ///
    /// @param bootstrap has the event loop, the channel factory and the handlers of the protocol
    /// @return the address with the real port, if port 0 was given
    /// @throws IOException if the port cannot be opened; the message names it
    public Address bind(Address address, ServerBootstrap bootstrap) throws IOException {
        limitUncountedSockets(bootstrap);
        // Netty's default for the queue of new connections is the most that the system allows. After a
        // failover, all clients connect at once, and one that finds the queue full waits for a second.
        var bound = bootstrap.option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                // A client may close its sending side and still wait for replies.
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .bind(new InetSocketAddress(address.host(), address.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot listen for " + clients + " on " + address + ": "
                    + BindFailures.reason(bound.cause()), bound.cause());
        }
        listening.add(bound.channel());
        return new Address(address.host(),
                ((InetSocketAddress) bound.channel().localAddress()).getPort());
    }

    /// A loop that serves what it accepts counts or refuses each socket at once. A thread that only
    /// accepts can get ahead of the other loops.
    private void limitUncountedSockets(ServerBootstrap bootstrap) {
        var config = bootstrap.config();
        if (config.group().equals(config.childGroup())) return;
        var pacer = config.handler();
        bootstrap.handler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel socket) {
                socket.pipeline().addLast(uncounted.newLimiter(descriptors.uncountedMax()), pacer);
            }
        });
    }

    /// Tells the port whether clients must log in. Called before [#bind].
    public void requireLoginIf(BooleanSupplier isRequired) {
        requiresLogin = isRequired;
    }

    /// @return false if the limit is reached; the caller then closes the connection
    public boolean add(C connection) {
        if (isFull() && requiresLogin.getAsBoolean()) closeStrangers();
        if (isFull()) {
            refused++;
            unloggedRefusals++;
            abortIfLingering(connection.channel());
            return false;
        }
        accepted++;
        descriptors.take();
        uncounted.remove(connection.channel());
        boolean isNew = connections.add(connection);
        sockets.onOpened(connection.channel());
        return isNew;
    }

    private boolean isFull() {
        return connections.size() >= connectionsMax || descriptors.isUsedUp(connections.size());
    }

    /// Whether a connection may log in as this user; if not, the caller closes it. The last
    /// twentieth of the connections is for users who have fewer than are left, so that one user's
    /// leak leaves room for the others.
    public boolean admitsLogin(String user) {
        int left = Math.min(connectionsMax - connections.size(), descriptors.left());
        int spared = connectionsMax() / SPARED_SHARE;
        if (left >= spared) return true;
        // A full port closes the other strangers.
        if (requiresLogin.getAsBoolean())
            left += (int) connections.stream().filter(each -> !each.hasLoggedIn()).skip(1).count();
        if (left >= spared
                || users.connectionsOf(user) <= Math.max(ClientDescriptors.PER_PORT_MIN, left))
            return true;
        refused++;
        leaks.warn(
                "refused a connection of the user '{}', because {} have nearly {} connections, and it has many"
                        + " of them; check it for a connection leak",
                user, clients, connectionsMax());
        return false;
    }

    /// Makes room, so that clients without a password cannot keep users out: closes the older half
    /// of the connections without a login from the address that has most of them.
    private void closeStrangers() {
        var byAddress = new LinkedHashMap<InetAddress, List<C>>();
        for (var each : connections) {
            if (!each.hasLoggedIn()
                    && each.channel().remoteAddress() instanceof InetSocketAddress from)
                byAddress.computeIfAbsent(from.getAddress(), _ -> new ArrayList<>()).add(each);
        }
        var most = byAddress.values().stream().max(Comparator.comparingInt(List::size))
                .orElse(List.of());
        for (var stranger : most.subList(0, (most.size() + 1) / 2)) {
            remove(stranger);
            uncounted.add(stranger.channel());
            abort(stranger.channel());
        }
    }

    /// The error for a refused client may wait for a TLS handshake, while its socket keeps other
    /// clients from being accepted. The timeout starts after the caller has written that error.
    private static void abortIfLingering(Channel channel) {
        ClientSocket.of(channel).schedule(Duration.ZERO, () -> {
            if (!channel.isOpen()) return;
            var _ = channel.eventLoop().schedule(() -> abort(channel),
                    GracefulClose.QUIET.toNanos(), TimeUnit.NANOSECONDS);
        });
    }

    /// Closes the socket without waiting for TLS, by skipping all handlers.
    static void abort(Channel channel) {
        var first = channel.pipeline().firstContext();
        var _ = first == null ? channel.close() : first.close();
    }

    /// Returns the number of connections without TLS or without a login.
    public int openConnections() {
        return (int) connections.stream().filter(each -> !each.hasLoggedIn() || !each.isEncrypted())
                .count();
    }

    /// See [ClientConnection#owesReplies].
    public boolean owesReplies() {
        return connections.stream().anyMatch(ClientConnection::owesReplies);
    }

    public void remove(C connection) {
        if (connections.remove(connection)) descriptors.release();
        if (connections.isEmpty()) allClosed.complete(null);
    }

    /// A copy: connections may close while the caller iterates.
    public List<C> connections() {
        return List.copyOf(connections);
    }

    public int connectionCount() {
        return connections.size();
    }

    public int connectionsMax() {
        return Math.min(connectionsMax, descriptors.max());
    }

    /// Returns the number of connections that were accepted since the start.
    public long accepted() {
        return accepted;
    }

    /// Returns the number of connections that were refused since the start, because too many were open.
    public long refused() {
        return refused;
    }

    public RequestStatistics requests() {
        return requests;
    }

    public PortUsers users() {
        return users;
    }

    public RefusedWrites refusedWrites() {
        return refusedWrites;
    }

    public ClientMemory memory() {
        return memory;
    }

    /// Logs that a connection was closed to free memory.
    public void logEviction(Channel channel, long usedBytes) {
        evicted.warn("closing the connection from {}, which uses {} bytes of memory: {}",
                channel.remoteAddress(), usedBytes, memory.excess(clients));
    }

    /// Logs why a connection failed: an `IOException` is normal, anything else is a bug.
    public void logFailure(Channel channel, Throwable cause) {
        if (isOfSocket(cause)) {
            log.debug("connection from {} broke: {}", channel.remoteAddress(), cause.getMessage());
        } else {
            log.error("closing the connection from {} after an error", channel.remoteAddress(),
                    cause);
            bugListener.accept(cause);
            FatalErrors.escalate(cause);
        }
    }

    public static boolean isOfSocket(Throwable cause) {
        // The decoder of TLS wraps its errors.
        return cause instanceof IOException
                || cause instanceof DecoderException && cause.getCause() instanceof IOException;
    }

    /// Sets a listener for the errors of this program that close a connection.
    public void onBug(Consumer<Throwable> listener) {
        bugListener = listener;
    }

    /// Called periodically, so that many refused connections make one line in the log.
    public void logRefusals() {
        if (unloggedRefusals == 0 || !refusals.isDue()) return;
        if (descriptors.isUsedUp(connections.size())) {
            log.warn("refused {} connections of {}: {}", unloggedRefusals, clients, descriptors);
        } else {
            log.warn("refused {} connections of {}: {} are open, and the limit is {};"
                    + " check the clients for a connection leak",
                    unloggedRefusals, clients, connections.size(), connectionsMax);
        }
        unloggedRefusals = 0;
    }

    /// Returns a future that completes when no connection is open.
    ///
    /// @param most after this time, connections are closed whose clients have not read their last replies
    public CompletableFuture<Void> closed(Duration most) {
        for (var connection : connections) {
            var channel = connection.channel();
            var _ = channel.eventLoop().schedule(() -> abort(channel), most.toNanos(),
                    TimeUnit.NANOSECONDS);
        }
        allClosed = new CompletableFuture<>();
        if (connections.isEmpty()) allClosed.complete(null);
        return allClosed;
    }

    /// Whether [#stopListening] was called. A connection can still arrive from one of the [SocketLoops].
    public boolean hasStopped() {
        return hasStopped;
    }

    /// Accepts no more connections; the open ones stay.
    public void stopListening() {
        hasStopped = true;
        for (var socket : listening) {
            var _ = socket.close();
        }
    }
}
