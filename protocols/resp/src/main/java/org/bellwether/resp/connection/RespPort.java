package org.bellwether.resp.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandler;
import java.time.Duration;
import java.util.function.Predicate;
import org.bellwether.api.Setting;
import org.bellwether.frontend.connections.ClientPort;
import org.bellwether.frontend.connections.RateLimitedLogger;
import org.bellwether.frontend.connections.WriteQueue;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.resp.protocol.RequestLimits;
import org.bellwether.resp.session.PortLogins;
import org.bellwether.resp.session.RespNode;
import org.bellwether.resp.session.RespPortState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connections of one Redis port, and the parts that they share. Used on the node's loop.
public final class RespPort {

    private static final Logger log = LoggerFactory.getLogger(RespPort.class);

    final AbandonedWrites abandoned;
    final PortTurns turns;
    final PortParsing parsing;
    final Admission admission = new Admission();
    final WriteQueue writes;
    final AnsweredRequests answered;
    final GetBatches getBatches;
    final RateLimitedLogger flowLog = FlowControl.newLog();
    private final ClientPort<RespConnection> clientPort;
    private final RespPortState state;
    private final ClientDismissal dismissal;
    private final RateLimitedLogger crossProtocolLog = new RateLimitedLogger(log);
    private final RateLimitedLogger gapLog = new RateLimitedLogger(log);

    public RespPort(RespNode node, AbandonedWrites abandoned, RespPortState.Setup setup) {
        this.abandoned = abandoned;
        this.clientPort = new ClientPort<>("Redis clients", setup.bounds().connectionsMax(),
                setup.bounds().heldBytesMax(), node.loop().ticker());
        this.state = new RespPortState(node, setup, clientPort,
                () -> clientPort.connections().stream().map(RespConnection::session).toList());
        this.turns = new PortTurns(node.loop(), clientPort.memory());
        this.parsing = new PortParsing(state);
        this.writes = new WriteQueue(node.store(), node.loop(), clientPort.memory());
        this.answered = new AnsweredRequests(node, clientPort);
        this.getBatches = new GetBatches(state, answered);
        this.dismissal = new ClientDismissal(clientPort, node);
        node.onRedeliveryScope(
                () -> clientPort.connections().forEach(RespConnection::onRedeliveryScope));
    }

    public RespPortState state() {
        return state;
    }

    public ClientDismissal dismissal() {
        return dismissal;
    }

    /// Returns the limits of a client that has logged in. It can be called on any thread.
    public RequestLimits requestLimits() {
        return parsing.requestLimits(true);
    }

    /// Sets the users that can log in; see [PortLogins].
    public void secure(ClusterSecurity security, Predicate<Channel> hasDeclinedTls) {
        state.setLogins(new PortLogins(state.config(), security, hasDeclinedTls));
        security.onChange(_ -> clientPort.connections().forEach(RespConnection::onSecurityChanged));
    }

    /// Returns the last handler for a new socket.
    public ChannelInboundHandler newConnection() {
        return new SocketEvents(this);
    }

    /// Called every second.
    public void onSecond() {
        var idleTimeout = Duration.ofSeconds(state.node().settings().number(Setting.TIMEOUT));
        long now = state.nowNanos();
        for (var connection : clientPort.connections())
            connection.onSecond(now, idleTimeout);
        clientPort.logRefusals();
        var _ = state.memory().delaysLargeReplies();
    }

    /// Sends the replies that are ready, and closes all connections.
    public void flushAndClose() {
        clientPort.connections().forEach(RespConnection::flushAndClose);
    }

    /// Recounts the memory and the permits of all connections, between two tasks of the loop.
    ///
    /// @throws IllegalStateException if a running total is wrong
    public void checkInvariants() {
        var connections = clientPort.connections();
        connections.forEach(RespConnection::checkInvariants);
        if (admission.busyConnections() != connections.stream()
                .filter(each -> each.parts().share().heldNanos() > 0).count())
            throw new IllegalStateException("a closed connection still has permits");
    }

    // For connections.

    /// @return false if too many connections are open
    boolean onOpened(RespConnection connection) {
        boolean added = clientPort.add(connection);
        if (added) {
            state.counters().connections++;
        } else {
            state.counters().refused++;
        }
        return added;
    }

    void onClosed(RespConnection connection) {
        clientPort.remove(connection);
        state.trackedKeys().onClosed(connection);
    }

    void onEvicted(Channel channel, long heldBytes) {
        state.counters().evicted++;
        clientPort.logEviction(channel, heldBytes);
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
}
