package org.bellwether.node.scans;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongFunction;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.machine.QuotaSizes;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.keyspace.PrefixSizes;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.machine.tree.Block;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Adds up the keys with some prefixes, in all databases of one view.
final class PrefixCount implements SlicedCount.Task {
    private final Catalog catalog;
    /// Those that are not complete.
    private final Deque<QuotaSizes.Count> counts;
    /// The results of the last slice.
    private final List<Runnable> results = new ArrayList<>();
    private int database;
    /// The next key; null before the database is begun.
    private @Nullable Bytes from;
    private int rowsLeft;
    private long bytesLeft;
    private final List<QuotaSizes.Count> all;

    /// @param catalog of the view
    PrefixCount(List<QuotaSizes.Count> counts, Catalog catalog) {
        this.all = counts;
        this.counts = new ArrayDeque<>(counts);
        this.catalog = catalog;
    }

    @Override
    public boolean countSlice(View view) {
        rowsLeft = SlicedCount.SLICE_ROWS;
        bytesLeft = SlicedCount.SLICE_BYTES;
        while (!counts.isEmpty() && rowsLeft > 0 && bytesLeft > 0) {
            var count = counts.getFirst();
            if (catalog.keys(database, view.metadata().keys()) > 0) countKeys(count, view);
            if (from != null || ++database < Limits.DATABASES) continue;
            database = 0;
            results.add(counts.removeFirst()::complete);
        }
        return !counts.isEmpty();
    }

    private void countKeys(QuotaSizes.Count count, View view) {
        LongFunction<Block> blocks = id -> {
            var row = view.get(RowKeys.ofBlock(id));
            if (row == null) throw Keyspace.missingBlock(id);
            bytesLeft -= row.value().length();
            return new Block(row.value().array());
        };
        long[] bytes = {0};
        from = new KeyView(view, catalog).scanAll(database, count.prefix(),
                from == null ? count.prefix() : from, (key, row) -> {
                    bytes[0] += PrefixSizes.bytesOf(key, row, blocks);
                    bytesLeft -= key.length() + row.value().length();
                    return --rowsLeft > 0 && bytesLeft > 0;
                });
        int space = catalog.space(database);
        results.add(() -> count.add(space, bytes[0]));
    }

    @Override
    public void onSlice(boolean isLast) {
        results.forEach(Runnable::run);
        results.clear();
    }

    @Override
    public void onAbandoned() {
        all.forEach(QuotaSizes.Count::abandon);
    }
}
