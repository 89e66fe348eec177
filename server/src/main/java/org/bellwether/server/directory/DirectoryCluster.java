package org.bellwether.server.directory;

import java.util.List;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// The cluster that a data directory holds.
///
/// @param isAlone  whether the node has created this cluster by `--new`, and is its only member
/// @param isSecure whether the cluster has a certificate authority
/// @param change   null if the node keeps its address
/// @param self     this node, at the addresses of its options
/// @param peers    the other members
/// @param removed  the former members
public record DirectoryCluster(ClusterId id, boolean isAlone, boolean isSecure,
        @Nullable AddressChange change, Member self, List<Member> peers, List<NodeId> removed) {}
