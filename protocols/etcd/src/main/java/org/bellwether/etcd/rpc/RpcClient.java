package org.bellwether.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.bellwether.api.Ack;
import org.bellwether.api.Command;
import org.bellwether.frontend.connections.CancellableCall;
import org.bellwether.frontend.connections.ClientConnection;
import org.bellwether.frontend.connections.ClientQuota;
import org.bellwether.frontend.connections.ClientWrites;
import org.bellwether.frontend.connections.RequestStatistics;
import org.bellwether.frontend.security.Login;
import org.bellwether.frontend.security.UserStore;
import org.bellwether.frontend.tls.TlsDetector;
import org.jspecify.annotations.Nullable;

/// One connection, whatever its protocol: its calls, its login and its memory.
final class RpcClient implements ClientConnection {
    /// A token that was right is checked again after this time, because it ends.
    private static final Duration LOGIN_CHECK = Duration.ofMinutes(10);
    private static final int STALLED_BYTES = 64 * 1024;
    private static final Duration STALL_MAX = Duration.ofSeconds(5);

    private final RpcServer server;
    private final Channel channel;
    private final InetAddress address;
    private final ClientQuota quota;
    private final ClientWrites writes;
    private final Set<Rpc> calls = new LinkedHashSet<>();
    private final long openedNanos = System.nanoTime();
    private long bytes;
    private long unsentBytes;
    /// When the client last took a response, or had none to take.
    private long readNanos;
    /// The last token that was right; empty for a certificate.
    private String token = "";
    /// In the cluster's time.
    private long checkedMillis;
    private @Nullable UserStore user;
    private boolean hasCalled;
    private boolean isFlushDue;
    private boolean isDraining;

    RpcClient(RpcServer server, Channel channel, InetAddress address) {
        this.server = server;
        this.channel = channel;
        this.address = address;
        this.quota = new ClientQuota(server.port().memory(), Long.MAX_VALUE);
        this.writes = new ClientWrites(server.writes(), () -> {
        });
    }

    RpcRoutes routes() {
        return server.routes();
    }

    RequestStatistics statistics() {
        return server.port().requests();
    }

    InetAddress address() {
        return address;
    }

    @Override
    public Channel channel() {
        return channel;
    }

    /// @throws RpcError if the node is stopping, or the client must log in first
    UserStore storeFor(@Nullable CharSequence given, boolean needsLogin) {
        if (isDraining) throw RpcError.Known.STOPPED.error();
        var security = server.host().security();
        if (!needsLogin || security.settings() == null) return storeOf(security.stranger());
        var shown = given == null ? "" : given.toString();
        var known = user;
        if (known != null && hasLoggedIn() && !isCheckDue()
                && MessageDigest.isEqual(shown.getBytes(UTF_8), token.getBytes(UTF_8)))
            return known;
        var login = shown.isEmpty() ? certifiedLogin() : server.tokens().use(shown);
        if (login == null) {
            if (!shown.isEmpty()) throw refusalOfToken().error();
            if (security.requiresLogin()) throw RpcError.Known.NO_USER.error();
            return storeOf(security.stranger());
        }
        token = shown;
        checkedMillis = server.host().store().clusterMillis();
        user = storeOf(login);
        return user;
    }

    private boolean isCheckDue() {
        return Math.abs(server.host().store().clusterMillis() - checkedMillis) >= LOGIN_CHECK
                .toMillis();
    }

    /// A node that is behind may lack the token's renewal, so its client should try another node.
    private RpcError.Known refusalOfToken() {
        return server.host().store().node().notReady() == null
                ? RpcError.Known.INVALID_TOKEN
                : RpcError.Known.NO_LEADER;
    }

    /// A client that only watches or renews a lease needs its token again after a failover.
    void renewTokenOfOpenCalls() {
        if (token.isEmpty() || calls.isEmpty() || !hasLoggedIn() || !isCheckDue()) return;
        if (server.tokens().use(token) != null)
            checkedMillis = server.host().store().clusterMillis();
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

    @Override
    public boolean hasLoggedIn() {
        return user != null && !user.login().hasEnded();
    }

    /// The command counts as memory until its outcome, also if its call ends before.
    void write(Command command, Duration timeout, CancellableCall call) {
        long size = command.bytes();
        addMemory(size);
        writes.write(command, Ack.QUORUM, timeout, new CancellableCall(call.hasEnded(), outcome -> {
            addMemory(-size);
            server.port().refusedWrites().addIfRefused(outcome);
            call.accept(outcome);
        }));
    }

    void add(Rpc call) {
        calls.add(call);
        onRequest();
    }

    void onRequest() {
        hasCalled = true;
    }

    void remove(Rpc call) {
        calls.remove(call);
    }

    /// Flushes once for all responses of this turn of the loop.
    void flushSoon() {
        if (isFlushDue) return;
        isFlushDue = true;
        channel.eventLoop().execute(() -> {
            isFlushDue = false;
            channel.flush();
        });
    }

    boolean admit(long more) {
        return server.port().memory().admit(more);
    }

    boolean hasAmpleRoom(long more) {
        return server.port().memory().hasAmpleRoom(more);
    }

    void addMemory(long more) {
        bytes += more;
        quota.add(more);
    }

    void addUnsent(long more) {
        if (more < 0 || unsentBytes == 0) readNanos = System.nanoTime();
        unsentBytes += more;
        addMemory(more);
    }

    boolean isMemoryScarce() {
        return server.port().memory().isScarce();
    }

    boolean isStalled(long nowNanos) {
        return hasNotReadFor(STALL_MAX, nowNanos);
    }

    boolean hasNotReadFor(Duration time, long nowNanos) {
        return unsentBytes > 0 && nowNanos - readNanos > time.toNanos();
    }

    /// Closes the connection if its unread responses keep other clients waiting.
    void evictIfStalled(long nowNanos) {
        if (unsentBytes > STALLED_BYTES && isStalled(nowNanos) && isMemoryScarce()) evict(bytes);
    }

    @Override
    public long recount() {
        return quota.count(bytes);
    }

    @Override
    public void evict(long held) {
        server.port().logEviction(channel, held);
        abort();
    }

    /// Closes the socket without waiting for calls, or for the client to read.
    void abort() {
        var first = channel.pipeline().firstContext();
        var _ = first == null ? channel.close() : first.close();
        closed();
    }

    void fail(Throwable cause) {
        server.port().logFailure(channel, cause);
        abort();
    }

    void closed() {
        List.copyOf(calls).forEach(Rpc::cancel);
        writes.close();
        quota.close();
        server.port().remove(this);
    }

    /// Whether the client has made no call since it connected, so long ago.
    boolean isSilentFor(Duration time) {
        return !hasCalled && System.nanoTime() - openedNanos > time.toNanos();
    }

    boolean nodeKnowsLeader() {
        return server.host().store().node().leader() != null;
    }

    void failStreamsThatRequireLeader(RpcError.Known why) {
        for (var call : List.copyOf(calls))
            if (call.isStreamThatRequiresLeader()) call.fail(why.error());
    }

    /// Ends the streams, refuses new calls, and closes the connection when the others are answered.
    void drain() {
        if (isDraining) return;
        isDraining = true;
        for (var call : List.copyOf(calls)) {
            if (call.method.shape() != RpcMethod.Shape.ONE_TO_ONE)
                call.fail(RpcError.Known.STOPPED.error());
        }
        channel.flush();
        // The handler of HTTP/2 sends GOAWAY first, and waits for its streams.
        if (calls.isEmpty() || channel.pipeline().get(GrpcConnection.class) != null) {
            var _ = channel.close();
        }
    }

    /// The other calls include those that wait for a lock.
    @Override
    public boolean owesReplies() {
        return isDraining && (unsentBytes > 0 || calls.stream()
                .anyMatch(call -> call.method.operation() != RequestStatistics.Operation.OTHER));
    }

    boolean isDraining() {
        return isDraining;
    }
}
