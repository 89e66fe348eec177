package org.bellwether.node.bootstrap;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What a listed node answers when it is asked whether it is empty.
public sealed interface BootstrapReply {
    /// @param id         changes whenever the node loses its disk
    /// @param list       the node's `--join`
    /// @param isBusy     whether it is creating or joining a cluster
    /// @param reservedBy the ID of the node that has reserved it; null if none has
    /// @param hasData    whether it is a one-node cluster that waits to grow into the listed one
    record Waiting(UUID id, List<String> list, boolean isBusy, @Nullable UUID reservedBy,
            boolean hasData) implements BootstrapReply {
        /// Such a node is reserved by itself. It never serves its data, but may have the last copy.
        public boolean isRemoved() {
            return !hasData && id.equals(reservedBy);
        }
    }

    /// The node has data of a cluster.
    record InCluster(String detail) implements BootstrapReply {}

    /// The node may have data of a cluster.
    record NoReply(String detail) implements BootstrapReply {}
}
