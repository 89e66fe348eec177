package org.bellwether.storage;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// A view for a reader that scans in small pages. A seek costs as much as some ten rows, so a scan
/// that continues the previous one also reads the next rows, and keeps them.
public final class ReadAheadView implements View {
    private static final int ROWS_MIN = 32;
    private static final int ROWS_MAX = 1024;
    private static final int BYTES_MAX = 512 * 1024;

    private final View below;
    /// The rows with [#lastPrefix] from [#next] on, without a gap.
    private final ArrayDeque<Map.Entry<Bytes, Versioned>> ahead = new ArrayDeque<>();
    /// The first rows that the previous scan has passed on.
    private final Map<Bytes, Versioned> page = new HashMap<>();
    private long pageBytes;
    private Bytes lastPrefix = Bytes.EMPTY;
    /// The result of the previous scan.
    private @Nullable Bytes next;
    private int rowsWanted;

    /// @param below is closed with this view
    public ReadAheadView(View below) {
        this.below = below;
    }

    @Override
    public @Nullable Bytes scan(Bytes from, Visitor visitor) {
        return scanPrefix(Bytes.EMPTY, from, visitor);
    }

    @Override
    public @Nullable Bytes scanPrefix(Bytes prefix, Bytes from, Visitor visitor) {
        boolean continues = Objects.equals(from, next) && prefix.equals(lastPrefix);
        if (!continues) ahead.clear();
        lastPrefix = prefix;
        page.clear();
        pageBytes = 0;
        next = null;
        Bytes visited = null;
        for (var row = ahead.poll(); row != null; row = ahead.poll()) {
            visited = row.getKey();
            if (pass(visited, row.getValue(), visitor)) continue;
            next = View.after(visited);
            return next;
        }
        rowsWanted = continues ? Math.clamp(2L * rowsWanted, ROWS_MIN, ROWS_MAX) : 0;
        below.scanPrefix(prefix, visited == null ? from : View.after(visited), new Reader(visitor));
        return next;
    }

    private boolean pass(Bytes key, Versioned row, Visitor visitor) {
        pageBytes += (long) key.length() + row.value().length();
        if (pageBytes <= BYTES_MAX && page.size() < ROWS_MAX) page.put(key, row);
        return visitor.visit(key, row);
    }

    /// Returns a row of the previous scan without a lookup; null if it is not kept.
    public @Nullable Versioned scannedRow(Bytes key) {
        return page.get(key);
    }

    /// Passes rows on until the visitor stops, and keeps those that follow.
    private final class Reader implements Visitor {
        private final Visitor visitor;
        private long bytes;

        Reader(Visitor visitor) {
            this.visitor = visitor;
        }

        @Override
        public boolean visit(Bytes key, Versioned row) {
            if (next == null) {
                if (pass(key, row, visitor)) return true;
                next = View.after(key);
            } else {
                bytes += (long) key.length() + row.value().length();
                if (bytes > BYTES_MAX) return false;
                ahead.add(Map.entry(key, row));
            }
            return ahead.size() < rowsWanted;
        }
    }

    @Override
    public void scanBack(KeyRange range, Visitor visitor) {
        below.scanBack(range, visitor);
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        return below.get(key);
    }

    @Override
    public CommitMetadata metadata() {
        return below.metadata();
    }

    @Override
    public void close() {
        below.close();
    }
}
