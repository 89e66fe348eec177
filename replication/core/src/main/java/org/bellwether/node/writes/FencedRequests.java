package org.bellwether.node.writes;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.bellwether.api.NodeId;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.RequestId;
import org.bellwether.transport.PeerMessage;

/// The requests that this leader has promised not to accept any more, because their nodes will send
/// them again. It holds one range of IDs for each process that has lost its link in this term.
final class FencedRequests {
    private final Map<NodeId, NavigableMap<Long, Long>> lastByFirstId = new HashMap<>();

    void add(NodeId from, PeerMessage.FenceRequest fence) {
        lastByFirstId.computeIfAbsent(from, _ -> new TreeMap<>()).merge(fence.firstId(),
                fence.lastId(), Math::max);
    }

    boolean contains(PendingWrite write) {
        return !lastByFirstId.isEmpty() && write.id.wantsReceipt() && switch (write.id) {
            case RequestId.Forwarded id -> contains(id.node(), id.forward());
            case RequestId.BlockedPop id -> contains(id.node(), id.session());
            case RequestId.Local _ -> false;
        };
    }

    private boolean contains(NodeId node, long id) {
        var ranges = lastByFirstId.get(node);
        var range = ranges == null ? null : ranges.floorEntry(id);
        return range != null && id <= range.getValue();
    }
}
