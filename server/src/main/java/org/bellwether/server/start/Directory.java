package org.bellwether.server.start;

import org.bellwether.api.ClusterId;
import org.bellwether.api.NodeId;
import org.bellwether.server.config.PublicAddresses;
import org.bellwether.server.directory.CorruptDirectory;
import org.bellwether.server.directory.DirectoryCluster;
import org.jspecify.annotations.Nullable;

/// The state of a data directory.
public sealed interface Directory {
    /// No node.
    record Empty() implements Directory {}

    /// A node that can run.
    ///
    /// @param isNew   whether this start has created it
    /// @param listing matters only if the node has a new address
    record Intact(DirectoryCluster cluster, boolean isNew, Listing listing) implements Directory {}

    /// A node that knows of its removal.
    ///
    /// @param refusal says that, and what an operator can do
    record Removed(NodeId node, ClusterId cluster, String refusal) implements Directory {}

    /// A node that has lost entries or its ballot.
    ///
    /// @param node     its old ID; null if that is lost too
    /// @param self     the addresses that it would advertise
    /// @param hasAsked whether it has asked to join, so that a successor may be a member already
    record Corrupt(CorruptDirectory corruption, ClusterId cluster, @Nullable NodeId node,
            PublicAddresses self, boolean hasAsked) implements Directory {
        public Corrupt afterAsking() {
            return new Corrupt(corruption, cluster, node, self, true);
        }
    }

    /// The nodes that the contacts lead to, perhaps by another host name.
    enum Listing {
        /// A member, at its address in the log.
        A_MEMBER,
        /// No member, but this node's new address.
        ONLY_THIS_NODE,
        /// Neither. They may be a load balancer, or former members.
        NOBODY
    }
}
