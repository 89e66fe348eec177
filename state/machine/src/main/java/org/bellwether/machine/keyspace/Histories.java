package org.bellwether.machine.keyspace;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Revision;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.machine.keyspace.HistoryRoutes.Route;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// All histories of the cluster (ADR 27). Each change is in at most one, and each history loses only
/// its own changes. Immutable.
///
/// The changes of a range can be in several: in those of narrower prefixes, and, from before its
/// own history began, in those of wider ones.
///
/// @param extents       by the ID of each history
/// @param unrecorded    null for the [SingleHistory] of version 5, and if there is no history
/// @param renewedMillis when a request last needed the history of all keys, as [Stamp#elapsedMillis]
public record Histories(HistoryRoutes routes, SortedMap<Integer, HistoryExtent> extents,
        @Nullable UnrecordedKeys unrecorded, long renewedMillis, CompactionMark compaction) {
    public static final Histories NONE = new Histories(HistoryRoutes.NONE,
            Collections.emptySortedMap(), null, 0);
    /// The ID of the history that version 5 has written.
    public static final int SINGLE = 0;
    /// The ID of the history of the prefixes that are too many for one each.
    static final int COMMON = 1;
    /// The ID of the history of the [shortened prefixes][RouteKind#WIDENED].
    static final int WIDENED = 2;

    /// Has seen no compaction.
    Histories(HistoryRoutes routes, SortedMap<Integer, HistoryExtent> extents,
            @Nullable UnrecordedKeys unrecorded, long renewedMillis) {
        this(routes, extents, unrecorded, renewedMillis, CompactionMark.NONE);
    }

    static Histories decode(Bytes row) {
        var in = new FieldReader(row.array());
        var routes = in.list(Long.BYTES, "routes", () -> new Route(
                new KeySelector(KeySelector.MATCHES.get(in.u8()), in.bytes()), in.i32(),
                in.revision(), in.i64()));
        var extents = new TreeMap<Integer, HistoryExtent>();
        for (int left = in.i32(); left > 0; left--)
            extents.put(in.i32(), HistoryExtent.read(in).withFirstRevision(in.revision()));
        return new Histories(new HistoryRoutes(routes), extents, UnrecordedKeys.read(in), in.i64(),
                new CompactionMark(in.i64(), in.i64()));
    }

    FieldWriter encode() {
        var out = new FieldWriter(256).i32(routes.stored().size());
        for (var route : routes.stored()) {
            out.u8(KeySelector.MATCHES.indexOf(route.keys().match())).bytes(route.keys().prefix())
                    .i32(route.history())
                    .i64(route.since().number()).i64(route.trialMillis());
        }
        out.i32(extents.size());
        extents.forEach(
                (id, extent) -> extent.write(out.i32(id)).i64(extent.firstRevision().number()));
        Objects.requireNonNull(unrecorded).write(out);
        return out.i64(renewedMillis).i64(compaction.heldFrom()).i64(compaction.millis());
    }

    /// Whether they follow version 6, and have a row of their own.
    boolean areSeparate() {
        return unrecorded != null;
    }

    public HistoryExtent extent(int history) {
        return extents.getOrDefault(history, HistoryExtent.NONE);
    }

    /// Returns the size of all pages.
    public long bytes() {
        long bytes = 0;
        for (var extent : extents.values())
            bytes += extent.bytes();
        return bytes;
    }

    /// Whether the next change of a key is recorded.
    public boolean records(Bytes key) {
        return routes.of(key) != null;
    }

    /// Whether the next changes of all keys in a range are recorded.
    public boolean records(KeyRange range) {
        return routes.covering(range) != null;
    }

    /// Returns the revision after which all changes of a range so far are here; null if there is none.
    public @Nullable Revision completeAfter(KeyRange range) {
        var prefix = range.prefix();
        long oldest = unrecorded == null || routes.isEmpty() || unrecorded.overlap(range)
                ? Long.MAX_VALUE
                : unrecorded.since().number();
        for (var route : routes.near(prefix).reversed()) {
            long gone = extent(route.history()).goneThrough().number();
            long since = route.since().number();
            if (route.keys().covers(range, prefix))
                oldest = gone > since ? gone : Math.min(oldest, since);
            else if (gone > since && route.keys().overlaps(range, prefix))
                oldest = Math.max(oldest, gone);
        }
        return oldest == Long.MAX_VALUE ? null : new Revision(oldest);
    }

    /// Returns the IDs of the histories that can have changes of a range behind a position.
    public List<Integer> sourcesOf(KeyRange range, HistoryPosition after) {
        var prefix = range.prefix();
        var sources = new ArrayList<Integer>(1);
        for (var route : routes.near(prefix)) {
            if (!route.keys().overlaps(range, prefix)) continue;
            if (!sources.contains(route.history())) sources.add(route.history());
            if (route.keys().covers(range, prefix)
                    && after.compareTo(HistoryPosition.after(route.since())) >= 0)
                break;
        }
        return sources;
    }

    // Changes. From `separated` on, they are rules of version 6.

    Histories withExtents(SortedMap<Integer, HistoryExtent> others) {
        return areSeparate() && others.isEmpty()
                ? NONE
                : new Histories(routes, others, unrecorded, renewedMillis, compaction);
    }

    /// Returns the histories after changes of any keys up to a revision were not recorded.
    Histories losing(Revision through) {
        if (!areSeparate()) return SingleHistory.of(routes, extent(SINGLE).losing(through));
        var lost = new TreeMap<>(extents);
        lost.replaceAll((_, extent) -> extent.losing(through));
        return new Histories(routes, lost, UnrecordedKeys.noneSince(through), renewedMillis,
                compaction);
    }

    /// Gives each prefix of a [SingleHistory] its own history for further changes. The old pages
    /// stay readable.
    Histories separated(Revision now, Stamp time) {
        if (areSeparate()) return this;
        var next = new Histories(routes, extents, UnrecordedKeys.noneSince(now),
                time.elapsedMillis());
        for (var route : routes.stored())
            next = next.adding(route.keys(), next.freeId(), now);
        return next;
    }

    /// Records some keys from now on. If that is under way for all keys, it renews their history.
    Histories beginning(KeySelector keys, RouteKind kind, Revision now, Stamp time) {
        var next = new Histories(routes, extents,
                routes.isEmpty() ? UnrecordedKeys.noneSince(now) : unrecorded,
                keys.equals(KeySelector.ALL) ? time.elapsedMillis() : renewedMillis, compaction);
        if (has(keys)) return next.withTrial(keys, Route.NO_TRIAL);
        return switch (kind) {
            case OWN -> next.adding(keys, freeId(), now);
            case COMMON -> next.adding(keys, COMMON, now);
            case WIDENED -> next.adding(keys, WIDENED, now);
            case TRIAL -> next.adding(keys, freeId(), now).withTrial(keys, time.elapsedMillis());
        };
    }

    private Histories withTrial(KeySelector keys, long millis) {
        var all = routes.stored().stream().map(it -> it.keys().equals(keys)
                ? new Route(keys, it.history(), it.since(), millis)
                : it).toList();
        return all.equals(routes.stored())
                ? this
                : new Histories(new HistoryRoutes(all), extents, unrecorded, renewedMillis,
                        compaction);
    }

    /// Ends a route, unless a wider one would claim its changes. Its keys count as unrecorded.
    Histories without(Route route) {
        if (routesAround(route.keys()).anyMatch(other -> !other.equals(route))) return this;
        var left = routes.stored().stream().filter(other -> !other.equals(route)).toList();
        return new Histories(new HistoryRoutes(left), extents,
                Objects.requireNonNull(unrecorded).with(route.keys().prefix()), renewedMillis,
                compaction);
    }

    /// Returns the routes that may select some of these keys, and do not outrank them.
    private Stream<Route> routesAround(KeySelector keys) {
        var bounds = keys.bounds();
        return routes.near(keys.prefix()).stream()
                .filter(other -> other.keys().rank() <= keys.rank()
                        && other.keys().overlaps(bounds, keys.prefix()));
    }

    boolean has(KeySelector keys) {
        return routes.near(keys.prefix()).stream().anyMatch(route -> route.keys().equals(keys));
    }

    private int freeId() {
        return 1 + (extents.isEmpty() ? WIDENED : Math.max(WIDENED, extents.lastKey()));
    }

    private Histories adding(KeySelector keys, int history, Revision now) {
        var missed = Objects.requireNonNull(unrecorded);
        boolean mayHaveChanged = missed.overlap(keys.bounds())
                || routesAround(keys).findAny().isPresent();
        var all = new ArrayList<>(routes.ranked());
        all.addFirst(new Route(keys, history, mayHaveChanged ? now : missed.since()));
        var more = new TreeMap<>(extents);
        more.putIfAbsent(history, HistoryExtent.NONE);
        return new Histories(new HistoryRoutes(all), more, unrecorded, renewedMillis, compaction);
    }

    /// Returns the histories under other settings. A prefix that is too wide for them narrows.
    Histories under(Settings settings, Revision now, Stamp time) {
        var named = HistoryPlanner.allowedBy(settings);
        // With nested prefixes, a narrowed route could outrank the one that has had its changes.
        var allowed = named.stream()
                .filter(each -> named.stream().filter(each::startsWith).count() == 1).toList();
        var left = new ArrayList<Route>();
        var narrowed = new LinkedHashSet<KeySelector>();
        for (var route : routes.ranked()) {
            if (allowed.stream().anyMatch(route.keys().prefix()::startsWith)) {
                left.add(route);
                continue;
            }
            for (var prefix : allowed) {
                if (!route.keys().selects(prefix)) continue;
                var keys = new KeySelector(route.keys().match(), prefix);
                left.add(new Route(keys, route.history(), route.since()));
                if (!has(keys)) narrowed.add(keys);
            }
        }
        var next = withRoutes(left, now);
        for (var keys : narrowed)
            next = next.adding(keys, next.freeId(), now);
        if (settings.get(Setting.HISTORY).equals("on")) {
            for (var prefix : allowed)
                next = next.beginning(KeySelector.withPrefix(prefix), RouteKind.OWN, now, time);
        }
        return next.withExtents(next.extents);
    }

    /// Ends the history of all keys. Those of narrower prefixes stay.
    Histories withoutAllKeys(Revision now) {
        return withRoutes(
                routes.ranked().stream().filter(it -> !it.keys().equals(KeySelector.ALL)).toList(),
                now);
    }

    private Histories withRoutes(List<Route> left, Revision now) {
        if (left.equals(routes.ranked())) return this;
        return new Histories(new HistoryRoutes(left), extents, UnrecordedKeys.noneSince(now),
                renewedMillis, compaction);
    }

    Histories withCompaction(CompactionMark mark) {
        return new Histories(routes, extents, unrecorded, renewedMillis, mark);
    }

    Histories withUnrecorded(UnrecordedKeys keys) {
        return new Histories(routes, extents, keys, renewedMillis, compaction);
    }
}
