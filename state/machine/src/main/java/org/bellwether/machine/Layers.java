package org.bellwether.machine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.removals.HiddenChanges;
import org.bellwether.machine.rows.Location;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.OverlayView;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.RowStorage.Change;
import org.bellwether.storage.Storage;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// The leader's state as of the end of its log: the tables, and on top of them a *layer* of changed
/// rows for each entry that is not applied yet. Only writes are executed on it; reads never see it.
///
/// One map serves for all layers, so a lookup costs the same however many entries are on their way.
/// When the oldest layer enters the tables, the rows that can be read here stay the same.
public final class Layers implements RowReader, HiddenChanges {
    private final Machine machine;
    private final Storage tables;
    /// The last change of each row.
    private final Map<Bytes, Change> rows = new HashMap<>();
    private final Deque<FinishedEntry> entries = new ArrayDeque<>();
    /// Number of the layers that delete all rows.
    private int clearing;

    public Layers(Machine machine, Storage tables) {
        this.machine = machine;
        this.tables = tables;
    }

    /// @param entry was computed for the state of this object
    public void add(FinishedEntry entry) {
        if (entry.rows().deletesAll()) {
            rows.clear();
            clearing++;
        }
        for (var change : entry.rows().changes())
            rows.put(change.key(), change);
        entries.addLast(entry);
    }

    /// Returns the layer that enters the tables next.
    public FinishedEntry oldest() {
        return entries.getFirst();
    }

    /// Called when the tables have applied the entry of the oldest layer.
    ///
    /// @return false if they have got another state than the layer; then no layer can be trusted
    @SuppressWarnings("ReferenceEquality")
    public boolean removeOldest() {
        var oldest = entries.removeFirst().rows();
        if (oldest.deletesAll()) clearing--;
        if (entries.isEmpty()) {
            rows.clear();
        } else {
            for (var change : oldest.changes())
                rows.computeIfPresent(change.key(), (_, last) -> last == change ? null : last);
        }
        return oldest.metadata().hasStateOf(tables.metadata());
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    public void clear() {
        rows.clear();
        entries.clear();
        clearing = 0;
    }

    public Catalog catalog() {
        return entries.isEmpty() ? machine.catalog() : entries.getLast().catalog();
    }

    @Override
    public long lastHiddenChange(Location key, boolean isAbsent) {
        long last = machine.removals().lastHiddenChange(key, isAbsent);
        for (var entry : entries)
            last = Math.max(last, entry.removed().lastHiddenChange(key, isAbsent));
        return last;
    }

    /// The applied index is always 0: entries without a layer, such as memberships, take indexes too.
    @Override
    public CommitMetadata metadata() {
        return (entries.isEmpty() ? tables.metadata() : entries.getLast().rows().metadata())
                .withAppliedIndex(0);
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        var change = rows.isEmpty() ? null : rows.get(key);
        if (change != null) return change.value();
        return clearing > 0 ? null : tables.get(key);
    }

    @Override
    public void prefetch(List<Bytes> keys) {
        tables.prefetch(keys);
    }

    @Override
    public List<Bytes> expiredKeys(long deadline, int keysMax) {
        if (entries.isEmpty()) return tables.expiredKeys(deadline, keysMax);
        var found = new ArrayList<Due>();
        for (var change : rows.values()) {
            var row = change.value();
            long expires = row == null ? Versioned.NEVER : row.expires();
            // Dates are negative, and durations positive.
            if (Long.signum(expires) == Long.signum(deadline) && expires <= deadline)
                found.add(new Due(expires, change.key()));
        }
        var unchanged = unchangedExpiredKeys(deadline, keysMax);
        // Their rows can be large, and are needed only for the order.
        if (found.isEmpty()) return unchanged.stream().limit(keysMax).toList();
        for (var key : unchanged)
            found.add(new Due(Objects.requireNonNull(tables.get(key)).expires(), key));
        return found.stream()
                .sorted(Comparator.comparingLong(Due::deadline).thenComparing(Due::key))
                .limit(keysMax).map(Due::key).toList();
    }

    private record Due(long deadline, Bytes key) {}

    private List<Bytes> unchangedExpiredKeys(long deadline, int keysMax) {
        if (clearing > 0) return List.of();
        for (int asked = keysMax;; asked *= 2) {
            var keys = tables.expiredKeys(deadline, asked);
            var unchanged = keys.stream().filter(key -> !rows.containsKey(key)).toList();
            if (keys.size() < asked || unchanged.size() >= keysMax) return unchanged;
        }
    }

    /// Prepares a view of this moment. The result sorts the layers, and must be called once, on any
    /// thread.
    public Supplier<View> prepareView() {
        var below = clearing > 0 ? null : tables.view();
        var changes = List.copyOf(rows.values());
        var metadata = metadata();
        return () -> {
            var sorted = new TreeMap<Bytes, @Nullable Versioned>();
            changes.forEach(change -> sorted.put(change.key(), change.value()));
            return new OverlayView(below, sorted, metadata);
        };
    }
}
