package org.bellwether.resp.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.api.Limits;
import org.bellwether.api.Revision;
import org.bellwether.api.Settings;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.ClusterSecurity.Answer;
import org.bellwether.frontend.security.Login;
import org.bellwether.frontend.security.User;
import org.bellwether.frontend.security.UserStore;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.resp.connection.RespConfig.Waiver;
import org.bellwether.resp.permissions.OpenSentinel;
import org.bellwether.resp.pubsub.Subscriptions;
import org.bellwether.resp.pubsub.Tracking;
import org.jspecify.annotations.Nullable;

/// A client's settings on its connection, and the revisions that it has seen.
public final class Session implements CommandContext {
    private static final byte[] DEFAULT_USER = User.DEFAULT.getBytes(UTF_8);
    private static final String WRONG_PASSWORD = "WRONGPASS invalid username-password pair or user is disabled.";
    private static final Set<String> GREETINGS = Set.of("auth", "hello");
    private static final Set<String> OF_SENTINEL = Set.of("ping", "info", "role", "subscribe",
            "unsubscribe", "psubscribe", "punsubscribe");

    private final RespPortState server;
    private final RespConnection connection;
    private final long id;
    private final long openedNanos = System.nanoTime();

    private final QueuedTransaction multi;
    private final Subscriptions subscriptions;
    private final Tracking tracking;

    private @Nullable ReplicaState replica;
    private String name = "";
    private int database;
    private boolean spared;
    private boolean touches = true;
    private String library = "";
    private String libraryVersion = "";
    private String lastCommand = "NULL";
    /// Whether the client has sent a command beside [#GREETINGS].
    private boolean hasWorked;
    /// Whether the first such command was `SENTINEL`, and a Sentinel has all later ones too.
    private boolean beganAsSentinel;
    private Login login;
    /// The permissions of the login. Each request reads them, so they are kept here.
    private Access access;
    private long strangerSinceNanos = openedNanos;
    /// Whether the client has sent a request of [OpenSentinel], and so may stay without a login.
    private boolean usesOpenSentinel;
    /// Set by `READONLY`.
    private boolean readOnly;
    /// Set by `CLIENT READS`; null for the default.
    private @Nullable Consistency chosenReads;
    /// Set by `CLIENT REPLY ON` and `OFF`.
    private boolean replies = true;
    /// Set by `CLIENT REPLY SKIP`; the next command turns it into `skips`.
    private boolean skipsNext;
    private boolean skips;

    /// The latest revision of the store that a reply has shown to this client.
    private Revision seen = Revision.NONE;
    /// The revision of this client's last acknowledged write.
    private Revision written = Revision.NONE;
    /// The revision that this node had applied at the last check.
    private Revision applied = Revision.NONE;

    Session(RespPortState server, RespConnection connection, long id) {
        this.server = server;
        this.connection = connection;
        this.id = id;
        this.subscriptions = new Subscriptions(server.channels(), server.node().subscriptions(),
                connection,
                server.store().limits().channelBytesMax(), server.memory().bytesMax() / 2);
        this.tracking = new Tracking(connection, server.trackedKeys(),
                server.store().limits().keyBytesMax());
        this.multi = new QueuedTransaction(server, connection.memory());
        this.login = firstLogin();
        this.access = login.access().ofRedis();
    }

    public RespPortState server() {
        return server;
    }

    public RespConnection connection() {
        return connection;
    }

    public long id() {
        return id;
    }

    public long ageSeconds(long nowNanos) {
        return (nowNanos - openedNanos) / 1_000_000_000;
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
    public int database() {
        return database;
    }

    @Override
    public void select(int database) {
        this.database = database;
    }

    @Override
    public long clusterMillis() {
        return server.store().clusterMillis();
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

    // Reads.

    /// The consistency of the next read. A client always sees its own writes, and everything that it has seen before: a
    /// local read waits until this node has applied as much.
    Consistency consistency() {
        var wanted = reads();
        if (!wanted.equals(Consistency.LOCAL)) return wanted;
        if (seen.compareTo(applied) > 0) applied = server.store().node().revision();
        return seen.compareTo(applied) > 0 ? new Consistency.AtLeast(seen) : Consistency.LOCAL;
    }

    /// The consistency that the client has chosen, or the default of its port.
    public Consistency reads() {
        if (chosenReads != null) return chosenReads;
        return readOnly ? Consistency.LOCAL : server.config().reads();
    }

    /// @param chosen null for the default
    public void chooseReads(@Nullable Consistency chosen) {
        chosenReads = chosen;
    }

    /// @param readOnly whether this node serves the client's reads even if it is not the leader
    public void setReadOnly(boolean readOnly) {
        this.readOnly = readOnly;
    }

    public boolean isReadOnly() {
        return readOnly;
    }

    /// Called when a reply shows the client a revision of the store.
    void onSeen(Revision revision, boolean wrote) {
        if (revision.compareTo(seen) > 0) seen = revision;
        if (wrote && revision.compareTo(written) > 0) written = revision;
    }

    public Revision written() {
        return written;
    }

    // The login.

    /// Returns what a client may do before it sends a password.
    private Login firstLogin() {
        if (isLoginWaived()) return Objects.requireNonNullElse(portLogin(), Login.NONE);
        return server.config().password() == null ? server.security().stranger() : Login.NONE;
    }

    /// Whether the user `default` has no password on this port.
    public boolean hasNoPassword() {
        return isLoginWaived()
                || (server.config().password() == null && server.security().settings() == null);
    }

    private boolean isLoginWaived() {
        var settings = server.security().settings();
        return server.config().waives(RespConfig.Waiver.LOGIN) && settings != null
                && settings.user(User.DEFAULT) == null;
    }

    /// Whether the client may do more than log in.
    public boolean isAuthenticated() {
        return login != Login.NONE;
    }

    /// Whether the command may run without a further login. The permissions are checked later.
    boolean admit(ServedCommand command, Arguments arguments) {
        if (isAuthenticated() || command.is(CommandFlag.NO_AUTH)) return true;
        // A transaction stays open when its user is removed.
        boolean isOpen = server.config().waives(Waiver.SENTINEL_LOGIN) && !multi.isOpen()
                && OpenSentinel.allows(command.name(), arguments, mode());
        usesOpenSentinel |= isOpen;
        return isOpen;
    }

    public Login login() {
        return login;
    }

    /// Returns the store as this client may use it, for changes of the cluster's settings.
    public UserStore store() {
        return new UserStore(server.store(), server.security(), login, address());
    }

    private InetAddress address() {
        return connection.channel().remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    /// Returns what the client may do.
    public Access access() {
        return access;
    }

    /// Returns the name of the user, which is `default` for clients that need none.
    public String user() {
        return login.user().isEmpty() ? User.DEFAULT : login.user();
    }

    /// For how long the client has been expected to authenticate; 0 if it has, or need not.
    long unauthenticatedNanos(long nowNanos) {
        return isAuthenticated() || usesOpenSentinel ? 0 : nowNanos - strangerSinceNanos;
    }

    /// Checks a password, and logs the client in if it is right.
    ///
    /// @param done called with the error reply, or with null if the password is right; some tenths of a second later if it
    ///             is compared with that of a user for the first time
    public void logIn(byte[] user, byte[] password, Consumer<@Nullable String> done) {
        if (server.lacksTls(connection.channel())) {
            done.accept("ERR this port takes TLS only");
            connection.endAfterThis();
            return;
        }
        var from = address();
        var atOnce = server.security().allowsPortPassword(from)
                ? loginWithoutUsers(user, password)
                : null;
        if (atOnce != null && server.config().password() != null)
            server.security().recordPortLogin(from);
        if (atOnce != null || server.security().settings() == null) {
            if (atOnce != null) setLogin(atOnce);
            done.accept(atOnce == null ? WRONG_PASSWORD : null);
            return;
        }
        server.security().logIn(new String(user, UTF_8), password, from, answer -> {
            if (answer instanceof Answer.Welcome(var welcome)) setLogin(welcome);
            done.accept(switch (answer) {
                case Answer.Welcome _ -> null;
                case Answer.Wrong _ -> WRONG_PASSWORD;
                case Answer.Busy _ ->
                    "TRYAGAIN too many passwords are being checked, or were wrong;"
                            + " nothing happened";
            });
        });
    }

    /// Checks the password of this port. Takes as long for each password.
    ///
    /// @throws CommandError if the password is wrong
    public void logInWithoutUsers(byte[] user, byte[] password) {
        var now = loginWithoutUsers(user, password);
        if (now == null) throw new CommandError(WRONG_PASSWORD);
        setLogin(now);
    }

    /// Returns null unless the password is that of this port, or the client needs none.
    private @Nullable Login loginWithoutUsers(byte[] user, byte[] password) {
        if (!MessageDigest.isEqual(user, DEFAULT_USER)) return null;
        if (isLoginWaived()) return portLogin();
        var expected = server.config().password();
        if (expected != null)
            return expected.matches(password) ? portLogin() : null;
        var settings = server.security().settings();
        return settings == null || !settings.required() && settings.user(User.DEFAULT) == null
                ? Login.OPEN
                : null;
    }

    /// Returns the login for the password of this port; null if it is not accepted.
    private @Nullable Login portLogin() {
        var security = server.security();
        return security.requiresLogin() ? security.logInWithPortPassword() : Login.OPEN;
    }

    private void setLogin(Login now) {
        if (now == Login.NONE && login != now) strangerSinceNanos = System.nanoTime();
        login = now;
        access = now.access().ofRedis();
        connection.setLimits(isAuthenticated());
    }

    /// Called when the cluster's security settings have changed. A client that receives messages is
    /// disconnected if its permissions have changed, because it would wait for messages that do not
    /// come any more. It can subscribe again. A connection without TLS ends when the cluster
    /// requires TLS.
    void onSecurityChanged() {
        var before = access;
        if (login == Login.OPEN && server.security().requiresLogin()) {
            var kept = server.config().password() == null ? null : portLogin();
            setLogin(kept == null ? Login.NONE : kept);
        }
        if (login.hasEnded()) setLogin(Login.NONE);
        access = login.access().ofRedis();
        connection.blocking().onSecurityChanged();
        boolean listens = isListening() || tracking.options() != null;
        if (!server.lacksTls(connection.channel()) && (access == before || !listens)) return;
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

    /// Sets whether this client's reads count as uses for eviction.
    public void setTouches(boolean touches) {
        this.touches = touches;
    }

    /// Runs a task that passes a read of this client to the store.
    void startRead(Runnable read) {
        var statistics = touches ? null : server.store().statistics();
        if (statistics == null)
            read.run();
        else
            statistics.withoutTouch(read);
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
        touches = true;
        setLogin(firstLogin());
        connection.out().setResp3(false);
        readOnly = false;
        chosenReads = null;
        setReplies(true);
        name = "";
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

    public String name() {
        return name;
    }

    public void setName(String name) {
        this.name = name;
    }

    public String library() {
        return library;
    }

    public void setLibrary(String library) {
        this.library = library;
    }

    public String libraryVersion() {
        return libraryVersion;
    }

    public void setLibraryVersion(String version) {
        libraryVersion = version;
    }

    /// Returns the mode that `INFO` and `HELLO` report.
    ///
    /// StackExchange.Redis sends `SENTINEL MASTERS` and `INFO` to every server, and uses only one that says it is a Sentinel as
    /// such. If it expects a Sentinel, that is its first command; otherwise it begins with `CLIENT` and `CONFIG`.
    public String mode() {
        return beganAsSentinel && !server.config().cluster() ? "sentinel" : server.config().mode();
    }

    public String lastCommand() {
        return lastCommand;
    }

    // Replies.

    /// @param replies whether this command and the following ones are answered
    public void setReplies(boolean replies) {
        this.replies = replies;
        skips = false;
        skipsNext = false;
    }

    public void skipNextReply() {
        skipsNext = true;
    }

    /// Called before a command starts.
    void begin(String command) {
        if (!hasWorked && !GREETINGS.contains(command)) {
            hasWorked = true;
            beganAsSentinel = command.startsWith("sentinel|");
        } else if (beganAsSentinel) {
            beganAsSentinel = GREETINGS.contains(command) || OF_SENTINEL.contains(command)
                    || command.startsWith("sentinel|");
        }
        lastCommand = command;
        skips = skipsNext;
        skipsNext = false;
    }

    /// Whether a read needs nothing but its reply: the client is logged in, is in no transaction, listens
    /// to nothing, caches nothing, and gets all its replies.
    boolean isPlain() {
        return isAuthenticated() && !multi.isOpen() && subscriptions.isEmpty()
                && tracking.options() == null && replies && !skipsNext && touches;
    }

    /// Whether the reply to the current command is dropped.
    boolean isMute() {
        return !replies || skips;
    }
}
