package org.bellwether.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.time.Duration;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.bellwether.frontend.security.Login;
import org.bellwether.frontend.security.UserStore;
import org.bellwether.frontend.tls.TlsDetector;
import org.jspecify.annotations.Nullable;

/// Finds the user of each call on one connection, by the call's token or the client's certificate.
/// It remembers the last valid token, because most calls repeat it.
final class RpcLogin {
    /// Tokens expire, so the remembered one is validated again after this time.
    private static final Duration REVALIDATE_AFTER = Duration.ofMinutes(10);

    private final RpcServer server;
    private final Channel channel;
    private final InetAddress address;
    /// The token of [#user]; empty for a certificate.
    private String token = "";
    /// In the cluster's time.
    private long validatedMillis;
    private @Nullable UserStore user;

    RpcLogin(RpcServer server, Channel channel, InetAddress address) {
        this.server = server;
        this.channel = channel;
        this.address = address;
    }

    boolean hasLoggedIn() {
        return user != null && !user.login().hasEnded();
    }

    String user() {
        return user == null ? "" : user.login().user();
    }

    /// @throws RpcError if the client must log in first
    UserStore storeFor(@Nullable CharSequence given, boolean needsLogin) {
        var security = server.host().security();
        if (!needsLogin || security.settings() == null) return storeOf(security.stranger());
        var shown = given == null ? "" : given.toString();
        var known = user;
        if (known != null && hasLoggedIn() && !isValidationDue()
                && MessageDigest.isEqual(shown.getBytes(UTF_8), token.getBytes(UTF_8)))
            return known;
        var login = shown.isEmpty() ? certifiedLogin() : server.tokens().use(shown);
        if (login == null) {
            if (!shown.isEmpty()) throw refusalOfToken().error();
            if (security.requiresLogin()) throw RpcError.Known.NO_USER.error();
            return storeOf(security.stranger());
        }
        token = shown;
        validatedMillis = server.host().store().clusterMillis();
        user = storeOf(login);
        return user;
    }

    private boolean isValidationDue() {
        long ageMillis = Math.abs(server.host().store().clusterMillis() - validatedMillis);
        return ageMillis >= REVALIDATE_AFTER.toMillis();
    }

    /// A node that is behind may lack the token's renewal, so its client should try another node.
    private RpcError.Known refusalOfToken() {
        return server.host().store().node().notReady() == null
                ? RpcError.Known.INVALID_TOKEN
                : RpcError.Known.NO_LEADER;
    }

    /// Keeps the remembered token from expiring.
    void renewToken() {
        if (token.isEmpty() || !hasLoggedIn() || !isValidationDue()) return;
        if (server.tokens().use(token) != null)
            validatedMillis = server.host().store().clusterMillis();
    }

    private UserStore storeOf(Login login) {
        return new UserStore(server.host().store(), server.host().security(), login, address);
    }

    /// As in etcd, the common name of a certificate is the user.
    private @Nullable Login certifiedLogin() {
        var session = TlsDetector.sessionOf(channel);
        if (session == null) return null;
        try {
            var names = new LdapName(session.getPeerPrincipal().getName()).getRdns().stream()
                    .filter(part -> part.getType().equals("CN")).toList();
            if (names.size() != 1) return null;
            var security = server.host().security();
            var login = security.logInWithCertificate(names.getFirst().getValue().toString(),
                    address);
            if (login == null && security.requiresLogin())
                throw RpcError.Known.PERMISSION_DENIED.error();
            return login;
        } catch (SSLPeerUnverifiedException | InvalidNameException none) {
            return null;
        }
    }
}
