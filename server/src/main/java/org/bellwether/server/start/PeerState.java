package org.bellwether.server.start;

import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.raft.Lineage;
import org.jspecify.annotations.Nullable;

/// The state of another node and its cluster, as that node reports it.
///
/// @param problem   why it does not serve; null if it does
/// @param cluster   null if it does not say, as with [Proof#TOKEN]
/// @param members   if it serves, they are at least as new as the question
/// @param isForeign whether its certificate, or the lack of one, shows that it is of another cluster
public record PeerState(Address node, Proof proof, @Nullable String problem,
        @Nullable ClusterId cluster, List<Member> members, boolean isForeign) {

    public boolean serves() {
        return problem == null;
    }

    /// Whether it serves this cluster, or one that a recovery has made from it.
    public boolean servesDataOf(ClusterId own) {
        return serves() && cluster != null
                && (cluster.equals(own) || Lineage.succeeds(cluster, own));
    }

    public boolean isOfOtherClusterThan(ClusterId own) {
        return isForeign || cluster != null && !cluster.equals(own);
    }

    /// Returns why it is of no use to a node that looks for its own cluster.
    public String objection() {
        return problem == null ? node + " belongs to another cluster, " + cluster : problem;
    }
}
