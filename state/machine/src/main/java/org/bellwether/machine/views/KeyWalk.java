package org.bellwether.machine.views;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.bellwether.api.Bytes;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.machine.keyspace.TraitsRow;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.tree.Block;
import org.jspecify.annotations.Nullable;

/// Goes through the keys with some prefixes, in slices. Each slice may come from another view.
public final class KeyWalk {
    private static final int SLICE_KEYS = 4_096;
    private static final int SLICE_BYTES = 4 * 1024 * 1024;

    private final Deque<Location> prefixes;
    private final boolean measures;
    /// The next key with the first prefix; null before that prefix is begun.
    private @Nullable Bytes from;

    /// The sizes of collections are rough estimates, which cost no reads.
    public KeyWalk(List<Location> prefixes) {
        this.prefixes = new ArrayDeque<>(prefixes);
        this.measures = false;
    }

    /// Goes through one database, from a key on, and measures its collections.
    public KeyWalk(Location first) {
        this.prefixes = new ArrayDeque<>(List.of(new Location(first.database(), Bytes.EMPTY)));
        this.measures = true;
        this.from = first.key();
    }

    public boolean isAtEnd() {
        return prefixes.isEmpty();
    }

    /// Returns the next key of a walk through one database; null at its end.
    public @Nullable Bytes position() {
        return from;
    }

    /// Returns the next keys that have not expired. It may block.
    public List<StoredKey> next(KeyView view) {
        var found = new ArrayList<StoredKey>();
        var now = view.now();
        long[] left = {SLICE_KEYS, SLICE_BYTES};
        var keyspace = new ViewKeyspace(view.rows());
        LongFunction<Block> blocks = id -> {
            var block = new Block(keyspace.block(id));
            left[1] -= block.length();
            return block;
        };
        ToLongFunction<CollectionRow> treeBytes = collection -> measures
                ? collection.bytes(blocks)
                : collection.estimatedBytes();
        while (!isAtEnd() && left[0] > 0 && left[1] > 0) {
            var prefix = prefixes.getFirst();
            from = view.scanAll(prefix.database(), prefix.key(), from == null ? prefix.key() : from,
                    (key, row) -> {
                        if (!now.isPast(row.expires())) {
                            found.add(StoredKey.of(prefix.database(), key, row,
                                    prefix.database() == 0 && TraitsRow.isLeased(view.catalog(),
                                            view.rows()::get, key),
                                    treeBytes));
                        }
                        left[1] -= key.length() + row.value().length();
                        return --left[0] > 0 && left[1] > 0;
                    });
            if (from == null) prefixes.removeFirst();
        }
        return found;
    }
}
