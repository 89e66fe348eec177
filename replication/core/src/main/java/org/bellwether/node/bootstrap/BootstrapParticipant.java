package org.bellwether.node.bootstrap;

import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// The state of a listed node that waits to create or join a cluster. Meanwhile it answers each
/// [BootstrapAttempt], whose safety rests on two promises:
///
/// * A node is [reserved][#reserve] for at most one *founder*, the node that creates the cluster.
///   A node with data is reserved for itself.
/// * A node is *busy* with at most one creation or join, and takes no reservation then.
///
/// Thread-safe.
public final class BootstrapParticipant {
    private final UUID id;
    private final List<String> list;
    private final Consumer<UUID> saveReservation;
    /// The nodes that its own cluster has removed; null if it brings no cluster.
    private final @Nullable List<NodeId> formerPeers;
    private @Nullable UUID reservedBy;
    /// Counts the calls of [#reserve], refused ones too.
    private long reservations;
    private boolean isBusy;

    private BootstrapParticipant(UUID id, List<String> list, Consumer<UUID> saveReservation,
            @Nullable List<NodeId> formerPeers) {
        this.id = id;
        this.list = List.copyOf(list);
        this.saveReservation = saveReservation;
        this.formerPeers = formerPeers;
        this.reservedBy = id;
    }

    /// Returns the state of a node without data.
    ///
    /// @param id              stored on the node's disk
    /// @param reservedBy      the saved reservation; null if there is none
    /// @param saveReservation returns when the reservation is durable, or throws
    public static BootstrapParticipant empty(UUID id, List<String> list, @Nullable UUID reservedBy,
            Consumer<UUID> saveReservation) {
        var node = new BootstrapParticipant(id, list, saveReservation, null);
        node.reservedBy = reservedBy;
        return node;
    }

    /// Returns the state of a one-node cluster that waits beside the empty nodes. It joins none,
    /// and makes the attempts in place of the first listed node.
    ///
    /// @param formerPeers the nodes whose removal its log has
    public static BootstrapParticipant withData(UUID id, List<String> list,
            List<NodeId> formerPeers) {
        return new BootstrapParticipant(id, list, _ -> {}, formerPeers);
    }

    /// Returns the state of a removed node, which keeps its data until its cluster serves.
    public static BootstrapParticipant removed(NodeId id, List<String> list) {
        return new BootstrapParticipant(id.uuid(), list, _ -> {}, null);
    }

    /// Whether this node's data is newer than that of the removed node.
    boolean hasSeenRemovalOf(UUID node) {
        return formerPeers != null && formerPeers.contains(new NodeId(node));
    }

    public synchronized BootstrapReply.Waiting reply() {
        boolean hasData = formerPeers != null;
        return new BootstrapReply.Waiting(id, list, isBusy, reservedBy, hasData);
    }

    /// Agrees that the node with this ID creates the cluster. A disk agrees to only one ID.
    public synchronized BootstrapReply.Waiting reserve(UUID founder) {
        if (!isBusy && reservedBy == null) {
            saveReservation.accept(founder);
            reservedBy = founder;
        }
        reservations++;
        return reply();
    }

    /// Returns the argument for [#beginJoining]. Called before each request to join.
    public synchronized long joinTicket() {
        return reservations;
    }

    /// Called when a cluster has accepted this node. An answer from before a reservation may come
    /// from a cluster that has lost all its disks since.
    ///
    /// @return false if the node must ask again
    public synchronized boolean beginJoining(long ticket) {
        return ticket == reservations && becomeBusy();
    }

    /// Called before the last question to the other nodes. So of two nodes that create a cluster at
    /// the same time, at least one sees that the other is busy.
    ///
    /// @return false if the node is creating or joining a cluster already
    public synchronized boolean beginCreating() {
        return becomeBusy();
    }

    /// Called after a successful [#beginCreating] that has led to no cluster.
    public synchronized void abandonCreating() {
        isBusy = false;
    }

    private boolean becomeBusy() {
        if (isBusy) return false;
        isBusy = true;
        return true;
    }
}
