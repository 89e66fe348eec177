package org.bellwether.storage;

import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// A view with changed rows on top.
///
/// @param below   null if all its rows were deleted. Closing this view closes it
/// @param changed null stands for a deleted row. It must not change during a scan
public record OverlayView(@Nullable View below, NavigableMap<Bytes, @Nullable Versioned> changed,
        CommitMetadata metadata) implements View {
    @Override
    public @Nullable Bytes scan(Bytes from, Visitor visitor) {
        return scanPrefix(Bytes.EMPTY, from, visitor);
    }

    @Override
    public @Nullable Bytes scanPrefix(Bytes prefix, Bytes from, Visitor visitor) {
        var merge = new Merge(KeyRange.withPrefix(prefix), changed.tailMap(from, true), visitor);
        if (below != null) below.scanPrefix(prefix, from, merge);
        merge.visitChangedBefore(null);
        return merge.stoppedAt == null ? null : View.after(merge.stoppedAt);
    }

    @Override
    public boolean hasSlowFirstScan() {
        return below != null && below.hasSlowFirstScan();
    }

    @Override
    public void scanBack(KeyRange range, Visitor visitor) {
        var to = range.to();
        var merge = new Merge(range,
                (to == null ? changed : changed.headMap(to, false)).descendingMap(), visitor);
        if (below != null) below.scanBack(range, merge);
        merge.visitChangedBefore(null);
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        return below == null || changed.containsKey(key) ? changed.get(key) : below.get(key);
    }

    @Override
    public void close() {
        if (below != null) below.close();
    }

    /// Receives the rows below, and passes them on with the changed ones in between.
    private static final class Merge implements Visitor {
        private final KeyRange range;
        private final Comparator<? super Bytes> order;
        private final Iterator<Map.Entry<Bytes, @Nullable Versioned>> changed;
        private final Visitor visitor;
        private Map.@Nullable Entry<Bytes, @Nullable Versioned> next;
        private @Nullable Bytes stoppedAt;

        /// @param changed in the order of the scan, from its start on
        Merge(KeyRange range, NavigableMap<Bytes, @Nullable Versioned> changed, Visitor visitor) {
            this.range = range;
            this.order = Objects.requireNonNullElse(changed.comparator(),
                    Comparator.<Bytes>naturalOrder());
            this.changed = changed.entrySet().iterator();
            this.visitor = visitor;
            advance();
        }

        @Override
        public boolean visit(Bytes key, Versioned row) {
            visitChangedBefore(key);
            if (stoppedAt == null && (next == null || !next.getKey().equals(key))) pass(key, row);
            return stoppedAt == null;
        }

        /// @param end null for all
        void visitChangedBefore(@Nullable Bytes end) {
            for (; stoppedAt == null && next != null
                    && (end == null || order.compare(next.getKey(), end) < 0); advance())
                pass(next.getKey(), next.getValue());
        }

        private void pass(Bytes key, @Nullable Versioned row) {
            if (row != null && !visitor.visit(key, row)) stoppedAt = key;
        }

        private void advance() {
            next = changed.hasNext() ? changed.next() : null;
            if (next != null && !range.contains(next.getKey())) next = null;
        }
    }
}
