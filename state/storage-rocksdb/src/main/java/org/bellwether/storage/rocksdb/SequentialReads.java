package org.bellwether.storage.rocksdb;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// Detects cache misses that advance through numbered keys, and loads the following rows on another
/// thread. A queue numbers its blocks as it grows, so workers that drain a backlog read them in order.
///
/// The first miss in a [RowWindow] adds its rows to the cache, and starts to load the next one.
/// So a cache hit costs nothing here.
///
/// *Threads.* The event loop.
final class SequentialReads {
    /// More than keys that end in decimal or hexadecimal digits have in a row.
    static final int MISSES_MIN = 24;
    /// Other collections take numbers too, and so do blocks that are split.
    private static final int GAP_MAX = 64;
    /// If most gaps are larger, a scan of all rows costs more than the lookups.
    private static final int DENSE_GAP_MAX = 8;
    private static final int KEY_BYTES_MAX = 256;
    private static final int CANDIDATES_MAX = 16;
    private static final int SEQUENCES_MAX = 4;
    private static final long FIRST_WINDOW_BYTES = 64 << 10;
    private static final long WINDOW_BYTES_MAX = 1 << 20;
    /// A window takes at most this fraction of the cache.
    private static final int CACHE_SHARE = 32;

    private final RowCache cache;
    private final Readers readers;
    /// Both have the latest first. They are separate, so that random misses displace no sequence.
    private final Deque<Sequence> candidates = new ArrayDeque<>();
    private final Deque<Sequence> sequences = new ArrayDeque<>();

    private static final class Sequence {
        Bytes last;
        /// Each miss after a large gap cancels another.
        int misses;
        @Nullable
        RowWindow window;

        Sequence(Bytes first) {
            this.last = first;
        }
    }

    SequentialReads(RowCache cache, Readers readers) {
        this.cache = cache;
        this.readers = readers;
    }

    /// Called for a key that the cache lacks.
    ///
    /// @return whether rows were added to the cache
    boolean onMiss(Bytes key, Database database) {
        if (key.length() < RowWindow.NUMBER_BYTES || key.length() > KEY_BYTES_MAX) return false;
        var sequence = removeFollowedBy(key, sequences);
        if (sequence == null) sequence = removeFollowedBy(key, candidates);
        if (sequence == null) sequence = new Sequence(key);
        long gap = gap(key.array(), sequence.last.array());
        if (gap > 0)
            sequence.misses = Math.max(0, sequence.misses + (gap <= DENSE_GAP_MAX ? 1 : -1));
        sequence.last = key;
        boolean hasAdded = advance(sequence, database);
        if (sequence.window == null)
            addFirst(sequence, candidates, CANDIDATES_MAX);
        else
            addFirst(sequence, sequences, SEQUENCES_MAX);
        return hasAdded;
    }

    private boolean advance(Sequence sequence, Database database) {
        var window = sequence.window;
        if (window == null) {
            if (sequence.misses >= MISSES_MIN) load(sequence, FIRST_WINDOW_BYTES, database);
            return false;
        }
        if (!window.isLoaded()) return false;
        sequence.window = null;
        var end = window.lastKey();
        if (end == null) return false;
        boolean isTooLate = end.compareTo(sequence.last) < 0;
        boolean hasAdded = !isTooLate && window.addTo(cache);
        if (hasAdded) sequence.last = end;
        if (hasAdded || isTooLate) {
            load(sequence, Math.min(2 * window.bytesMax(), WINDOW_BYTES_MAX), database);
        } else if (window.bytesMax() > FIRST_WINDOW_BYTES) {
            // A smaller window is used sooner, so commits are less likely to outdate it.
            load(sequence, window.bytesMax() / 2, database);
        }
        return hasAdded;
    }

    private void load(Sequence sequence, long bytes, Database database) {
        sequence.misses = 0;
        var window = new RowWindow(database, sequence.last,
                Math.min(bytes, cache.bytesMax() / CACHE_SHARE));
        if (window.bytesMax() > 0 && window.loadOn(readers)) sequence.window = window;
    }

    private static @Nullable Sequence removeFollowedBy(Bytes key, Deque<Sequence> all) {
        for (var each = all.iterator(); each.hasNext();) {
            var sequence = each.next();
            if (!follows(key.array(), sequence.last.array())) continue;
            each.remove();
            return sequence;
        }
        return null;
    }

    private static boolean follows(byte[] key, byte[] last) {
        if (key.length != last.length) return false;
        int numberAt = key.length - RowWindow.NUMBER_BYTES;
        long gap = gap(key, last);
        return gap >= 0 && gap <= GAP_MAX && Arrays.equals(key, 0, numberAt, last, 0, numberAt);
    }

    private static long gap(byte[] key, byte[] last) {
        long gap = 0;
        for (int i = key.length - RowWindow.NUMBER_BYTES; i < key.length; i++)
            gap = (gap << Byte.SIZE) + Byte.toUnsignedInt(key[i]) - Byte.toUnsignedInt(last[i]);
        return gap;
    }

    private static void addFirst(Sequence sequence, Deque<Sequence> all, int sizeMax) {
        if (all.size() == sizeMax) all.removeLast();
        all.addFirst(sequence);
    }

    long heapBytes() {
        long bytes = 0;
        for (var sequence : sequences)
            if (sequence.window != null) bytes += sequence.window.bytesMax();
        return bytes;
    }

    /// Must be called when another database takes over.
    void forget() {
        sequences.clear();
    }
}
