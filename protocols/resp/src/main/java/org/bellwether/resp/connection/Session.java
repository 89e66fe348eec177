package org.bellwether.resp.connection;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Settings;
import org.bellwether.frontend.Capability;
import org.bellwether.frontend.security.Access;
import org.bellwether.resp.pubsub.Subscriptions;
import org.bellwether.resp.pubsub.Tracking;
import org.bellwether.resp.session.ClientIdentity;
import org.bellwether.resp.session.CommandContext;
import org.bellwether.resp.session.ReplicaState;
import org.bellwether.resp.session.ReplyMode;
import org.bellwether.resp.session.SessionReads;
import org.jspecify.annotations.Nullable;

/// The state that a client's commands give its connection. Each topic has a part of its own.
public final class Session implements CommandContext {
    private final RespPortState server;
    private final RespConnection connection;
    private final long id;
    private final long openedNanos;

    private final QueuedTransaction multi;
    private final Subscriptions subscriptions;
    private final Tracking tracking;
    private final SessionAuth auth;
    private final SessionReads reads;
    private final ClientIdentity client;
    private final ReplyMode replies = new ReplyMode();

    private @Nullable ReplicaState replica;
    private int database;
    private boolean spared;
    Session(RespPortState server, RespConnection connection, long id) {
        this.server = server;
        this.connection = connection;
        this.id = id;
        this.openedNanos = server.nowNanos();
        this.subscriptions = new Subscriptions(server.channels(), server.node().subscriptions(),
                connection,
                server.store().limits().channelBytesMax(), server.memory().bytesMax() / 2);
        this.tracking = new Tracking(connection, server.trackedKeys(),
                server.store().limits().keyBytesMax());
        this.multi = new QueuedTransaction(server, connection.memory());
        this.auth = new SessionAuth(server, connection);
        this.reads = new SessionReads(server.store(), server.config().reads());
        this.client = new ClientIdentity(server.config());
    }

    public RespPortState server() {
        return server;
    }

    public RespConnection connection() {
        return connection;
    }

    public SessionAuth auth() {
        return auth;
    }

    /// Returns what the client may do.
    public Access access() {
        return auth.access();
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

    @Override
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
        return connection.store().clusterMillis();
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
    public boolean canInspect() {
        return server.has(Capability.INSPECTION);
    }

    @Override
    public boolean allowsFlush() {
        return server.config().flushes();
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
    public int publish(Bytes channel, Bytes message) {
        return server.node().publish(channel, message);
    }

    /// Called when the cluster's security settings have changed. A client that receives messages is
    /// disconnected if its permissions have changed, because it would wait for messages that do not
    /// come any more. It can subscribe again. A connection without TLS ends when the cluster
    /// requires TLS.
    void onSecurityChanged() {
        var before = access();
        auth.refresh();
        connection.blocking().onSecurityChanged();
        boolean listens = isListening() || tracking.options() != null;
        if (!server.lacksTls(connection.channel()) && (access() == before || !listens)) return;
        stopListening();
        connection.dismiss();
        connection.blocking().onRetired();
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
    long heldBytes() {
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
    boolean isListening() {
        return !subscriptions.isEmpty() || isMonitoring() || isExporting();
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
    void stopListening() {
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
    void begin(String command) {
        client.onCommand(command);
        replies.onCommand();
    }

    /// Whether a read needs nothing but its reply: the client is logged in, is in no transaction, listens
    /// to nothing, caches nothing, and gets all its replies.
    boolean isPlain() {
        return auth.isAuthenticated() && !multi.isOpen() && subscriptions.isEmpty()
                && tracking.options() == null && replies.answersAll() && reads.touchKeys();
    }

}
