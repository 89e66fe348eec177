package org.bellwether.api;

import org.jspecify.annotations.Nullable;

/// This node was removed from the cluster, or its whole cluster was replaced. It must stop.
public final class RemovedException extends Exception {
    private final transient @Nullable ClusterId successor;

    /// Creates the exception for this node.
    public RemovedException(NodeId node) {
        super("node " + node + " was removed from the cluster. To reuse this machine, move its data"
                + " directory aside, and join again");
        this.successor = null;
    }

    /// Creates the exception for a node whose cluster was given up.
    ///
    /// @param successor the cluster that `bell recover` has made from it
    public RemovedException(NodeId node, ClusterId successor) {
        super("node " + node + " belongs to a cluster that `bell recover` has replaced by cluster "
                + successor + ". If that was intended, move the data directory aside, and join it");
        this.successor = successor;
    }

    /// Returns the cluster that has replaced this node's cluster; null if only the node was removed.
    public @Nullable ClusterId successor() {
        return successor;
    }
}
