package org.bellwether.storage;

import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// The slots of a [RowIndex] as they were at one moment, for lookups on another thread.
///
/// It shares the arrays of the index, which stay flat so that the event loop's lookups cost nothing extra. Before the
/// index changes a slot, it saves the *page* around it here. A reader first reads the shared slot, and then looks for a
/// saved page. If there is none yet, the slot had not changed.
final class FrozenIndex {
    private static final int PAGE_SLOTS = 512;

    private final long[][] parts;
    /// For each part, its saved pages.
    private final List<AtomicReferenceArray<long @Nullable []>> saved;

    FrozenIndex(long[][] parts) {
        this.parts = parts.clone();
        this.saved = Arrays.stream(parts).map(slots -> new AtomicReferenceArray<long @Nullable []>(
                Math.ceilDiv(slots.length, PAGE_SLOTS))).toList();
    }

    /// Must be called before a slot changes. Copies its page for all that lack it.
    ///
    /// @param frozen oldest first
    /// @return the bytes that were copied
    @SuppressWarnings("ReferenceEquality")
    static long savePage(List<FrozenIndex> frozen, long[] slots, int part, int at) {
        int page = at / PAGE_SLOTS;
        long[] copy = null;
        for (var each : frozen.reversed()) {
            // If this one has the page, or the array from before a growth, so have the older ones.
            if (part >= each.parts.length || each.parts[part] != slots
                    || each.saved.get(part).get(page) != null)
                break;
            if (copy == null) {
                copy = Arrays.copyOfRange(slots, page * PAGE_SLOTS,
                        Math.min(slots.length, (page + 1) * PAGE_SLOTS));
            }
            each.saved.get(part).set(page, copy);
        }
        if (copy == null) return 0;
        VarHandle.storeStoreFence();
        return (long) Long.BYTES * copy.length;
    }

    int partCount() {
        return parts.length;
    }

    int slotCount(int part) {
        return parts[part].length;
    }

    long slot(int part, int at) {
        long shared = parts[part][at];
        VarHandle.loadLoadFence();
        var page = saved.get(part).get(at / PAGE_SLOTS);
        return page == null ? shared : page[at % PAGE_SLOTS];
    }
}
