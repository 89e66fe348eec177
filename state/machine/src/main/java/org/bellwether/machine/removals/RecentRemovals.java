package org.bellwether.machine.removals;

import org.bellwether.api.Revision;
import org.bellwether.machine.rows.Location;
import org.bellwether.storage.KeyHash;

/// The [RemovedKeys] of the applied entries, in a hash table of a fixed size. Replicas keep it too,
/// so that a watch outlives a change of the leader.
///
/// A full bucket forgets the key that was created first. So new keys that stay, and old keys that
/// go, do not disturb a watch. A bucket suspects all its keys only once each of its slots holds a
/// key that came and went during the watch, which takes about 50,000 such keys in the table.
public final class RecentRemovals implements HiddenChanges {
    private static final int BUCKETS = 8_000;
    private static final int BUCKET_SLOTS = 16;
    private static final long SEED = 0x2545f4914f6cdd1dL;

    /// Holds what concerns whole databases.
    private final RemovedKeys databases = new RemovedKeys();
    private final long unknownThrough;
    /// Both arrays are empty until the first removal. Together, they take 1.5 MB.
    private int[] fingerprints = {};
    private long[] created = {};

    /// @param start the revision of the tables, whose past is unknown
    public RecentRemovals(Revision start) {
        unknownThrough = start.number();
    }

    public void addAll(RemovedKeys entry) {
        entry.named.forEach(this::add);
        entry.unnamed
                .forEach((database, last) -> databases.unnamed.merge(database, last, Math::max));
        databases.swaps.putAll(entry.swaps);
    }

    private void add(Location key, long createdAt) {
        if (created.length == 0) {
            fingerprints = new int[BUCKETS * BUCKET_SLOTS];
            created = new long[BUCKETS * BUCKET_SLOTS];
        }
        long hash = hashOf(key);
        int slot = slotOf(hash);
        if (created[slot] >= createdAt) return;
        fingerprints[slot] = (int) hash;
        created[slot] = createdAt;
    }

    @Override
    public long lastHiddenChange(Location key, boolean isAbsent) {
        long last = Math.max(unknownThrough, databases.lastHiddenChange(key, isAbsent));
        return isAbsent && created.length > 0 ? Math.max(last, created[slotOf(hashOf(key))]) : last;
    }

    /// Returns the key's own slot, or else the oldest of its bucket. No forgotten key is newer.
    private int slotOf(long hash) {
        int first = (int) Math.unsignedMultiplyHigh(hash, BUCKETS) * BUCKET_SLOTS;
        int oldest = first;
        for (int slot = first; slot < first + BUCKET_SLOTS; slot++) {
            if (fingerprints[slot] == (int) hash) return slot;
            if (created[slot] < created[oldest]) oldest = slot;
        }
        return oldest;
    }

    private static long hashOf(Location key) {
        return KeyHash.of(SEED * (key.database() + 1), key.key().array(), 0, key.key().length());
    }
}
