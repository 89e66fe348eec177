package org.bellwether.machine.keyspace;

import org.bellwether.machine.tree.Block;
import org.jspecify.annotations.Nullable;

/// The blocks that one command has used, by their IDs. A command asks for a block at each level of a
/// tree, several times, so this table boxes no ID and has one object for all that is known of a block.
final class BlockTable {
    private static final int BUCKETS_MIN = 16;
    /// The golden ratio. Its multiples spread IDs at any regular distance.
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    private @Nullable Use[] buckets = new Use[BUCKETS_MIN];
    private int size;

    static final class Use {
        final long id;
        /// Null if it was removed, or is not read yet.
        @Nullable
        Block block;
        boolean isChanged;
        private @Nullable Use next;

        private Use(long id) {
            this.id = id;
        }
    }

    @Nullable
    Use find(long id) {
        var use = buckets[bucketOf(id)];
        while (use != null && use.id != id)
            use = use.next;
        return use;
    }

    /// Returns the use of a block, which it adds if there is none.
    Use of(long id) {
        var found = find(id);
        if (found != null) return found;
        if (size == buckets.length) rebuild(2 * size, true);
        var use = new Use(id);
        link(use);
        return use;
    }

    void forgetUnchanged() {
        rebuild(buckets.length, false);
    }

    private void rebuild(int bucketCount, boolean keepsUnchanged) {
        var old = buckets;
        buckets = new Use[bucketCount];
        size = 0;
        for (var first : old) {
            for (var use = first; use != null;) {
                var next = use.next;
                if (keepsUnchanged || use.isChanged) link(use);
                use = next;
            }
        }
    }

    private void link(Use use) {
        int bucket = bucketOf(use.id);
        use.next = buckets[bucket];
        buckets[bucket] = use;
        size++;
    }

    private int bucketOf(long id) {
        return (int) (id * MULTIPLIER >>> Integer.SIZE) & buckets.length - 1;
    }
}
