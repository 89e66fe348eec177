package org.bellwether.storage;

import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// An immutable copy of the rows. The first scan with a prefix sorts the rows that have it, on the reader's thread.
/// Keeping the rows sorted would make every insertion on the event loop five times as expensive.
final class MemoryView implements View {
    /// Scans with different prefixes can take turns.
    private static final int SORTED_MAX = 4;
    /// So many rows are sorted in about a millisecond.
    private static final int QUICKLY_SORTED_ROWS = 10_000;
    /// One chunk can refer to hundreds of large values.
    private static final int PAUSE_AFTER_VALUE_BYTES = 16 << 10;

    /// See [MemoryRows.Frozen#releaser].
    final Runnable release;
    /// Null once the view is closed. The storage keeps a closed view until its next commit, and a
    /// slow write before that one needs the memory of the old rows.
    private volatile MemoryRows.@Nullable Frozen frozen;
    private final CommitMetadata metadata;
    private final Bytes origin;
    /// The latest first.
    private volatile List<Sorted> sorted = List.of();
    private volatile boolean isRead;

    MemoryView(MemoryRows.Frozen frozen, CommitMetadata metadata, Bytes origin) {
        this.frozen = frozen;
        this.release = frozen.releaser();
        this.metadata = metadata;
        this.origin = origin;
    }

    /// The sorted rows whose keys have this prefix.
    private record Sorted(Bytes prefix, RowOrder order) {}

    Bytes origin() {
        return origin;
    }

    /// Whether the rows are not used any more. A reader first sets `isRead` and then checks `frozen`; this method
    /// reads the two fields in the opposite order.
    boolean isReleased() {
        return frozen == null && !isRead;
    }

    @Override
    public CommitMetadata metadata() {
        return metadata;
    }

    @Override
    public @Nullable Bytes scan(Bytes from, Visitor visitor) {
        return scanPrefix(Bytes.EMPTY, from, visitor);
    }

    @Override
    public @Nullable Bytes scanPrefix(Bytes prefix, Bytes from, Visitor visitor) {
        isRead = true;
        try {
            requireOpen();
            return scanOrdered(order(prefix), prefix, from, visitor);
        } finally {
            isRead = false;
        }
    }

    @Override
    public boolean hasSlowFirstScan() {
        return metadata().keys() > QUICKLY_SORTED_ROWS;
    }

    @Override
    public void scanBack(KeyRange range, Visitor visitor) {
        isRead = true;
        try {
            var rows = requireOpen().records;
            var ordered = order(range.prefix());
            var to = range.to();
            for (int rank = (to == null ? ordered.size() : ordered.rankOf(to))
                    - 1; rank >= 0; rank--) {
                requireOpen();
                var key = rows.key(ordered.place(rank));
                if (!range.contains(key) || !visitor.visit(key, rows.value(ordered.place(rank))))
                    return;
            }
        } finally {
            isRead = false;
        }
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        // A visitor may look rows up, and its scan then goes on.
        boolean wasRead = isRead;
        isRead = true;
        try {
            return requireOpen().get(key);
        } finally {
            isRead = wasRead;
        }
    }

    /// The checksum needs no order, so this sorts nothing.
    @Override
    public TableChecksum sumRows(Runnable pause) {
        var sum = new TableChecksum.Sum();
        isRead = true;
        try {
            for (int chunk = 0; chunk < requireOpen().records.chunkCount(); chunk++) {
                var rows = requireOpen().records;
                for (long place : rows.placesIn(chunk)) {
                    var row = rows.value((int) place);
                    sum.add(rows.key((int) place), row);
                    if (row.value().length() > PAUSE_AFTER_VALUE_BYTES) pause.run();
                }
                pause.run();
            }
            return sum.checksum();
        } finally {
            isRead = false;
        }
    }

    private RowOrder order(Bytes prefix) {
        for (var known : sorted)
            if (prefix.startsWith(known.prefix)) return known.order;
        var rows = requireOpen().records;
        var order = new RowOrder(rows, rows.places(prefix));
        sorted = Stream.concat(Stream.of(new Sorted(prefix, order)), sorted.stream())
                .limit(SORTED_MAX).toList();
        return order;
    }

    private @Nullable Bytes scanOrdered(RowOrder ordered, Bytes prefix, Bytes from,
            Visitor visitor) {
        for (int rank = ordered.rankOf(from); rank < ordered.size(); rank++) {
            var rows = requireOpen().records;
            var key = rows.key(ordered.place(rank));
            if (!key.startsWith(prefix)) return null;
            if (!visitor.visit(key, rows.value(ordered.place(rank)))) return View.after(key);
        }
        return null;
    }

    private MemoryRows.Frozen requireOpen() {
        var open = frozen;
        if (open == null) throw new IllegalStateException("the view is closed");
        return open;
    }

    @Override
    public void close() {
        frozen = null;
        sorted = List.of();
    }
}
