package org.bellwether.node.bootstrap;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.bellwether.api.Address;
import org.jspecify.annotations.Nullable;

/// One attempt of the first listed node to create the cluster. The caller performs each step, and
/// passes its result back.
///
/// The node asks *all* listed nodes twice. A majority is not enough, because the last copy of the
/// data may be on any one. One round is not enough either: data can move to a node that has answered,
/// from one that loses its disk before it answers. Two rounds with the same IDs prove that all disks
/// were empty at one time (the double collect of Afek et al., "Atomic Snapshots of Shared Memory").
///
/// The second round also reserves each node, durably. The new cluster acknowledges writes before the
/// others have joined. If its only disk is lost then, their reservations prevent a second cluster.
///
/// A node that [brings its data][BootstrapParticipant#withData] makes the same attempt before it serves, and
/// stops those of all others. So with two such nodes, none serves.
public final class BootstrapAttempt {
    private static final String CHOOSE = "Choose the data to keep, and move the data"
            + " directories and Redis's files of the other nodes aside";

    private final BootstrapParticipant self;
    private final BootstrapReply.Waiting own;
    private final List<Address> nodes;
    /// From the first round, in the order of the nodes.
    private final List<UUID> ids = new ArrayList<>();
    /// The first node that another one has reserved; null if the first round has met none.
    private @Nullable Address reserved;
    private int next;
    private boolean isReserving;

    /// What the caller does next.
    public sealed interface Action {}

    /// Get the node's [BootstrapParticipant#reply], and call [#onReply].
    public record AskNode(Address node) implements Action {}

    /// Look for backups of an earlier cluster, and call [#onBackups].
    public record CheckBackups() implements Action {}

    /// Get the result of the node's [BootstrapParticipant#reserve], and call [#onReply].
    public record ReserveNode(Address node, UUID founder) implements Action {}

    /// Create or restore the cluster. Call [BootstrapParticipant#abandonCreating] if that fails.
    public record CreateCluster() implements Action {}

    /// Try to join, and begin another attempt later.
    public record RetryLater(String reason) implements Action {}

    /// @param nodes the addresses of all listed nodes, beginning with this one
    public BootstrapAttempt(BootstrapParticipant self, List<Address> nodes) {
        this.self = self;
        this.own = self.reply();
        this.nodes = List.copyOf(nodes);
    }

    public Action begin() {
        return new AskNode(nodes.getFirst());
    }

    public Action onReply(BootstrapReply reply) {
        return switch (reply) {
            case BootstrapReply.NoReply(var detail) when next == 0 ->
                giveUp("this node does not answer at its advertised address yet: " + detail);
            case BootstrapReply.NoReply(var detail) ->
                giveUp("all listed nodes must run, because one may have data: " + detail);
            case BootstrapReply.InCluster(var detail) when own.hasData() ->
                giveUp(detail
                        + "; this node has other data, which is older, unless `bell recover` or"
                        + " `bell scale` has just left this node alone. " + CHOOSE);
            case BootstrapReply.InCluster(var detail) -> giveUp(detail
                    + "; if that cluster has lost its quorum, run `bell recover` there");
            case BootstrapReply.Waiting waiting -> onWaiting(waiting);
        };
    }

    private Action onWaiting(BootstrapReply.Waiting node) {
        var obstacle = obstacleIn(node);
        if (obstacle != null) return giveUp(nodes.get(next) + " " + obstacle);
        if (reserved == null && isReservedByAnother(node)) reserved = nodes.get(next);
        next++;
        if (isReserving) return reserveNext();
        ids.add(node.id());
        if (next < nodes.size()) return new AskNode(nodes.get(next));
        if (reserved == null) return new CheckBackups();
        // A node with data reserves the others too, so only the whole round shows a loss.
        return giveUp("all nodes are empty, but " + reserved + " was reserved for an earlier"
                + " cluster, whose first node has lost its data. If that disk is gone for good,"
                + " run `bell init`, or stop all nodes and delete their file join.reserved");
    }

    private boolean isReservedByAnother(BootstrapReply.Waiting node) {
        return !own.hasData() && node.reservedBy() != null && !node.reservedBy().equals(own.id());
    }

    private @Nullable String obstacleIn(BootstrapReply.Waiting node) {
        if (next == 0 && !node.id().equals(own.id()))
            return "is this node's advertised address, but another node answers there";
        if (!node.list().equals(own.list()))
            return "has another list of nodes: " + String.join(",", node.list());
        if (node.hasData() && !node.id().equals(own.id())) {
            return own.hasData()
                    ? "has data, and so has this node. " + CHOOSE
                    : "has data, so this node waits to join it";
        }
        if (node.isBusy()) return "is creating or joining a cluster";
        if (node.isRemoved() && !self.hasSeenRemovalOf(node.id())) {
            return "was removed from a cluster, and still has its data" + (own.hasData()
                    ? ". This node's is older, unless you have just recovered it. " + CHOOSE
                    : "; only if no member has data any more, run `bell recover` there");
        }
        if (isReserving && isReservedByAnother(node))
            return "has just been reserved by another node";
        return isReserving && !node.id().equals(ids.get(next)) ? "has just been replaced" : null;
    }

    /// @param obstacle null if the backups allow a new cluster
    public Action onBackups(@Nullable String obstacle) {
        if (obstacle != null) return giveUp(obstacle);
        if (!self.beginCreating()) return giveUp("`bell init` is creating a cluster");
        isReserving = true;
        next = 0;
        return reserveNext();
    }

    private Action reserveNext() {
        // Several addresses can lead to this node.
        while (next < nodes.size() && ids.get(next).equals(own.id()))
            next++;
        return next < nodes.size()
                ? new ReserveNode(nodes.get(next), own.id())
                : new CreateCluster();
    }

    private Action giveUp(String reason) {
        if (isReserving) self.abandonCreating();
        return new RetryLater(reason);
    }
}
