package org.bellwether.server.folder;

import java.util.List;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.server.config.StartException;
import org.jspecify.annotations.Nullable;

/// The cluster that a data folder holds.
///
/// @param isAlone  whether the node has created this cluster by `--new`, and is its only member
/// @param isSecure whether the cluster has a certificate authority
/// @param change   null if the node keeps its address
/// @param peers    the other members
/// @param removed  the former members
public record FolderCluster(ClusterId id, boolean isAlone, boolean isSecure,
        @Nullable AddressChange change, List<Member> peers, List<NodeId> removed) {
    /// Decides whether a node may start, before it opens any port.
    @FunctionalInterface
    public interface Check {
        /// Returns why the node must not start; null if it may. May block.
        @Nullable
        String refusalOf(FolderCluster cluster) throws StartException;

        /// Runs `next` only if this check lets the node start.
        default Check andThen(Check next) {
            return cluster -> {
                var refusal = refusalOf(cluster);
                return refusal == null ? next.refusalOf(cluster) : refusal;
            };
        }
    }
}
