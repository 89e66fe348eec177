package org.bellwether.machine.keyspace;

import java.util.ArrayList;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.machine.history.CompactionMark;
import org.bellwether.machine.history.Histories;
import org.bellwether.machine.history.HistoryExtent;
import org.bellwether.machine.history.HistoryExtents;
import org.bellwether.machine.history.HistoryExtents.Group;
import org.bellwether.machine.history.HistoryRoutes;
import org.bellwether.machine.history.HistoryRoutes.Route;
import org.bellwether.machine.history.KeySelector;
import org.bellwether.machine.history.UnrecordedKeys;
import org.bellwether.machine.rows.RowKeys;
import org.jspecify.annotations.Nullable;

/// Stores the [Histories] of version 6 (`docs/formats.md`). The head, the routes and each group of
/// extents have a row, so the bytes of a write do not grow with the number of histories.
final class HistoryRows {
    private HistoryRows() {}

    /// Returns null if the tables have none.
    static @Nullable Histories read(Function<Bytes, @Nullable Versioned> rows) {
        var head = rows.apply(RowKeys.HISTORIES);
        if (head == null) return null;
        var in = fieldsOf(head);
        var groups = new ArrayList<Group>();
        for (int count = in.i32(); groups.size() < count;)
            groups.add(readGroup(fieldsOf(rows.apply(RowKeys.ofHistoryExtents(groups.size())))));
        return new Histories(readRoutes(fieldsOf(rows.apply(RowKeys.HISTORY_ROUTES))),
                new HistoryExtents(groups), UnrecordedKeys.read(in), in.i64(),
                new CompactionMark(in.i64(), in.i64()));
    }

    private static FieldReader fieldsOf(@Nullable Versioned row) {
        return new FieldReader(
                Objects.requireNonNull(row, "a row of the histories is missing").value().array());
    }

    /// Writes the rows that differ.
    static void store(Histories before, Histories after, ChangedRows rows) {
        var old = before.areSeparate() ? before.extents() : HistoryExtents.NONE;
        var extents = after.areSeparate() ? after.extents() : HistoryExtents.NONE;
        for (int i = 0; i < extents.groups(); i++) {
            if (i >= old.groups() || !Objects.equals(extents.group(i), old.group(i)))
                rows.putOwn(RowKeys.ofHistoryExtents(i), encode(extents.group(i)));
        }
        for (int i = extents.groups(); i < old.groups(); i++)
            rows.put(RowKeys.ofHistoryExtents(i), null);
        if (after.areSeparate()) {
            if (!before.areSeparate() || !after.routes().equals(before.routes()))
                rows.putOwn(RowKeys.HISTORY_ROUTES, encode(after.routes()));
            if (!hasSameHead(before, after)) rows.putOwn(RowKeys.HISTORIES, encodeHead(after));
        } else if (before.areSeparate()) {
            rows.put(RowKeys.HISTORY_ROUTES, null);
            rows.put(RowKeys.HISTORIES, null);
        }
    }

    private static boolean hasSameHead(Histories one, Histories other) {
        return one.extents().groups() == other.extents().groups()
                && Objects.equals(one.unrecorded(), other.unrecorded())
                && one.renewedMillis() == other.renewedMillis()
                && one.compaction().equals(other.compaction());
    }

    private static FieldWriter encodeHead(Histories histories) {
        var out = new FieldWriter(256).i32(histories.extents().groups());
        Objects.requireNonNull(histories.unrecorded()).write(out);
        return out.i64(histories.renewedMillis()).i64(histories.compaction().heldFrom())
                .i64(histories.compaction().millis());
    }

    private static HistoryRoutes readRoutes(FieldReader in) {
        return new HistoryRoutes(in.list(Long.BYTES, "routes", () -> new Route(
                new KeySelector(KeySelector.MATCHES.get(in.u8()), in.bytes()), in.i32(),
                in.revision(), in.i64(), in.bool())));
    }

    private static FieldWriter encode(HistoryRoutes routes) {
        var out = new FieldWriter(256).i32(routes.stored().size());
        for (var route : routes.stored()) {
            out.u8(KeySelector.MATCHES.indexOf(route.keys().match())).bytes(route.keys().prefix())
                    .i32(route.history()).i64(route.since().number()).i64(route.trialMillis())
                    .bool(route.isWatched());
        }
        return out;
    }

    private static Group readGroup(FieldReader in) {
        var extents = new TreeMap<Integer, HistoryExtent>();
        for (int left = in.i32(); left > 0; left--) {
            extents.put(in.i32(), HistoryExtent.read(in).withFirstRevision(in.revision())
                    .withLastRevision(in.revision()).withWatchedMillis(in.i64()));
        }
        return Group.of(extents);
    }

    private static FieldWriter encode(Group group) {
        var out = new FieldWriter(256).i32(group.extents().size());
        group.extents().forEach((id, extent) -> extent.write(out.i32(id))
                .i64(extent.firstRevision().number()).i64(extent.lastRevision().number())
                .i64(extent.watchedMillis()));
        return out;
    }
}
