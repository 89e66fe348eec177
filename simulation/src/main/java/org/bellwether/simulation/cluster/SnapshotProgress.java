package org.bellwether.simulation.cluster;

import java.util.HashMap;
import java.util.Map;
import org.bellwether.transport.PeerMessage;

/// Notes when a snapshot last came closer to its end. A large snapshot in small slices over a slow
/// network can take minutes, which is no fault of the nodes. A repeated slice is no progress, and
/// neither is a transfer that begins again and again.
final class SnapshotProgress {
    /// For each node. The first can have a corrupted slice, and the second can lose its sender to
    /// a change of the membership.
    private static final int TRANSFERS_MAX = 3;
    /// Far more than any simulated tables need.
    private static final int SLICES_MAX = 20_000;

    /// The highest slice, by receiver and transfer.
    private final Map<Integer, Map<Long, Integer>> highestSlices = new HashMap<>();
    private long lastNanos;

    void delivered(int receiver, PeerMessage message, long nowNanos) {
        if (!(message instanceof PeerMessage.SnapshotSlice slice)) return;
        var transfers = highestSlices.computeIfAbsent(receiver, _ -> new HashMap<>());
        if (transfers.size() < TRANSFERS_MAX) transfers.putIfAbsent(slice.transfer(), 0);
        var highest = transfers.get(slice.transfer());
        if (highest == null || slice.part() <= highest || slice.part() > SLICES_MAX) return;
        transfers.put(slice.transfer(), slice.part());
        lastNanos = nowNanos;
    }

    /// Returns the time of the last progress; 0 if there was none.
    long lastNanos() {
        return lastNanos;
    }
}
