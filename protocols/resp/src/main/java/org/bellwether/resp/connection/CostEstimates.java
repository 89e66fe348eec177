package org.bellwether.resp.connection;

/// The recent execution times of commands and scripts, by their hashes. One may displace another.
final class CostEstimates {
    static final long UNKNOWN = -1;

    private final int slots;
    /// Empty until the first time is known, because many connections need none.
    private int[] hashes = {};
    /// 0 in a free slot.
    private int[] averageNanos = {};

    /// @param slots a power of two
    CostEstimates(int slots) {
        this.slots = slots;
    }

    long nanosOf(int hash) {
        int slot = slotOf(hash);
        return hashes.length > 0 && hashes[slot] == hash && averageNanos[slot] > 0
                ? averageNanos[slot]
                : UNKNOWN;
    }

    void add(int hash, long nanos) {
        long before = nanosOf(hash);
        if (hashes.length == 0) {
            hashes = new int[slots];
            averageNanos = new int[slots];
        }
        long counted = Math.clamp(nanos, 1, Admission.WINDOW_NANOS);
        hashes[slotOf(hash)] = hash;
        averageNanos[slotOf(
                hash)] = (int) (before == UNKNOWN ? counted : (3 * before + counted) / 4);
    }

    private int slotOf(int hash) {
        return (hash ^ hash >>> 16) & (slots - 1);
    }
}
