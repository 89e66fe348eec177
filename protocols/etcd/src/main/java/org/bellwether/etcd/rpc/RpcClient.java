package org.bellwether.etcd.rpc;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.bellwether.api.Ack;
import org.bellwether.api.Command;
import org.bellwether.frontend.connections.CancellableCall;
import org.bellwether.frontend.connections.ClientConnection;
import org.bellwether.frontend.connections.ClientWrites;
import org.bellwether.frontend.connections.RequestStatistics;
import org.bellwether.frontend.security.UserStore;
import org.jspecify.annotations.Nullable;

/// One connection and its open calls, whatever its protocol.
final class RpcClient implements ClientConnection {
    private final RpcServer server;
    private final Channel channel;
    private final InetAddress address;
    private final RpcLogin login;
    private final RpcMemory memory;
    private final ClientWrites writes;
    private final Set<Rpc> calls = new LinkedHashSet<>();
    private final long openedNanos = System.nanoTime();
    private boolean hasCalled;
    private boolean isFlushDue;
    private boolean isDraining;

    RpcClient(RpcServer server, Channel channel, InetAddress address) {
        this.server = server;
        this.channel = channel;
        this.address = address;
        this.login = new RpcLogin(server, channel, address);
        this.memory = new RpcMemory(server.port().memory());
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
        var store = login.storeFor(given, needsLogin);
        server.port().users().addRequests(store.login().user(), 1);
        return store;
    }

    /// A client that only watches or renews a lease needs its token again after a failover.
    void renewTokenOfOpenCalls() {
        if (!calls.isEmpty()) login.renewToken();
    }

    @Override
    public boolean hasLoggedIn() {
        return login.hasLoggedIn();
    }

    @Override
    public String user() {
        return login.user();
    }

    /// The command counts as memory until its outcome, also if its call ends before.
    void write(Command command, Duration timeout, CancellableCall call) {
        long size = command.bytes();
        memory.add(size);
        writes.write(command, Ack.QUORUM, timeout, new CancellableCall(call.hasEnded(), outcome -> {
            memory.add(-size);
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

    RpcMemory memory() {
        return memory;
    }

    /// Closes the connection if its unread responses keep other clients waiting.
    void evictIfStalled(long nowNanos) {
        if (memory.blocksOthers(nowNanos)) evict(memory.bytes());
    }

    @Override
    public long recount() {
        return memory.recount();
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
        memory.close();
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
        return isDraining && (memory.hasUnsent() || calls.stream()
                .anyMatch(call -> call.method.operation() != RequestStatistics.Operation.OTHER));
    }

    boolean isDraining() {
        return isDraining;
    }
}
