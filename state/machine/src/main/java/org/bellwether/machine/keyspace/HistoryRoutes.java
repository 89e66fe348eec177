package org.bellwether.machine.keyspace;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Revision;
import org.jspecify.annotations.Nullable;

/// Says which history records the changes of a key. Immutable.
public final class HistoryRoutes {
    static final HistoryRoutes NONE = new HistoryRoutes(List.of());

    private final List<Route> stored;
    private final List<Route> ranked;
    private final BitSet histories = new BitSet();
    /// So a write of another application's key compares no prefix.
    private final List<List<Route>> byFirstByte = new ArrayList<>(256);
    private final long ownOfFlatNames;
    private final long ownOfSegments;

    /// After a revision, a history gets the changes of some keys, unless a route of a higher rank
    /// takes them.
    ///
    /// @param trialMillis the elapsed time at which its [trial][RouteKind#TRIAL] began
    record Route(KeySelector keys, int history, Revision since, long trialMillis) {
        static final long NO_TRIAL = Long.MAX_VALUE;

        Route(KeySelector keys, int history, Revision since) {
            this(keys, history, since, NO_TRIAL);
        }

        boolean isOnTrial() {
            return trialMillis != NO_TRIAL;
        }
    }

    /// @param routes of two with the same rank, the first one takes the changes
    HistoryRoutes(List<Route> routes) {
        this.stored = List.copyOf(routes);
        this.ranked = routes.stream().sorted(Comparator.comparingInt(it -> -it.keys.rank()))
                .toList();
        var own = routes.stream().filter(it -> it.history > Histories.WIDENED).toList();
        this.ownOfFlatNames = own.stream().filter(it -> KeySelector.isFlat(it.keys.prefix()))
                .count();
        this.ownOfSegments = own.size() - ownOfFlatNames;
        routes.forEach(route -> histories.set(route.history));
        var ofAllKeys = ranked.stream().filter(it -> it.keys.prefix().isEmpty()).toList();
        byFirstByte.addAll(Collections.nCopies(256, ofAllKeys));
        ranked.stream().filter(it -> !it.keys.prefix().isEmpty())
                .collect(Collectors.groupingBy(it -> it.keys.prefix().array()[0] & 0xff))
                .forEach((first, some) -> byFirstByte.set(first,
                        Stream.concat(some.stream(), ofAllKeys.stream()).toList()));
    }

    boolean isEmpty() {
        return stored.isEmpty();
    }

    /// Returns all routes in the order of their row.
    List<Route> stored() {
        return stored;
    }

    /// Returns all routes, with the highest rank first.
    List<Route> ranked() {
        return ranked;
    }

    /// Like [#ranked], without most of those that select no key with this prefix.
    List<Route> near(Bytes prefix) {
        return prefix.isEmpty() ? ranked : byFirstByte.get(prefix.array()[0] & 0xff);
    }

    /// Returns null if the key is not recorded.
    @Nullable
    Route of(Bytes key) {
        var routes = near(key);
        for (int i = 0; i < routes.size(); i++)
            if (routes.get(i).keys.selects(key)) return routes.get(i);
        return null;
    }

    /// Returns the highest route that selects all keys of a range, or null.
    @Nullable
    Route covering(KeyRange range) {
        var prefix = range.prefix();
        for (var route : near(prefix))
            if (route.keys.covers(range, prefix)) return route;
        return null;
    }

    boolean leadTo(int history) {
        return histories.get(history);
    }

    /// Returns the number of routes with a history of their own, for flat names or for segments.
    long ownHistories(boolean areFlat) {
        return areFlat ? ownOfFlatNames : ownOfSegments;
    }
}
