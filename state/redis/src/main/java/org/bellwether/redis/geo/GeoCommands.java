package org.bellwether.redis.geo;

import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.GEO;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.OW;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.zset.Addition;
import org.bellwether.redis.zset.ScoredMember;
import org.bellwether.redis.zset.StoredSortedSet;
import org.jspecify.annotations.Nullable;

/// The commands on places, which are members of sorted sets.
public final class GeoCommands {
    private static final String PER_MEMBER = "O(M*log(N)) for M of N members.";
    private static final String AREA = "O(log(N)+M) for N places, M of them near the area.";

    /// A distance has four decimal places.
    private static final long DISTANCE_SCALE = 10_000;
    private static final int PRINT_STEPS = 5;

    private GeoCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                GEO.command("geoadd", -5, WRITE, DENYOOM).key(RW, UPDATE).cost(PER_MEMBER)
                        .handledBy(GeoCommands::geoadd)
                        .since("3.2.0", "Adds places, or moves them."),
                GEO.command("geodist", -4, READONLY).key(RO, ACCESS)
                        .handledBy(GeoCommands::geodist)
                        .since("3.2.0", "Returns the distance between two places."),
                GEO.command("geohash", -2, READONLY).key(RO, ACCESS)
                        .linearIn("places given")
                        .handledBy(GeoCommands::geohash)
                        .since("3.2.0", "Returns the geohashes of places."),
                GEO.command("geopos", -2, READONLY).key(RO, ACCESS)
                        .linearIn("places given")
                        .handledBy(GeoCommands::geopos)
                        .since("3.2.0", "Returns the coordinates of places."),
                GEO.command("georadius", -6, WRITE, DENYOOM).key(RO, ACCESS)
                        .keyAfter("STORE", 6, OW, UPDATE).keyAfter("STOREDIST", 6, OW, UPDATE)
                        .cost(AREA)
                        .deprecated("6.2.0",
                                "`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` argument")
                        .handledBy(PlaceSearch::georadius)
                        .since("3.2.0", "Returns or stores the places near a point."),
                GEO.command("georadius_ro", -6, READONLY).key(RO, ACCESS).cost(AREA)
                        .deprecated("6.2.0", "`GEOSEARCH` with the `BYRADIUS` argument")
                        .handledBy(PlaceSearch::georadius)
                        .since("3.2.10", "Returns the places near a point."),
                GEO.command("georadiusbymember", -5, WRITE, DENYOOM).key(RO, ACCESS)
                        .keyAfter("STORE", 5, OW, UPDATE).keyAfter("STOREDIST", 5, OW, UPDATE)
                        .cost(AREA)
                        .deprecated("6.2.0",
                                "`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` and `FROMMEMBER` arguments")
                        .handledBy(PlaceSearch::georadiusbymember)
                        .since("3.2.0", "Returns or stores the places near another place."),
                GEO.command("georadiusbymember_ro", -5, READONLY).key(RO, ACCESS)
                        .cost(AREA)
                        .deprecated("6.2.0",
                                "`GEOSEARCH` with the `BYRADIUS` and `FROMMEMBER` arguments")
                        .handledBy(PlaceSearch::georadiusbymember)
                        .since("3.2.10", "Returns the places near another place."),
                GEO.command("geosearch", -7, READONLY).key(RO, ACCESS).cost(AREA)
                        .handledBy(PlaceSearch::geosearch)
                        .since("6.2.0", "Returns the places in a circle or a box."),
                GEO.command("geosearchstore", -8, WRITE, DENYOOM).key(OW, UPDATE)
                        .key(2, RO, ACCESS).cost(AREA)
                        .handledBy(PlaceSearch::geosearch)
                        .since("6.2.0", "Stores the result of GEOSEARCH."));
    }

    private static void geoadd(Invocation call) {
        var addition = new Addition(call);
        int first = 2;
        while (first < call.count() && addition.acceptOption(first))
            first++;
        int left = call.count() - first;
        if (left == 0 || left % 3 != 0 || addition.excludesAllMembers())
            throw CommandError.syntax();
        var elements = new ArrayList<ScoredMember>(left / 3);
        for (int i = first; i < call.count(); i += 3) {
            var cell = GridCell.around(Coordinates.parse(call, i), GridCell.FINEST_LEVEL);
            elements.add(new ScoredMember(call.raw(i + 2), cell.firstScore()));
        }
        addition.perform(elements);
    }

    private static void geodist(Invocation call) {
        if (call.count() > 5) throw CommandError.syntax();
        double unitMeters = call.count() == 5 ? SearchArea.parseUnit(call, 4) : 1;
        var set = StoredSortedSet.find(call, call.key(1));
        var from = locate(set, call.raw(2));
        var to = locate(set, call.raw(3));
        if (from == null || to == null) {
            call.reply().nullBulkString();
        } else {
            replyDistance(call, from.metersTo(to) / unitMeters);
        }
    }

    private static void geohash(Invocation call) {
        var set = StoredSortedSet.find(call, call.key(1));
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            var point = locate(set, call.raw(i));
            call.work().add(PRINT_STEPS);
            if (point == null) {
                call.reply().nullBulkString();
            } else {
                call.reply().bulkString(GridCell.text(point));
            }
        }
    }

    private static void geopos(Invocation call) {
        var set = StoredSortedSet.find(call, call.key(1));
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            var point = locate(set, call.raw(i));
            if (point == null) {
                call.reply().nullArray();
            } else {
                point.reply(call);
            }
        }
    }

    /// Returns where a member is; null if the set or the member is absent.
    static @Nullable Coordinates locate(@Nullable StoredSortedSet set, byte[] member) {
        double score = set == null ? Double.NaN : set.score(member);
        return Double.isNaN(score) ? null : GridCell.decode(score);
    }

    static void replyDistance(Invocation call, double distance) {
        call.work().add(PRINT_STEPS);
        long scaled = (long) Math.rint(distance * DISTANCE_SCALE);
        call.reply().bulkString(scaled / DISTANCE_SCALE + "."
                + Long.toString(DISTANCE_SCALE + scaled % DISTANCE_SCALE).substring(1));
    }
}
