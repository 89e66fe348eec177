package org.bellwether.node.eviction;

import java.util.Arrays;
import org.bellwether.api.Bytes;

/// Remembers when keys were last used, and how often, in a table of bounded size. It knows keys only
/// by their hashes, and forgets those that were used least. Time is the store's revision: keys make
/// room only for writes. Those of a transaction or a script share a revision, so a revision counts
/// as the recent average number of writes.
final class RecentUses {
    /// One cache line. With fewer, popular keys fill some sets, and then displace each other.
    private static final int WAYS = 8;
    /// Further uses do not protect a slot any better.
    private static final int WORTH_USES_MAX = 4;
    private static final int SLOTS_MIN = 1 << 12;
    // A slot has 16 bits of the hash, a count of 8 bits, and a revision.
    private static final int TIME_BITS = 40;
    private static final int TAG_SHIFT = 48;
    private static final long TIME_MASK = (1L << TIME_BITS) - 1;
    private static final int COUNT_MAX = 0xFF;
    /// A count is halved when its key is unused for this many writes for each stored key.
    private static final int HALF_LIFE_PER_KEY = 4;

    private final long slotsMax;
    private long[] slots = new long[SLOTS_MIN];
    private long halfLife = SLOTS_MIN;
    /// Both cover about the time in which the highest count fades.
    private double recentWrites = 1;
    private double recentRevisions = 1;

    RecentUses(long bytesMax) {
        this.slotsMax = Math.min(1 << 26, bytesMax / Long.BYTES);
    }

    long bytes() {
        return (long) Long.BYTES * slots.length;
    }

    static int hash(int database, Bytes key) {
        return key.hashCode() + database * 0x9E3779B9;
    }

    /// Makes room for this many keys. Each slot is copied to both places that its key may have.
    void fit(long keys) {
        halfLife = Math.max(SLOTS_MIN, HALF_LIFE_PER_KEY * keys);
        if (slots.length >= 4 * keys || 2L * slots.length > slotsMax) return;
        int length = slots.length;
        slots = Arrays.copyOf(slots, 2 * length);
        System.arraycopy(slots, 0, slots, length, length);
    }

    void addWrites(int writes, long revisions) {
        recentWrites += writes;
        // An import skips revisions.
        recentRevisions += Math.min(writes, revisions);
        if (recentWrites < (double) Byte.SIZE * halfLife) return;
        recentWrites /= 2;
        recentRevisions /= 2;
    }

    void add(int hash, long revision) {
        long mixed = mix(hash);
        int at = find(mixed);
        long count = at < 0 ? 0 : countIn(slots[at], revision);
        slots[at < 0 ? leastUsed(mixed, revision) : at] = mixed >>> TAG_SHIFT << TAG_SHIFT
                | Math.min(COUNT_MAX, count + 1) << TIME_BITS | revision & TIME_MASK;
    }

    /// Returns the revision at the last use; 0 if none is known.
    long lastUse(int hash, long revision) {
        int at = find(mix(hash));
        return at < 0 ? 0 : revision - age(slots[at], revision);
    }

    long count(int hash, long revision) {
        int at = find(mix(hash));
        return at < 0 ? 0 : countIn(slots[at], revision);
    }

    private int find(long mixed) {
        int first = firstSlot(mixed);
        for (int at = first; at < first + WAYS; at++)
            if (slots[at] != 0 && (slots[at] ^ mixed) >>> TAG_SHIFT == 0) return at;
        return -1;
    }

    private int leastUsed(long mixed, long revision) {
        int first = firstSlot(mixed);
        int least = first;
        for (int at = first + 1; at < first + WAYS; at++)
            if (worth(slots[at], revision) < worth(slots[least], revision)) least = at;
        return least;
    }

    private long worth(long slot, long revision) {
        return slot == 0
                ? Long.MIN_VALUE
                : Math.min(countIn(slot, revision), WORTH_USES_MAX) * (halfLife / 16)
                        - writesSince(slot, revision);
    }

    private int firstSlot(long mixed) {
        return (int) (mixed >>> 16) * WAYS & slots.length - 1;
    }

    private long countIn(long slot, long revision) {
        return (slot >>> TIME_BITS & COUNT_MAX) >> Math.min(Byte.SIZE,
                writesSince(slot, revision) / halfLife);
    }

    private long writesSince(long slot, long revision) {
        return (long) (recentWrites / recentRevisions * (double) age(slot, revision));
    }

    private static long age(long slot, long revision) {
        return revision - slot & TIME_MASK;
    }

    static long mix(long bits) {
        long mixed = bits * 0x9E3779B97F4A7C15L;
        return (mixed ^ mixed >>> 32) * 0xBF58476D1CE4E5B9L;
    }
}
