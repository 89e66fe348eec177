package org.bellwether.resp.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.util.Objects;
import java.util.function.Consumer;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.ClusterSecurity.Answer;
import org.bellwether.frontend.security.Login;
import org.bellwether.frontend.security.User;
import org.bellwether.frontend.security.UserStore;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.resp.config.RespConfig.Waiver;
import org.bellwether.resp.permissions.OpenSentinel;
import org.jspecify.annotations.Nullable;

/// The login of a client, and the permissions that it gives.
public final class SessionAuth {
    private static final byte[] DEFAULT_USER = User.DEFAULT.getBytes(UTF_8);
    private static final String WRONG_PASSWORD = "WRONGPASS invalid username-password pair or user is disabled.";

    private final RespPortState server;
    private final RespConnection connection;
    private Login login;
    /// The permissions of the login. Each request reads them, so they are kept here.
    private Access access;
    private long strangerSinceNanos;
    /// Whether the client has sent a request of [OpenSentinel], and so may stay without a login.
    private boolean usesOpenSentinel;

    SessionAuth(RespPortState server, RespConnection connection) {
        this.server = server;
        this.strangerSinceNanos = server.nowNanos();
        this.connection = connection;
        this.login = firstLogin();
        this.access = login.access().ofRedis();
    }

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
        var session = connection.session();
        // A transaction stays open when its user is removed.
        boolean isOpen = server.config().waives(Waiver.SENTINEL_LOGIN) && !session.multi().isOpen()
                && OpenSentinel.allows(command.name(), arguments, session.client().mode());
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
    /// @param done called with the error reply, or with null if the password is right. The first
    ///             comparison with that of a user takes some tenths of a second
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
        if (now == Login.NONE && login != now) strangerSinceNanos = server.nowNanos();
        login = now;
        access = now.access().ofRedis();
        connection.setLimits(isAuthenticated());
    }

    /// Applies changed security settings to the login.
    void refresh() {
        if (login == Login.OPEN && server.security().requiresLogin()) {
            var kept = server.config().password() == null ? null : portLogin();
            setLogin(kept == null ? Login.NONE : kept);
        }
        if (login.hasEnded()) setLogin(Login.NONE);
        access = login.access().ofRedis();
    }

    /// Restores the login of a new connection.
    void reset() {
        setLogin(firstLogin());
    }
}
