package org.bellwether.machine.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Revision;
import org.jspecify.annotations.Nullable;

/// Says which history records the changes of a key. Immutable.
public final class HistoryRoutes {
    public static final HistoryRoutes NONE = new HistoryRoutes(List.of());

    private static final Comparator<Route> BY_RANK = Comparator.comparingInt(it -> -it.keys.rank());
    private static final Comparator<Route> BY_PREFIX = Comparator
            .<Route, Bytes>comparing(it -> it.keys.prefix()).thenComparing(BY_RANK);
    /// With more changed routes, comparing them costs more than treating all ranges as changed.
    private static final int COMPARED_CHANGES_MAX = 64;

    private final List<Route> stored;
    /// By their prefixes. Those with the same prefix are in the order of [#ranked].
    private final List<Route> sorted;
    private final BitSet histories = new BitSet();
    /// So a write of another application's key compares no prefix.
    private final BitSet firstBytes = new BitSet();
    private int watched;
    private int ownOfFlatNames;
    private int ownOfSegments;

    /// After a revision, a history gets the changes of some keys, unless a route of a higher rank
    /// takes them.
    ///
    /// @param trialMillis the elapsed time at which its [trial][RouteKind#TRIAL] began
    /// @param isWatched   whether it has one of the places for [watches][RouteKind#WATCHED]
    public record Route(KeySelector keys, int history, Revision since, long trialMillis,
            boolean isWatched) {
        static final long NO_TRIAL = Long.MAX_VALUE;

        Route(KeySelector keys, int history, Revision since) {
            this(keys, history, since, NO_TRIAL, false);
        }

        boolean isShared() {
            return history <= Histories.WIDENED;
        }

        public boolean isOnTrial() {
            return trialMillis != NO_TRIAL;
        }
    }

    /// @param routes of two with the same rank, the first one takes the changes
    public HistoryRoutes(List<Route> routes) {
        this.stored = List.copyOf(routes);
        this.sorted = new ArrayList<>(routes);
        sorted.sort(BY_PREFIX);
        for (var route : routes) {
            histories.set(route.history);
            var prefix = route.keys.prefix();
            if (prefix.isEmpty())
                firstBytes.set(0, 256);
            else
                firstBytes.set(prefix.array()[0] & 0xff);
            if (route.isShared()) continue;
            if (route.isWatched)
                watched++;
            else if (KeySelector.isFlat(prefix))
                ownOfFlatNames++;
            else
                ownOfSegments++;
        }
    }

    /// Adds a route that outranks those of the same rank.
    HistoryRoutes with(Route route) {
        var all = new ArrayList<>(sorted);
        all.addFirst(route);
        return new HistoryRoutes(all);
    }

    /// @param next null to remove the route
    HistoryRoutes replacing(Route route, @Nullable Route next) {
        if (route.equals(next)) return this;
        var all = new ArrayList<>(sorted);
        if (next == null)
            all.remove(route);
        else
            all.set(all.indexOf(route), next);
        return new HistoryRoutes(all);
    }

    public boolean isEmpty() {
        return stored.isEmpty();
    }

    /// Returns all routes in the order of their row.
    public List<Route> stored() {
        return stored;
    }

    /// Returns all routes, with the highest rank first.
    List<Route> ranked() {
        return sorted.stream().sorted(BY_RANK).toList();
    }

    /// Like [#ranked], without most of those that select no key of a range.
    List<Route> near(KeyRange range) {
        var near = along(range.from());
        for (int i = countThrough(range.from(), range.from().length()); i < sorted.size()
                && range.contains(prefixAt(i)); i++)
            near.add(sorted.get(i));
        near.sort(BY_RANK);
        return near;
    }

    /// Returns the routes whose prefix begins a key, with the longest first.
    private List<Route> along(Bytes key) {
        var found = new ArrayList<Route>(2);
        int end = countThrough(key, key.length());
        while (end > 0) {
            var prefix = prefixAt(end - 1);
            if (key.startsWith(prefix)) {
                for (int at = found.size(); end > 0 && prefixAt(end - 1).equals(prefix);)
                    found.add(at, sorted.get(--end));
            } else {
                end = countThrough(key, KeySelector.sharedBytes(prefix, key));
            }
        }
        return found;
    }

    /// Returns the number of routes whose prefix is not greater than the first bytes of a key.
    private int countThrough(Bytes key, int length) {
        int low = 0;
        for (int high = sorted.size(); low < high;) {
            int middle = (low + high) >>> 1;
            var prefix = prefixAt(middle).array();
            if (Arrays.compareUnsigned(prefix, 0, prefix.length, key.array(), 0, length) <= 0)
                low = middle + 1;
            else
                high = middle;
        }
        return low;
    }

    private Bytes prefixAt(int index) {
        return sorted.get(index).keys.prefix();
    }

    /// Returns null if the key is not recorded.
    public @Nullable Route of(Bytes key) {
        if (!key.isEmpty() && !firstBytes.get(key.array()[0] & 0xff)) return null;
        for (var route : along(key))
            if (route.keys.selects(key)) return route;
        return null;
    }

    /// Returns the highest route with exactly this selector, or null.
    public @Nullable Route find(KeySelector keys) {
        for (var route : along(keys.prefix()))
            if (route.keys.equals(keys)) return route;
        return null;
    }

    /// Returns the highest route that selects all keys of a range, or null.
    public @Nullable Route covering(KeyRange range) {
        var prefix = range.prefix();
        for (var route : along(prefix))
            if (route.keys.covers(range, prefix)) return route;
        return null;
    }

    /// Returns a test of whether a range may have had other routes before.
    public Predicate<KeyRange> changedSince(HistoryRoutes before) {
        var changed = new ArrayList<KeySelector>();
        for (int ours = 0, theirs = 0; ours < sorted.size() || theirs < before.sorted.size();) {
            int order = ours == sorted.size()
                    ? 1
                    : theirs == before.sorted.size()
                            ? -1
                            : prefixAt(ours).compareTo(before.prefixAt(theirs));
            var now = order <= 0 ? sorted.get(ours++) : null;
            var old = order >= 0 ? before.sorted.get(theirs++) : null;
            if (Objects.equals(now, old)) continue;
            if (now != null) changed.add(now.keys);
            if (old != null) changed.add(old.keys);
            if (changed.size() > COMPARED_CHANGES_MAX) return _ -> true;
        }
        return range -> {
            for (var keys : changed)
                if (range.contains(keys.prefix()) || range.from().startsWith(keys.prefix()))
                    return true;
            return false;
        };
    }

    /// Returns the selectors within a range whose next changes go to a shared history.
    public List<KeySelector> sharedIn(KeyRange range) {
        return near(range).stream().filter(it -> it.isShared() && range.contains(it.keys.prefix())
                && it.equals(find(it.keys))).map(Route::keys).toList();
    }

    /// Returns the number of places for watches that are taken.
    public int watched() {
        return watched;
    }

    public boolean leadTo(int history) {
        return histories.get(history);
    }

    /// Returns the number of other routes with a history of their own, for flat names or for segments.
    public int ownHistories(boolean areFlat) {
        return areFlat ? ownOfFlatNames : ownOfSegments;
    }
}
