package org.bellwether.resp.session;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Settings;
import org.bellwether.frontend.security.Access;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.resp.permissions.OpenSentinel;
import org.bellwether.resp.pubsub.Audience;
import org.bellwether.resp.pubsub.PublishedMessages;
import org.bellwether.resp.pubsub.Subscriptions;
import org.bellwether.resp.pubsub.Tracking;
import org.jspecify.annotations.Nullable;

/// The state that a client's commands give its connection. Each topic has a part of its own.
public final class Session implements CommandContext {
    private final RespPortState server;
    private final SessionConnection connection;
    private final long id;
    private final long openedNanos;

    private final QueuedTransaction multi;
    private final Subscriptions subscriptions;
    private final PublishedMessages published;
    private final Tracking tracking;
    private final SessionAuth auth;
    private final SessionReads reads;
    private final ClientIdentity client;
    private final ReplyMode replies = new ReplyMode();

    private @Nullable ReplicaState replica;
    private int database;
    private boolean spared;
    public Session(RespPortState server, SessionConnection connection) {
        this.server = server;
        this.connection = connection;
        this.id = server.node().nextId();
        this.openedNanos = server.nowNanos();
        this.subscriptions = new Subscriptions(server.channels(), server.node().subscriptions(),
                connection,
                server.store().limits().channelBytesMax(), server.memory().bytesMax() / 2);
        this.published = new PublishedMessages(server.store(), server.node().subscriptions(),
                connection);
        this.tracking = new Tracking(connection, server.trackedKeys(),
                server.store().limits().keyBytesMax());
        this.multi = new QueuedTransaction(server, connection::onTransactionEnded);
        this.auth = new SessionAuth(server.logins(), server.store(), server.clientPort(),
                connection,
                server.node().loop().ticker());
        this.reads = new SessionReads(server.store(), server.config().reads());
        this.client = new ClientIdentity(server.config());
    }

    public RespPortState server() {
        return server;
    }

    public SessionConnection connection() {
        return connection;
    }

    public SessionAuth auth() {
        return auth;
    }

    /// Returns what the client may do in the selected database.
    @Override
    public Access access() {
        return auth.access().in(database());
    }

    public SessionReads reads() {
        return reads;
    }

    public ClientIdentity client() {
        return client;
    }

    public ReplyMode replies() {
        return replies;
    }

    public long id() {
        return id;
    }

    public long ageSeconds() {
        return (server.nowNanos() - openedNanos) / 1_000_000_000;
    }

    // The context of commands.

    @Override
    public int messageBytesMax() {
        return server.store().writeLimits().messageBytesMax();
    }

    public Limits limits() {
        return server.store().limits();
    }

    @Override
    public long randomSeed() {
        return server.node().random().nextLong();
    }

    @Override
    public int database() {
        return database;
    }

    @Override
    public void select(int database) {
        this.database = database;
    }

    @Override
    public long clusterMillis() {
        return connection.clusterMillis();
    }

    @Override
    public boolean isResp3() {
        return connection.out().isResp3();
    }

    @Override
    public boolean isOnClusterPort() {
        return server.config().cluster();
    }

    @Override
    public boolean allowsFlush() {
        return server.config().flushes();
    }

    @Override
    public boolean usesRequirepass() {
        return server.node().saves() != null && auth.hasPortLogin() && !access().isAdmin();
    }

    @Override
    public Settings settings() {
        return server.node().settings();
    }

    @Override
    public boolean hasSubscriptions() {
        return !subscriptions.isEmpty();
    }

    @Override
    public boolean hasAudiences() {
        return server.node().subscriptions().hasAudiences() || Audience.isKnownTo(server.store());
    }

    @Override
    public int publish(Bytes channel, Bytes message) {
        int receivers = server.node().publish(channel, message);
        published.onPublished(receivers);
        return receivers;
    }

    public PublishedMessages published() {
        return published;
    }

    /// Whether the command may run without a further login. The permissions are checked later.
    public boolean admit(ServedCommand command, Arguments arguments) {
        if (auth.isAuthenticated() || command.is(CommandFlag.NO_AUTH)) return true;
        // A transaction stays open when its user is removed.
        boolean isOpen = server.config().waives(RespConfig.Waiver.SENTINEL_LOGIN) && !multi.isOpen()
                && OpenSentinel.allows(command.name(), arguments, client.mode());
        if (isOpen) auth.onOpenSentinelUsed();
        return isOpen;
    }

    // Memory.

    /// Whether other clients are disconnected first when clients hold too much memory.
    public boolean isSpared() {
        return spared;
    }

    public void setSpared(boolean spared) {
        this.spared = spared;
    }

    @Override
    public void touch(List<Bytes> keys) {
        var statistics = server.store().statistics();
        if (statistics != null) keys.forEach(key -> statistics.touch(database, key));
    }

    /// Memory that the session holds between commands, in bytes.
    public long heldBytes() {
        return multi.heldBytes() + subscriptions.heldBytes() + tracking.heldBytes();
    }

    /// Restores the state of a new connection.
    public void reset() {
        database = 0;
        spared = false;
        auth.reset();
        connection.out().setResp3(false);
        reads.reset();
        replies.setEnabled(true);
        client.setName("");
        multi.end();
        stopListening();
    }

    /// Whether the client waits for messages, for the lines of `MONITOR`, or for an export.
    public boolean isListening() {
        return !subscriptions.isEmpty() || isMonitoring() || isExporting();
    }

    /// Whether the client gets invalidations or messages, which its own writes can cause.
    public boolean observesChanges() {
        return tracking.options() != null || !subscriptions.isEmpty();
    }

    boolean isMonitoring() {
        return server.node().monitors().has(connection);
    }

    private boolean isExporting() {
        return replica != null && replica.export != null;
    }

    public ReplicaState replica() {
        if (replica == null) replica = new ReplicaState();
        return replica;
    }

    /// Ends subscriptions, tracking, `MONITOR` and an export.
    public void stopListening() {
        if (replica != null && replica.export != null) replica.export.close();
        subscriptions.end();
        tracking.end();
        server.node().monitors().remove(connection);
    }

    public Subscriptions subscriptions() {
        return subscriptions;
    }

    public Tracking tracking() {
        return tracking;
    }

    public QueuedTransaction multi() {
        return multi;
    }

    /// Called before a command starts.
    public void begin(String command) {
        client.onCommand(command);
        replies.onCommand();
    }

    /// Whether a read needs nothing but its reply: the client is logged in, is in no transaction, listens
    /// to nothing, caches nothing, and gets all its replies.
    public boolean isPlain() {
        return auth.isAuthenticated() && !multi.isOpen() && subscriptions.isEmpty()
                && tracking.options() == null && replies.answersAll() && reads.touchKeys();
    }
}
