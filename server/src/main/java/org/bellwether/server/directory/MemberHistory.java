package org.bellwether.server.directory;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.log.Recovered;
import org.bellwether.log.SegmentedLog;
import org.bellwether.raft.Membership;

/// Finds out how the memberships in a node's log have listed that node. It holds one membership in
/// memory at a time.
public final class MemberHistory {
    private MemberHistory() {}

    /// Returns the latest listing for each address at which other nodes have reached the node, the
    /// latest first. The result is empty if no membership in the log lists the node.
    ///
    /// @param countMax the search ends after this many addresses
    public static List<Member> read(SegmentedLog log, Recovered recovered, NodeId node,
            int countMax)
            throws IOException {
        var byAddress = new LinkedHashMap<Address, Member>();
        for (long index = recovered.last().index(); index > 0 && byAddress.size() < countMax;) {
            var entry = log.membershipAt(index);
            var listed = Membership.decode(entry.payload()).find(node);
            if (listed != null) byAddress.putIfAbsent(listed.peer(), listed);
            index = entry.index() - 1;
        }
        return List.copyOf(byAddress.values());
    }
}
