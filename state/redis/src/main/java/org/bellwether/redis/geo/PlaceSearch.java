package org.bellwether.redis.geo;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.zset.RankRange;
import org.bellwether.redis.zset.ScoredMember;
import org.bellwether.redis.zset.SortedSetCommands;
import org.bellwether.redis.zset.StoredSortedSet;
import org.jspecify.annotations.Nullable;

/// One run of `GEOSEARCH`, `GEOSEARCHSTORE` or a `GEORADIUS` command.
final class PlaceSearch {
    /// To decode a place, and to compute its distance.
    private static final int PLACE_STEPS = 15;
    /// To choose the cells.
    private static final int AREA_STEPS = 100;
    private static final Comparator<Match> NEAREST_FIRST = Comparator
            .comparingDouble(Match::meters);

    private final Invocation call;
    private final boolean isGeoSearch;
    private final boolean isGeoSearchStore;
    private final boolean acceptsStore;
    private final @Nullable StoredSortedSet set;
    /// Null also if it is a member of an absent key.
    private @Nullable Coordinates center;
    private boolean isAroundMember;
    private @Nullable SearchArea area;
    private @Nullable Polygon polygon;
    private @Nullable Comparator<Match> order;
    /// 0 for no limit.
    private long count;
    private boolean takesAny;
    private boolean withDistance;
    private boolean withHash;
    private boolean withCoordinates;
    private @Nullable Bytes target;
    private boolean storesDistance;

    private record Match(ScoredMember place, double meters) {}

    private PlaceSearch(Invocation call, boolean isGeoSearch) {
        this.call = call;
        this.isGeoSearch = isGeoSearch;
        this.isGeoSearchStore = isGeoSearch && call.writes();
        this.acceptsStore = !isGeoSearch && call.writes();
        this.target = isGeoSearchStore ? call.key(1) : null;
        this.set = StoredSortedSet.find(call, call.key(isGeoSearchStore ? 2 : 1));
    }

    static void georadius(Invocation call) {
        var search = new PlaceSearch(call, false);
        search.center = Coordinates.parse(call, 2);
        search.area = SearchArea.parseCircle(call, 4);
        search.perform(6);
    }

    static void georadiusbymember(Invocation call) {
        var search = new PlaceSearch(call, false);
        search.centerOnMember(2);
        if (search.set != null) search.area = SearchArea.parseCircle(call, 3);
        search.perform(5);
    }

    static void geosearch(Invocation call) {
        var search = new PlaceSearch(call, true);
        search.perform(search.isGeoSearchStore ? 3 : 2);
    }

    private void centerOnMember(int index) {
        isAroundMember = true;
        if (set == null) return;
        center = GeoCommands.locate(set, call.raw(index));
        if (center == null) throw new CommandError("ERR could not decode requested zset member");
    }

    private void perform(int firstOption) {
        int at = firstOption;
        while (at < call.count())
            at += acceptFlag(at) ? 1 : parseOption(at);
        checkOptions();
        var matches = set == null || center == null || area == null
                ? List.<Match>of()
                : chosen(find(set, center, area));
        double unitMeters = area == null ? 1 : area.unitMeters();
        if (target == null) {
            reply(matches, unitMeters);
            return;
        }
        var elements = matches.stream().map(each -> storesDistance
                ? new ScoredMember(each.place.member(), each.meters / unitMeters)
                : each.place).toList();
        SortedSetCommands.store(call, target, elements,
                isGeoSearch ? "geosearchstore" : "georadiusstore");
    }

    // Options.

    private boolean acceptFlag(int at) {
        if (call.is(at, "withdist")) {
            withDistance = true;
        } else if (call.is(at, "withhash")) {
            withHash = true;
        } else if (call.is(at, "withcoord")) {
            withCoordinates = true;
        } else if (call.is(at, "any")) {
            takesAny = true;
        } else if (call.is(at, "asc")) {
            order = NEAREST_FIRST;
        } else if (call.is(at, "desc")) {
            order = NEAREST_FIRST.reversed();
        } else if (isGeoSearchStore && call.is(at, "storedist")) {
            storesDistance = true;
        } else {
            return false;
        }
        return true;
    }

    /// Returns the number of arguments that the option has, with its name.
    private int parseOption(int at) {
        int left = call.count() - at - 1;
        if (call.is(at, "count") && left >= 1) {
            count = call.integer(at + 1);
            if (count <= 0) throw new CommandError("ERR COUNT must be > 0");
            return 2;
        }
        if (acceptsStore && left >= 1 && (call.is(at, "store") || call.is(at, "storedist"))) {
            target = call.key(at + 1);
            storesDistance = call.is(at, "storedist");
            return 2;
        }
        if (!isGeoSearch) throw CommandError.syntax();
        if (polygon != null) throw CommandError.syntax();
        if (call.isOptionSinceV5(at, "bypolygon") && left >= 1 && area == null && center == null
                && !isAroundMember) {
            polygon = Polygon.parse(call, at + 1);
            center = polygon.middle();
            area = polygon.circle();
            return 2 + 2 * polygon.corners().size();
        }
        if (call.is(at, "frommember") && left >= 1 && (center == null || isAroundMember)) {
            centerOnMember(at + 1);
            return 2;
        }
        if (call.is(at, "fromlonlat") && left >= 2 && !isAroundMember) {
            center = Coordinates.parse(call, at + 1);
            return 3;
        }
        if (call.is(at, "byradius") && left >= 2 && (area == null || !area.isBox())) {
            area = SearchArea.parseCircle(call, at + 1);
            return 3;
        }
        if (call.is(at, "bybox") && left >= 3 && (area == null || area.isBox())) {
            area = SearchArea.parseBox(call, at + 1);
            return 4;
        }
        throw CommandError.syntax();
    }

    private void checkOptions() {
        if (target != null && details() > 0) {
            throw new CommandError(
                    "ERR " + (isGeoSearch ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")
                            + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
        }
        if (isGeoSearch && center == null && !isAroundMember)
            throw needsOneOf("FROMMEMBER or FROMLONLAT");
        if (isGeoSearch && area == null) throw needsOneOf("BYRADIUS and BYBOX");
        if (takesAny && count == 0)
            throw new CommandError("ERR the ANY argument requires COUNT argument");
    }

    private CommandError needsOneOf(String options) {
        return new CommandError("ERR exactly one of " + options + " can be specified for "
                + call.name());
    }

    private int details() {
        return (withDistance ? 1 : 0) + (withHash ? 1 : 0) + (withCoordinates ? 1 : 0);
    }

    // The result.

    private List<Match> find(StoredSortedSet places, Coordinates around, SearchArea within) {
        call.work().add(AREA_STEPS);
        var matches = new ArrayList<Match>();
        for (var cell : within.cells(around)) {
            var candidates = places.iterator(new RankRange(
                    places.countBelow(cell.firstScore(), false),
                    places.countBelow(cell.endScore(), false)), false);
            while (candidates.hasNext()) {
                call.work().add(PLACE_STEPS);
                var place = candidates.next();
                var point = GridCell.decode(place.score());
                double meters = within.metersIfInside(around, point);
                if (polygon != null) call.work().add(polygon.corners().size());
                if (Double.isNaN(meters) || polygon != null && !polygon.contains(point)) continue;
                call.work().hold(1, 0);
                matches.add(new Match(place.heldBy(call.work()), meters));
                if (takesAny && matches.size() == count) return matches;
            }
        }
        return matches;
    }

    private List<Match> chosen(List<Match> matches) {
        if (order == null && count > 0 && !takesAny) order = NEAREST_FIRST;
        if (order != null) {
            call.work().add(ScoredMember.comparisonsToSort(matches.size()));
            matches.sort(order);
        }
        return count > 0 && count < matches.size() ? matches.subList(0, (int) count) : matches;
    }

    private void reply(List<Match> matches, double unitMeters) {
        call.reply().array(matches.size());
        for (var match : matches) {
            if (details() > 0) call.reply().array(1 + details());
            call.reply().bulkString(match.place.member());
            if (withDistance) GeoCommands.replyDistance(call, match.meters / unitMeters);
            if (withHash) call.reply().integer((long) match.place.score());
            if (withCoordinates) GridCell.decode(match.place.score()).reply(call);
        }
    }
}
