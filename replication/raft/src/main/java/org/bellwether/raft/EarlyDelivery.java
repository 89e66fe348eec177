package org.bellwether.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/// Decides which committed entries a node may apply before its own disk has synced them (ADR 34).
/// A majority has these entries, so the node gets them again if it crashes.
final class EarlyDelivery {
    private final int bytesMax;
    /// The entries that are delivered and not synced, in order.
    private final Deque<Entry> entries = new ArrayDeque<>();
    private long bytes;
    private long syncedIndex;
    private long snapshotIndex;

    EarlyDelivery(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    void syncedThrough(long index) {
        syncedIndex = index;
        while (!entries.isEmpty() && entries.getFirst().index() <= index)
            bytes -= entries.removeFirst().bytes();
    }

    /// Makes entries wait for their sync until the log on disk continues this snapshot.
    void snapshotInstalled(long index) {
        snapshotIndex = index;
    }

    /// Returns whether the next committed entry may be delivered, and if so counts it as delivered.
    /// A membership waits for its sync, because a node must restart with the peers and the
    /// security settings on which it has acted.
    boolean admit(Entry entry) {
        if (entry.index() <= syncedIndex) return true;
        if (entry.kind() == Entry.Kind.MEMBERSHIP || syncedIndex <= snapshotIndex
                || bytes + entry.bytes() > bytesMax)
            return false;
        entries.addLast(entry);
        bytes += entry.bytes();
        return true;
    }
}
