package org.bellwether.node;

import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;

/// A transport that can lose or change messages while its links stay open.
public final class FaultyTransport implements Transport {
    private final Transport real;
    /// Drops all messages in both directions, like a firewall.
    public volatile boolean isolated;
    /// Returns the message to send in place of this one, or empty to drop it.
    public volatile Function<PeerMessage, Optional<PeerMessage>> sendFilter = Optional::of;
    /// Selects the received messages that are dropped.
    public volatile Predicate<PeerMessage> dropsReceived = _ -> false;

    FaultyTransport(Transport real) {
        this.real = real;
    }

    @Override
    public void start(Receiver receiver) {
        real.start(new Receiver() {
            @Override
            public void received(NodeId from, PeerMessage message) {
                if (!isolated && !dropsReceived.test(message)) receiver.received(from, message);
            }

            @Override
            public void connected(NodeId peer) {
                receiver.connected(peer);
            }

            @Override
            public void disconnected(NodeId peer) {
                receiver.disconnected(peer);
            }

            @Override
            public void removedFromCluster(NodeId by) {
                receiver.removedFromCluster(by);
            }

            @Override
            public void clusterReplaced(ClusterId successor) {
                receiver.clusterReplaced(successor);
            }

            @Override
            public void duplicateFound(String where) {
                receiver.duplicateFound(where);
            }

            @Override
            public void outgoingOpened(NodeId peer) {
                receiver.outgoingOpened(peer);
            }

            @Override
            public void outgoingClosed(NodeId peer) {
                receiver.outgoingClosed(peer);
            }
        });
    }

    @Override
    public void connect(Collection<Member> peers, Collection<NodeId> removed) {
        real.connect(peers, removed);
    }

    @Override
    public boolean isLinked(NodeId to) {
        return real.isLinked(to);
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
        if (!isolated) sendFilter.apply(message).ifPresent(filtered -> real.send(to, filtered));
    }

    @Override
    public long bytesWaiting(NodeId to) {
        return real.bytesWaiting(to);
    }

    @Override
    public void flush() {
        real.flush();
    }

    @Override
    public void reconnect(NodeId peer) {
        real.reconnect(peer);
    }

    @Override
    public void close() {
        real.close();
    }
}
