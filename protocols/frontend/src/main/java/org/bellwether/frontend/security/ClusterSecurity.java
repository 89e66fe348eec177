package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.SecurityRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The security settings in effect on this node, and the clients that have logged in.
///
/// Used on the node's event loop, except for [#settings].
public final class ClusterSecurity implements AutoCloseable {
    /// The name under which nodes log in to each other, and `bell` on the machine of a node. No user can have it.
    public static final String NODE_USER = "+node";
    /// Stands for the clients that have sent the password of their Redis port. No user can have this name.
    private static final String PORT_USER = "+port";
    private static final Logger log = LoggerFactory.getLogger(ClusterSecurity.class);

    private final PasswordChecks passwords;
    private final AuditLog audit;
    private final FailedLogins failures = new FailedLogins(System::nanoTime);
    private final List<Consumer<? super SecuritySettings>> listeners = new ArrayList<>();
    /// One for each password in use. All clients with that password share it.
    private final Map<UserPassword, Login> logins = new HashMap<>();
    /// One for each trusted authority.
    private final Map<Authority, Login> nodeLogins = new HashMap<>();
    /// Of the clients with a certificate, by the name of the user.
    private final Map<String, Login> certified = new HashMap<>();
    /// By the name of the user; filled by [#accessOf].
    private final Map<String, Access> accessByUser = new HashMap<>();
    private volatile @Nullable SecuritySettings settings;
    private long version;
    private @Nullable Login portLogin;

    /// Two users have the same hash if `ACL SETUSER` has copied it.
    private record UserPassword(String user, PasswordHash hash) {}

    /// The answer to a client that logs in.
    public sealed interface Answer {
        record Welcome(Login login) implements Answer {}

        /// The same answer for an unknown user and a wrong password.
        record Wrong() implements Answer {}

        /// Too many clients log in, or too many passwords from the same address were wrong.
        record Busy() implements Answer {}
    }

    /// @param loop the node's event loop
    /// @param dir  the node's data directory, for the audit log. Nothing is written while the cluster is open
    public ClusterSecurity(Executor loop, SecurityRecord atStart, Path dir) {
        this.audit = new AuditLog(new AuditFiles(dir), loop);
        this.passwords = new PasswordChecks(loop, failures);
        apply(atStart);
    }

    /// Returns the security of a port that never gets settings, and so writes no audit log.
    public static ClusterSecurity alwaysOpen(Executor loop) {
        return new ClusterSecurity(loop, SecurityRecord.NONE, Path.of(""));
    }

    /// Returns null for an open cluster, which has no security settings. Can be called on any thread.
    public @Nullable SecuritySettings settings() {
        return settings;
    }

    public AuditLog audit() {
        return audit;
    }

    /// Whether clients must log in.
    public boolean requiresLogin() {
        var now = settings;
        return now != null && now.required();
    }

    /// Returns what a client may do that has not logged in.
    public Login stranger() {
        return requiresLogin() ? Login.NONE : Login.OPEN;
    }

    /// @param listener called after each change of the settings
    public void onChange(Consumer<? super SecuritySettings> listener) {
        listeners.add(listener);
    }

    /// Puts the cluster's settings into effect, unless they are older than the current ones.
    public void apply(SecurityRecord next) {
        if (next.version() <= version) return;
        SecuritySettings changed;
        try {
            changed = SecuritySettings.of(next);
        } catch (IllegalArgumentException unknown) {
            log.error(
                    "cannot use the cluster's security settings, so the earlier ones stay in effect: {}",
                    unknown.getMessage());
            return;
        }
        if (changed == null) return;
        version = next.version();
        settings = changed;
        accessByUser.clear();
        passwords.retain(changed.users());
        updateLogins(changed);
        updatePortLogin();
        listeners.forEach(listener -> listener.accept(changed));
    }

    private void updateLogins(SecuritySettings now) {
        logins.entrySet().removeIf(entry -> {
            var login = entry.getValue();
            var user = now.user(login.user());
            return !follows(login,
                    user != null && user.passwords().contains(entry.getKey().hash()) ? user : null);
        });
        certified.values().removeIf(login -> !follows(login, now.user(login.user())));
        nodeLogins.entrySet().removeIf(entry -> {
            boolean isTrusted = now.authorities().contains(entry.getKey());
            if (!isTrusted) entry.getValue().end();
            return !isTrusted;
        });
        for (var authority : now.authorities()) {
            nodeLogins.computeIfAbsent(authority,
                    _ -> new Login(NODE_USER, Access.EVERYTHING));
        }
    }

    /// Gives a login the permissions of its user, or ends it.
    ///
    /// @return whether it goes on
    private static boolean follows(Login login, @Nullable User user) {
        if (user == null || !user.enabled()) {
            login.end();
            return false;
        }
        login.change(Access.of(user));
        return true;
    }

    /// Returns the login of a client whose certificate names this user; null if it may not log in.
    public @Nullable Login logInWithCertificate(String name, InetAddress from) {
        var now = settings;
        var user = now == null ? null : now.user(name);
        var login = user == null || !user.enabled()
                ? null
                : certified.computeIfAbsent(name, _ -> new Login(name, Access.of(user)));
        record(name, from, login == null ? new Answer.Wrong() : new Answer.Welcome(login));
        return login;
    }

    /// Returns a [token][LoginTokens] for a client that has just [logged in][#logIn].
    ///
    /// @param nowMillis the cluster's time
    public String tokenOf(Login login, long nowMillis, boolean isRenewable) {
        var secret = logins.entrySet().stream().filter(each -> each.getValue().equals(login))
                .map(each -> each.getKey().hash().hash()).findFirst().orElse(Bytes.EMPTY);
        var claim = new LoginTokens.Claim(login.user(),
                nowMillis + LoginTokens.LIFETIME.toMillis(), isRenewable);
        return LoginTokens.create(Objects.requireNonNull(settings).authority(), claim, secret);
    }

    /// Returns whether a token is well-formed and its time is not over. It may still be wrong.
    public static boolean isInItsTime(String token, long nowMillis) {
        var claim = LoginTokens.claimOf(token);
        return claim != null && claim.endMillis() > nowMillis;
    }

    /// Returns null if the token is wrong, or has ended.
    public @Nullable Login logInWithToken(String token, long nowMillis) {
        return isInItsTime(token, nowMillis) ? logInWithTokenOfAnyAge(token) : null;
    }

    /// Like [#logInWithToken], for a caller that has checked the token's time itself.
    public @Nullable Login logInWithTokenOfAnyAge(String token) {
        var now = settings;
        var claim = LoginTokens.claimOf(token);
        if (now == null || claim == null) return null;
        var name = claim.user();
        var user = now.user(name);
        for (var authority : now.authorities()) {
            if (name.equals(NODE_USER) && LoginTokens.isSigned(token, authority, Bytes.EMPTY))
                return nodeLogins.get(authority);
            if (user == null || !user.enabled()) continue;
            for (var hash : user.passwords())
                if (LoginTokens.isSigned(token, authority, hash.hash())) return loginOf(user, hash);
        }
        return null;
    }

    private Login loginOf(User user, PasswordHash hash) {
        return logins.computeIfAbsent(new UserPassword(user.name(), hash),
                _ -> new Login(user.name(), AclText.id(hash), Access.of(user)));
    }

    /// Returns the login of a Redis client that has sent the password of its port. It has the
    /// permissions of the user `default`; without that user, all keys and channels.
    ///
    /// @return null if that user is switched off
    public @Nullable Login logInWithPortPassword() {
        var access = portAccess();
        if (access != null && portLogin == null) portLogin = new Login(User.DEFAULT, access);
        return portLogin;
    }

    /// Returns the name by which [#accessOf] finds the permissions of this client on any node.
    public String nameOf(Login login) {
        return login.equals(portLogin) ? PORT_USER : login.user();
    }

    /// Returns what a client may do that has logged in on any node.
    ///
    /// @param name from [#nameOf]
    public Access accessOf(String name) {
        if (name.isEmpty()) return stranger().access();
        if (name.equals(NODE_USER)) return Access.EVERYTHING;
        var access = accessByUser.computeIfAbsent(name,
                _ -> name.equals(PORT_USER) ? portAccess() : userAccess(name));
        return access == null ? Access.NOTHING : access;
    }

    private @Nullable Access userAccess(String name) {
        var now = settings;
        var user = now == null ? null : now.user(name);
        return user != null && user.enabled() ? Access.of(user) : null;
    }

    private @Nullable Access portAccess() {
        var now = settings;
        var user = now == null ? null : now.user(User.DEFAULT);
        if (user == null) return new Access(AclRules.ALL_PATTERNS);
        return user.enabled() ? Access.of(user) : null;
    }

    private void updatePortLogin() {
        if (portLogin == null) return;
        var access = portAccess();
        if (access == null) {
            portLogin.end();
            portLogin = null;
        } else {
            portLogin.change(access);
        }
    }

    /// Checks the password of a client.
    ///
    /// @param from the client's address. After some wrong passwords from there, the next ones must wait
    /// @param done called on the loop, at once if the same password was right before
    public void logIn(String name, byte[] password, InetAddress from,
            Consumer<? super Answer> done) {
        check(name, password, from, answer -> {
            record(name, from, answer);
            done.accept(answer);
        });
    }

    /// Whether a client may try the password of its Redis port, which is checked elsewhere. A wrong one must be passed to
    /// [#logIn], which counts it.
    public boolean allowsPortPassword(InetAddress from) {
        return failures.allowsName(from, User.DEFAULT);
    }

    /// Called when a client has logged in with the password of its Redis port.
    public void recordPortLogin(InetAddress from) {
        if (settings != null)
            audit.addLogin(new AuditRecord(User.DEFAULT, from, "login", "", AuditRecord.OK));
    }

    private void record(String name, InetAddress from, Answer answer) {
        var now = settings;
        if (now == null) return;
        // An unknown name may be a password that was typed in the wrong place.
        boolean isKnown = name.equals(NODE_USER) || now.user(name) != null;
        audit.addLogin(new AuditRecord(isKnown ? name : "", from, "login", "", switch (answer) {
            case Answer.Welcome _ -> AuditRecord.OK;
            case Answer.Wrong _ -> AuditRecord.REFUSED;
            case Answer.Busy _ -> AuditRecord.UNAVAILABLE;
        }));
    }

    private void check(String name, byte[] password, InetAddress from, Consumer<Answer> done) {
        if (name.equals(NODE_USER)) {
            done.accept(logInNode(password));
            return;
        }
        var now = settings;
        var user = now == null ? null : now.user(name);
        if (!User.isName(name)) {
            done.accept(new Answer.Wrong());
            return;
        }
        // A client that repeats an outdated password is not guessing.
        if (passwords.isKnownWrong(name, password)) {
            done.accept(new Answer.Wrong());
            return;
        }
        // Also for a known password, which could otherwise be guessed at the speed of the network.
        if (!failures.allowsName(from, name)) {
            done.accept(new Answer.Busy());
            return;
        }
        boolean exists = user != null || name.equals(User.DEFAULT);
        boolean beginsCheck = passwords.known(name, password) == null
                && !passwords.isChecking(name, password);
        if (beginsCheck && !failures.allowsAddress(from)) {
            if (exists) failures.addForName(from, name);
            done.accept(new Answer.Busy());
            return;
        }
        // A check counts as a failure until it has succeeded, so that guesses cannot run side by
        // side.
        if (beginsCheck) failures.addForName(from, name);
        passwords.check(user, name, password, from, result -> {
            boolean counts = result == PasswordChecks.Result.WRONG
                    || (result == PasswordChecks.Result.BUSY && exists);
            if (beginsCheck && !counts) failures.removeForName(from, name);
            done.accept(switch (result) {
                case RIGHT -> open(name, password);
                case WRONG -> new Answer.Wrong();
                case BUSY -> new Answer.Busy();
            });
        });
    }

    /// The settings may have changed during the check.
    private Answer open(String name, byte[] password) {
        var now = settings;
        var user = now == null ? null : now.user(name);
        var hash = passwords.known(name, password);
        if (user == null || !user.enabled() || hash == null || !user.passwords().contains(hash))
            return new Answer.Wrong();
        return new Answer.Welcome(loginOf(user, hash));
    }

    private Answer logInNode(byte[] token) {
        for (var entry : nodeLogins.entrySet()) {
            if (MessageDigest.isEqual(nodeToken(entry.getKey()).getBytes(US_ASCII), token))
                return new Answer.Welcome(entry.getValue());
        }
        return new Answer.Wrong();
    }

    /// Makes the hash of a new password. If the user has this password already, the result is the stored hash, so that its
    /// clients stay logged in.
    ///
    /// @param digest see [PasswordHash#digest]
    /// @param done   told the hash on the loop
    /// @return false if too many passwords are being checked; nothing happens then
    public boolean hash(String userName, String digest, Consumer<? super PasswordHash> done) {
        var now = settings;
        var user = now == null ? null : now.user(userName);
        var stored = user == null ? List.<PasswordHash>of() : user.passwords();
        return compute(() -> stored.stream().filter(each -> each.matches(digest)).findFirst()
                .orElseGet(() -> PasswordHash.of(digest)), done);
    }

    /// Runs slow cryptography off the loop.
    ///
    /// @param done told the result on the loop
    /// @return false if too much of it is waiting; nothing happens then
    public <T> boolean compute(Supplier<T> work, Consumer<? super T> done) {
        return passwords.compute(work, done);
    }

    /// Returns the password of [#NODE_USER]. It follows from the key of the authority, so every node knows it, and it changes
    /// with that key.
    public static String nodeToken(Authority authority) {
        return Secrets.sign(authority.privateKey(), "bellwether node");
    }

    /// Returns the value of the HTTP header that logs in with a [#nodeToken].
    public static String nodeAuthorization(String token) {
        return "Basic "
                + Base64.getEncoder().encodeToString((NODE_USER + ":" + token).getBytes(UTF_8));
    }

    @Override
    public void close() {
        passwords.close();
        audit.close();
    }
}
