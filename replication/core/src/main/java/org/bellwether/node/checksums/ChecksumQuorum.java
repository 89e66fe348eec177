package org.bellwether.node.checksums;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.NodeId;
import org.bellwether.raft.Position;
import org.bellwether.storage.TableChecksum;
import org.bellwether.transport.PeerMessage.MajorityChecksum;
import org.bellwether.transport.PeerMessage.MarkerChecksum;
import org.jspecify.annotations.Nullable;

/// Collects the checksums that nodes report for the latest markers, and finds the correct one: that
/// of a majority of the voters. The leader's checksum counts like any other.
public class ChecksumQuorum {
    /// Number of markers to remember, on the leader and on each node.
    public static final int MARKERS_MAX = 8;

    private final TreeMap<Long, Marker> markers = new TreeMap<>();

    /// @param checksums in the order of the reports
    private record Marker(Position at, Map<NodeId, TableChecksum> checksums) {}

    public void add(NodeId from, MarkerChecksum report) {
        long index = report.at().index();
        if (markers.size() == MARKERS_MAX && !markers.containsKey(index)) {
            if (index < markers.firstKey()) return;
            markers.pollFirstEntry();
        }
        markers.computeIfAbsent(index,
                _ -> new Marker(report.at(), new LinkedHashMap<>())).checksums
                .put(
                        from,
                        report.checksum());
    }

    /// Removes all reports, because a new leader has received none.
    public void clear() {
        markers.clear();
    }

    /// Returns the result for the newest decided marker, or null if there is none.
    ///
    /// @param voters whose checksums count
    /// @param since  index of the current membership; only markers after it count. A node that was
    ///               repaired since then may belong to the majority now, and its earlier checksum
    ///               was wrong
    @Nullable
    public MajorityChecksum majorityChecksum(List<NodeId> voters, long since) {
        for (var marker : markers.tailMap(since, false).descendingMap().values()) {
            var right = agreedBy(marker.checksums, voters);
            if (right != null) return new MajorityChecksum(marker.at, right);
            if (marker.checksums.keySet().containsAll(voters))
                return new MajorityChecksum(marker.at, null);
        }
        return null;
    }

    /// Returns the checksum that a majority of the voters reported, or null. Hook for a planted
    /// bug.
    public @Nullable TableChecksum agreedBy(Map<NodeId, TableChecksum> checksums,
            List<NodeId> voters) {
        var counts = new HashMap<TableChecksum, Integer>();
        for (var voter : voters) {
            var report = checksums.get(voter);
            if (report != null && counts.merge(report, 1, Integer::sum) > voters.size() / 2)
                return report;
        }
        return null;
    }

    public boolean hasReported(NodeId node, Position at) {
        return checksumOf(node, at) != null;
    }

    public boolean agrees(NodeId node, MajorityChecksum majority) {
        return majority.checksum() != null
                && majority.checksum().equals(checksumOf(node, majority.at()));
    }

    /// Whether this leader may announce the result: only if no majority agrees, or if its own
    /// tables are correct. Nodes that differ fetch their state from the leader, and a leader
    /// without a checksum of its own may have wrong tables too.
    public boolean mayAnnounce(NodeId leader, MajorityChecksum majority) {
        return majority.checksum() == null || agrees(leader, majority);
    }

    private @Nullable TableChecksum checksumOf(NodeId node, Position at) {
        var marker = markers.get(at.index());
        return marker == null ? null : marker.checksums.get(node);
    }

    /// Returns the nodes that reported another checksum.
    public List<NodeId> differingNodes(MajorityChecksum majority) {
        var differing = new ArrayList<NodeId>();
        var marker = markers.get(majority.at().index());
        if (marker == null || majority.checksum() == null) return differing;
        marker.checksums.forEach((node, report) -> {
            if (!report.equals(majority.checksum())) differing.add(node);
        });
        differing.sort(null);
        return differing;
    }
}
