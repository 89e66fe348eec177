package org.bellwether.transport;

import java.util.Collection;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;

/// Sends messages between nodes. A node has one outgoing connection to every peer, and one incoming connection from
/// each. The transport keeps them open, and reconnects with back-off.
///
/// *Threads.* Called on the node's event loop; the receiver is called on it too.
/// *Order.* Messages on one connection arrive in the order of sending, each at most once, until it closes. There is
/// no order across connections.
/// *Failure.* [#send] never blocks and never throws. A message may be lost; the receiver is notified when a
/// connection closes.
public interface Transport extends AutoCloseable {
    void start(Receiver receiver);

    /// Sets the peers to connect to, and closes connections to all others. The node itself is ignored. Another node
    /// that was not removed may still connect to this one, and then gets a connection in return, because its
    /// membership may be newer.
    ///
    /// @param removed former members; if one of them connects, it is told that it was removed
    void connect(Collection<Member> peers, Collection<NodeId> removed);

    /// Whether there is an open connection to this node. Without one, messages are dropped silently.
    boolean isLinked(NodeId to);

    /// Queues a message, which is sent at the end of this event-loop turn ([#flush]). A [PeerMessage.Published] is
    /// dropped if more than [org.bellwether.api.Limits#peerMessagesBytesMax] are waiting.
    void send(NodeId to, PeerMessage message);

    /// Returns the size of the messages for this node that have not left yet. A connection is closed when that exceeds
    /// [org.bellwether.api.Limits#peerBufferBytesMax].
    long bytesWaiting(NodeId to);

    /// Sends all queued messages.
    void flush();

    /// Closes the connections to this peer and from it, and opens new ones. So both nodes learn that messages were lost.
    /// The receiver gets no further message of the old connection, and is notified after this call has returned.
    void reconnect(NodeId peer);

    @Override
    void close();

    /// Receives messages and changes of connections.
    interface Receiver {
        void received(NodeId from, PeerMessage message);

        /// A connection from this peer was opened. A new connection may replace an old one without a [#disconnected]
        /// in between.
        void connected(NodeId peer);

        /// The connection from this peer was closed, and not replaced.
        void disconnected(NodeId peer);

        /// This peer reports that this node was removed from the cluster.
        void removedFromCluster(NodeId by);

        /// A node of the cluster that has replaced this node's cluster has answered. This node must stop.
        void clusterReplaced(ClusterId successor);

        /// Another process runs as this node, and this one must stop.
        ///
        /// @param where address of the other process, and what is known about it
        void duplicateFound(String where);

        /// The connection to this peer is up, and has carried no message yet.
        default void outgoingOpened(NodeId peer) {}

        /// The connection to this peer was closed. Messages on it may or may not have arrived.
        void outgoingClosed(NodeId peer);
    }
}
