package org.bellwether.node.scans;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Result;
import org.bellwether.machine.keyspace.Items;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.machine.range.RangeIndex;
import org.bellwether.machine.range.RangePage;
import org.bellwether.machine.range.SortedKeys;
import org.bellwether.memory.MemoryAccount;
import org.bellwether.memory.MemoryUse;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.loop.Loop;
import org.jspecify.annotations.Nullable;

/// Fills the [RangeIndex] in the background, one range at a time. It takes only ranges that a client
/// has just had scanned to their end, so it at most doubles the cost of that request.
public final class RangeIndexer {
    private static final int SLICE_BYTES = 4 * 1024 * 1024;
    /// A row counts as at least so many bytes of a slice.
    private static final int ROW_BYTES = 512;
    /// Then writes stop paying for a range, unless it is read again.
    private static final Duration LIFETIME = Duration.ofMinutes(5);
    private static final int OVERSIZED_MAX = 64;

    private final RangeIndex index;
    private final Supplier<KeyView> views;
    private final BackgroundThread background;
    private final Loop loop;
    private final long bytesMax;
    /// The ranges that had too many keys or changes, with the time of that attempt.
    private final SequencedMap<KeyRange, Long> oversized = new LinkedHashMap<>();
    private @Nullable Filling filling;

    private static final class Filling {
        final KeyRange wanted;
        final RangeIndex.IndexedRange target;
        final KeyView view;
        SortedKeys keys = SortedKeys.EMPTY;
        Bytes from;

        Filling(KeyRange wanted, RangeIndex.IndexedRange target, KeyView view) {
            this.wanted = wanted;
            this.target = target;
            this.view = view;
            this.from = target.range().from();
        }

        /// @return whether it has reached the end
        boolean readSlice() {
            long[] bytes = {0};
            return view.scanRange(new KeyRange(from, target.range().to()), false, (key, row) -> {
                from = key;
                if (bytes[0] > SLICE_BYTES) return false;
                bytes[0] += Math.max(ROW_BYTES, key.length() + row.value().length());
                if (Items.isString(row)) keys = keys.with(key, row.expires());
                return true;
            });
        }
    }

    public RangeIndexer(RangeIndex index, Supplier<KeyView> views, BackgroundThread background,
            Loop loop,
            MemoryAccount memory) {
        this.index = index;
        this.views = views;
        this.background = background;
        this.loop = loop;
        this.bytesMax = memory.budget().indexBytes();
        memory.count(MemoryUse.INDEXES, index::bytes);
        index.limitTo(bytesMax);
    }

    void onScanned(RangeRead read, Result.Range page) {
        var range = read.range();
        boolean helps = read.grouping() == null && (read.shows() == RangeRead.Shows.COUNT
                || page.rest() == null && page.count() <= RangePage.LOOKED_UP_KEYS_MAX);
        if (!helps || filling != null || range.isOneKey() || range.isEmpty()
                || index.keysOf(range) != null || isOversized(range))
            return;
        var view = views.get();
        filling = new Filling(range, index.begin(range, view.catalog(), loop.nanoTime()), view);
        proceed(filling);
    }

    /// The further pages of a range have the same end.
    private boolean isOversized(KeyRange range) {
        return oversized.keySet().stream().anyMatch(
                other -> Objects.equals(other.to(), range.to())
                        || range.intersect(other).equals(other));
    }

    private void proceed(Filling running) {
        background.run(running::readSlice, isAtEnd -> {
            if (!running.equals(filling)) return;
            if (!isAtEnd && !running.target.isDropped() && running.keys.bytes() <= bytesMax) {
                proceed(running);
                return;
            }
            if (isAtEnd)
                running.target.fill(running.keys);
            else
                running.target.drop();
            if (running.target.isDropped()) oversized.putLast(running.wanted, loop.nanoTime());
            if (oversized.size() > OVERSIZED_MAX) oversized.pollFirstEntry();
            running.view.close();
            filling = null;
        }, _ -> {
            // Corruption shows when a client reads that row.
            if (running.equals(filling)) cancel();
        });
    }

    void onHeartbeat(long nowNanos) {
        long oldestNanos = nowNanos - LIFETIME.toNanos();
        index.dropBegunBefore(oldestNanos);
        oversized.values().removeIf(nanos -> nanos - oldestNanos < 0);
    }

    /// Gives up the range that is being filled.
    void cancel() {
        if (filling == null) return;
        filling.target.drop();
        filling.view.close();
        filling = null;
    }
}
