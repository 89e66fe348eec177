package org.bellwether.resp.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Setting;
import org.bellwether.frontend.Capability;
import org.bellwether.frontend.connections.ClientMemory;
import org.bellwether.frontend.connections.ClientPort;
import org.bellwether.frontend.connections.RateLimitedLogger;
import org.bellwether.frontend.connections.WriteQueue;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.redis.command.CommandTable;
import org.bellwether.resp.config.RespBounds;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.resp.nodes.ReplicaWaits;
import org.bellwether.resp.protocol.LargeRequests;
import org.bellwether.resp.protocol.RequestLimits;
import org.bellwether.resp.pubsub.Channels;
import org.bellwether.resp.pubsub.KeyspaceEvents;
import org.bellwether.resp.pubsub.TrackedKeys;
import org.bellwether.resp.session.Cursors;
import org.bellwether.resp.statistics.Counters;
import org.bellwether.resp.statistics.Rates;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// State that all connections of one Redis port share. Used only on the node's event loop, except
/// for [#setPort].
public final class RespPortState {
    private static final Duration SECURE_LOGIN_MAX = Duration.ofSeconds(10);
    private static final Logger log = LoggerFactory.getLogger(RespPortState.class);
    /// The most that Netty reads at once.
    private static final int INCOMING_BYTES = 64 * 1024;
    private static final int ANSWERED_TOGETHER_MAX = 8;

    private final KeyValueStore store;
    private final ChangeFeed feed;
    private final EventLoop loop;
    private final Setup setup;
    private final RequestLimits limits;
    /// The store's limits for writes from which [#largeRequests] was made.
    private @Nullable Limits writeLimits;
    private @Nullable LargeRequests largeRequests;
    private final Channels channels;
    private final KeyspaceEvents keyspaceEvents;
    private final TrackedKeys trackedKeys;
    private final ByteBuffer incoming = ByteBuffer.allocate(INCOMING_BYTES);
    private final ClientPort<RespConnection> clientPort;
    private final ClientDismissal dismissal;
    private final WriteQueue writes;
    private final Admission admission = new Admission();
    private final Cursors cursors = new Cursors();
    private final ReplicaWaits replicaWaits;
    private final RespNode node;
    private final Counters counters;
    private final AnsweredRequests answered;
    private final GetBatches getBatches;
    private final long startedNanos;
    private final Set<String> masterNames = new LinkedHashSet<>();

    private final TurnLimit turnLimit;
    private ClusterSecurity security;
    private Predicate<Channel> hasDeclinedTls = _ -> false;
    private List<RespConnection> active = new ArrayList<>();
    private @Nullable NodeId lastLeader;
    private final Set<Capability> capabilities = EnumSet.noneOf(Capability.class);
    private long lastLeaderNanos;
    private long turnNanos;
    /// Set by the thread that binds the port.
    private volatile int port;
    private final RateLimitedLogger crossProtocolLog = new RateLimitedLogger(log);
    private final RateLimitedLogger gapLog = new RateLimitedLogger(log);

    /// @param version     of this program
    /// @param redirection decides which requests of Redis Cluster clients belong to another node
    public record Setup(String version, RespConfig config, RespBounds bounds,
            CommandTable<ServedCommand> commands,
            Redirection redirection) {}

    /// Finds the node that must serve a request of a Redis Cluster client.
    @FunctionalInterface
    public interface Redirection {
        /// @return the error reply that names the other node; null if this node serves the requests
        @Nullable
        String errorFor(Session session, List<RespRequest> requests);
    }

    public RespPortState(RespNode node, Setup setup) {
        this.node = node;
        this.store = node.store();
        this.feed = node.feed();
        this.loop = node.loop();
        this.counters = node.statistics().counters();
        this.security = ClusterSecurity.alwaysOpen(loop);
        this.setup = setup;
        this.startedNanos = node.nowNanos();
        this.turnNanos = startedNanos;
        masterNames.addAll(knownMasterNames());
        this.limits = RequestLimits.of(store.limits());
        this.channels = new Channels(node.messages()::isBehindLog);
        this.keyspaceEvents = new KeyspaceEvents(feed, channels);
        this.trackedKeys = new TrackedKeys(feed, setup.bounds().trackedBytesMax());
        this.replicaWaits = new ReplicaWaits(loop, store);
        this.turnLimit = new TurnLimit(loop);
        this.clientPort = new ClientPort<>("Redis clients", setup.bounds().connectionsMax(),
                setup.bounds().heldBytesMax(), loop.ticker());
        this.answered = new AnsweredRequests(node, clientPort);
        this.dismissal = new ClientDismissal(clientPort, node);
        this.writes = new WriteQueue(store, loop, clientPort.memory());
        this.getBatches = new GetBatches(this, answered);
    }

    /// Sets the users that can log in. Without this call, only the password of the port protects it.
    ///
    /// @param hasDeclinedTls whether a connection is known to be without TLS, although the port expects it
    public void secure(ClusterSecurity clusterSecurity, Predicate<Channel> hasDeclinedTls) {
        security = clusterSecurity;
        this.hasDeclinedTls = hasDeclinedTls;
        security.onChange(_ -> connections()
                .forEach(connection -> connection.session().onSecurityChanged()));
    }

    public ClusterSecurity security() {
        return security;
    }

    /// Returns how long a connection may stay without a login.
    ///
    /// @param isChecking whether it waits for the check of its password
    Duration loginTimeout(boolean isChecking) {
        var usual = bounds().authTimeout();
        return security.requiresLogin() && !isChecking && SECURE_LOGIN_MAX.compareTo(usual) < 0
                ? SECURE_LOGIN_MAX
                : usual;
    }

    /// Whether the connection is without TLS, although the cluster requires it.
    boolean lacksTls(Channel channel) {
        return security.requiresLogin() && hasDeclinedTls.test(channel);
    }

    // The turn of the event loop.

    /// Schedules the end of the turn for a connection that has requests or replies to handle.
    void activate(RespConnection connection) {
        if (active.isEmpty()) loop.execute(() -> {
            endTurn();
            turnLimit.end();
        });
        active.add(connection);
    }

    /// Called when all received bytes of a connection are parsed. If many connections are read in one turn, this answers
    /// some of them before the next ones are read, while their data is still in the processor's caches.
    void onRead() {
        if (active.size() >= ANSWERED_TOGETHER_MAX) endTurn();
    }

    /// Runs after all sockets of the turn are read, so that each connection sends its replies with one write.
    private void endTurn() {
        turnNanos = nowNanos();
        turnLimit.begin(turnNanos);
        var ending = active;
        active = new ArrayList<>();
        for (var connection : ending)
            connection.endTurn();
        memory().evictIfOverLimit();
    }

    TurnLimit turnLimit() {
        return turnLimit;
    }

    /// Returns when the end of this turn began. One look at the clock serves all replies of the turn.
    long turnNanos() {
        return turnNanos;
    }

    AnsweredRequests answered() {
        return answered;
    }

    // Memory.

    /// Copies received bytes into the buffer that all connections share. The caller parses them before it returns to the
    /// event loop.
    ByteBuffer incoming(ByteBuf bytes) {
        incoming.clear().limit(Math.min(incoming.capacity(), bytes.readableBytes()));
        bytes.readBytes(incoming);
        return incoming.flip();
    }

    public ClientMemory memory() {
        return clientPort.memory();
    }

    void onEvicted(Channel channel, long heldBytes) {
        counters.evicted++;
        clientPort.logEviction(channel, heldBytes);
    }

    // For connections.

    /// @return false if too many connections are open
    boolean onOpened(RespConnection connection) {
        boolean added = clientPort.add(connection);
        if (added) {
            counters.connections++;
        } else {
            counters.refused++;
        }
        return added;
    }

    void onClosed(RespConnection connection) {
        clientPort.remove(connection);
        trackedKeys.onClosed(connection);
    }

    /// Rate-limited, because an attacker can make a browser send such requests quickly.
    void onCrossProtocol(Channel channel, String word) {
        crossProtocolLog.warn("closing the connection from {}, which began with '{}': an attacker"
                + " may be making an HTTP client send commands", channel.remoteAddress(), word);
    }

    void onSlowSubscriber(Channel channel, long unsentBytes) {
        log.warn(
                "closing the connection to {}, a subscriber that has not read {} bytes of messages",
                channel.remoteAddress(), unsentBytes);
    }

    void onSubscriberGap(Channel channel) {
        gapLog.warn("closing the connection to {}, a subscriber, because this node has missed"
                + " messages or is catching up", channel.remoteAddress());
    }

    /// Called every second.
    public void onSecond() {
        var idleTimeout = Duration.ofSeconds(node.settings().number(Setting.TIMEOUT));
        long now = nowNanos();
        for (var connection : connections())
            connection.closeIfStale(now, idleTimeout);
        clientPort.logRefusals();
        var _ = memory().delaysLargeReplies();
    }

    public ClientDismissal dismissal() {
        return dismissal;
    }

    /// @param authenticated whether the client has passed `AUTH`, or needs no password
    public RequestLimits requestLimits(boolean authenticated) {
        return authenticated ? limits : RequestLimits.beforeAuth();
    }

    /// Returns null under version 4 of the cluster's rules.
    @Nullable
    @SuppressWarnings("ReferenceEquality") // Called for each read from a socket.
    LargeRequests largeRequests() {
        var current = store.writeLimits();
        if (current != writeLimits && Capability.LARGE_REQUESTS.isIn(store))
            largeRequests = OversizedRequests.largeRequests(commands(), current);
        writeLimits = current;
        return largeRequests;
    }

    /// Accepts connections and limits their number and memory.
    public ClientPort<RespConnection> clientPort() {
        return clientPort;
    }

    GetBatches getBatches() {
        return getBatches;
    }

    Admission admission() {
        return admission;
    }

    WriteQueue writes() {
        return writes;
    }

    Redirection redirection() {
        return setup.redirection();
    }

    // For commands.

    public KeyValueStore store() {
        return store;
    }

    /// Asks the cluster only until it has the capability, because that takes a view of all members.
    public boolean has(Capability capability) {
        return capabilities.contains(capability)
                || (capability.isIn(store) && capabilities.add(capability));
    }

    public RespNode node() {
        return node;
    }

    /// Runs a task in a later turn of the event loop, so that other clients are served first.
    public void runLater(Runnable task) {
        var _ = loop.schedule(task, 1, TimeUnit.MILLISECONDS);
    }

    public long nowNanos() {
        return node.nowNanos();
    }

    EventLoop loop() {
        return loop;
    }

    public String version() {
        return setup.version();
    }

    public RespConfig config() {
        return setup.config();
    }

    public RespBounds bounds() {
        return setup.bounds();
    }

    public CommandTable<ServedCommand> commands() {
        return setup.commands();
    }

    public Channels channels() {
        return channels;
    }

    public KeyspaceEvents keyspaceEvents() {
        return keyspaceEvents;
    }

    public TrackedKeys trackedKeys() {
        return trackedKeys;
    }

    public Cursors cursors() {
        return cursors;
    }

    public ReplicaWaits replicaWaits() {
        return replicaWaits;
    }

    public List<RespConnection> connections() {
        return clientPort.connections();
    }

    public Counters counters() {
        return counters;
    }

    public Rates rates() {
        return node.statistics().rates();
    }

    /// Returns how many expired keys this node has removed.
    public long expiredKeys() {
        return feed.expiredKeys();
    }

    public long uptimeSeconds() {
        return (nowNanos() - startedNanos) / 1_000_000_000;
    }

    public int port() {
        return port;
    }

    public void setPort(int port) {
        this.port = port;
    }

    /// The last leader that this node saw, even if it has lost leadership since; null if there was none.
    @Nullable
    public NodeId lastLeader() {
        return lastLeader;
    }

    public void setLastLeader(NodeId leader) {
        lastLeader = leader;
        lastLeaderNanos = nowNanos();
    }

    public boolean sawLeaderWithin(Duration time) {
        return lastLeader != null && nowNanos() - lastLeaderNanos < time.toNanos();
    }

    /// The names that `SENTINEL MASTERS` lists.
    public Set<String> knownMasterNames() {
        var names = new LinkedHashSet<String>();
        names.add(config().roles().masterName());
        names.add(RespConfig.Roles.DEFAULT_NAME);
        return names;
    }

    /// The known names, and those by which clients have asked for the leader as a Sentinel's master.
    public Set<String> masterNames() {
        return masterNames;
    }

    /// Half of the names are reserved for authenticated clients.
    public void addMasterName(String name, Session client) {
        int namesMax = Limits.RESP_MASTER_NAMES_MAX / (client.auth().isAuthenticated() ? 1 : 2);
        if (masterNames.size() < namesMax) masterNames.add(name);
    }
}
