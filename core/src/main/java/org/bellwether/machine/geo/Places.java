package org.bellwether.machine.geo;

import java.util.ArrayList;
import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.zset.Addition;
import org.bellwether.machine.zset.ScoredMember;
import org.bellwether.machine.zset.StoredSortedSet;
import org.jspecify.annotations.Nullable;

/// The commands on places, which are members of sorted sets.
public final class Places {
    /// A distance has four decimal places.
    private static final long DISTANCE_SCALE = 10_000;
    private static final int PRINT_STEPS = 5;

    private Places() {}

    public static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.GEOADD, Places::geoadd);
        handlers.put(RedisCommand.GEODIST, Places::geodist);
        handlers.put(RedisCommand.GEOHASH, Places::geohash);
        handlers.put(RedisCommand.GEOPOS, Places::geopos);
        handlers.put(RedisCommand.GEORADIUS, PlaceSearch::georadius);
        handlers.put(RedisCommand.GEORADIUS_RO, PlaceSearch::georadius);
        handlers.put(RedisCommand.GEORADIUSBYMEMBER, PlaceSearch::georadiusbymember);
        handlers.put(RedisCommand.GEORADIUSBYMEMBER_RO, PlaceSearch::georadiusbymember);
        handlers.put(RedisCommand.GEOSEARCH, PlaceSearch::geosearch);
        handlers.put(RedisCommand.GEOSEARCHSTORE, PlaceSearch::geosearch);
    }

    private static void geoadd(Invocation call) {
        var addition = new Addition(call);
        int first = 2;
        while (first < call.count() && addition.acceptOption(first))
            first++;
        int left = call.count() - first;
        if (left == 0 || left % 3 != 0 || addition.excludesAllMembers()) throw CallError.syntax();
        var elements = new ArrayList<ScoredMember>(left / 3);
        for (int i = first; i < call.count(); i += 3) {
            var cell = GridCell.around(Coordinates.parse(call, i), GridCell.FINEST_LEVEL);
            elements.add(new ScoredMember(call.argument(i + 2), cell.firstScore()));
        }
        addition.perform(elements);
    }

    private static void geodist(Invocation call) {
        if (call.count() > 5) throw CallError.syntax();
        double unitMeters = call.count() == 5 ? SearchArea.parseUnit(call, 4) : 1;
        var set = StoredSortedSet.find(call, call.key(1));
        var from = locate(set, call.argument(2));
        var to = locate(set, call.argument(3));
        if (from == null || to == null) {
            call.reply().nullString();
        } else {
            replyDistance(call, from.metersTo(to) / unitMeters);
        }
    }

    private static void geohash(Invocation call) {
        var set = StoredSortedSet.find(call, call.key(1));
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            var point = locate(set, call.argument(i));
            call.work().add(PRINT_STEPS);
            if (point == null) {
                call.reply().nullString();
            } else {
                call.reply().string(GridCell.text(point));
            }
        }
    }

    private static void geopos(Invocation call) {
        var set = StoredSortedSet.find(call, call.key(1));
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            var point = locate(set, call.argument(i));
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
        call.reply().string(scaled / DISTANCE_SCALE + "."
                + Long.toString(DISTANCE_SCALE + scaled % DISTANCE_SCALE).substring(1));
    }
}
