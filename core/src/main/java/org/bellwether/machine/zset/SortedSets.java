package org.bellwether.machine.zset;

import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallDatabase;
import org.bellwether.machine.call.Doubles;
import org.bellwether.machine.call.ElementScan;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.call.RandomChoice;
import org.bellwether.machine.keyspace.ValueType;
import org.bellwether.machine.zset.Combination.Operator;
import org.bellwether.machine.zset.Combination.Use;
import org.bellwether.machine.zset.Interval.Unit;
import org.bellwether.machine.zset.RankRange.Page;

/// The commands on sorted sets.
public final class SortedSets {
    /// Redis stores a score up to this size as an integer in a compact set, and `ZSCAN` shows all its digits.
    private static final double COMPACT_INTEGER_MAX = 0x1p62;

    private SortedSets() {}

    public static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.ZADD, Addition::zadd);
        handlers.put(RedisCommand.ZINCRBY, Addition::zadd);
        handlers.put(RedisCommand.ZREM, SortedSets::zrem);
        handlers.put(RedisCommand.ZCARD, SortedSets::zcard);
        handlers.put(RedisCommand.ZSCORE, SortedSets::scores);
        handlers.put(RedisCommand.ZMSCORE, SortedSets::zmscore);
        handlers.put(RedisCommand.ZRANK, call -> rank(call, false));
        handlers.put(RedisCommand.ZREVRANK, call -> rank(call, true));
        handlers.put(RedisCommand.ZRANDMEMBER, SortedSets::zrandmember);
        handlers.put(RedisCommand.ZSCAN, SortedSets::zscan);
        handlers.put(RedisCommand.ZPOPMIN, call -> ScorePops.pop(call, false));
        handlers.put(RedisCommand.ZPOPMAX, call -> ScorePops.pop(call, true));
        handlers.put(RedisCommand.BZPOPMIN, call -> ScorePops.blockingPop(call, false));
        handlers.put(RedisCommand.BZPOPMAX, call -> ScorePops.blockingPop(call, true));
        handlers.put(RedisCommand.ZMPOP, call -> ScorePops.popMany(call, false));
        handlers.put(RedisCommand.BZMPOP, call -> ScorePops.popMany(call, true));
        registerRanges(handlers);
        registerCombinations(handlers);
    }

    private static void registerCombinations(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.ZUNION, Combination.handler(Operator.UNION, Use.REPLY));
        handlers.put(RedisCommand.ZUNIONSTORE, Combination.handler(Operator.UNION, Use.STORE));
        handlers.put(RedisCommand.ZINTER, Combination.handler(Operator.INTERSECTION, Use.REPLY));
        handlers.put(RedisCommand.ZINTERSTORE,
                Combination.handler(Operator.INTERSECTION, Use.STORE));
        handlers.put(RedisCommand.ZINTERCARD,
                Combination.handler(Operator.INTERSECTION, Use.COUNT));
        handlers.put(RedisCommand.ZDIFF, Combination.handler(Operator.DIFFERENCE, Use.REPLY));
        handlers.put(RedisCommand.ZDIFFSTORE, Combination.handler(Operator.DIFFERENCE, Use.STORE));
    }

    private static void registerRanges(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.ZRANGE, RangeQuery.handler(Unit.RANK, false));
        handlers.put(RedisCommand.ZREVRANGE, RangeQuery.handler(Unit.RANK, true));
        handlers.put(RedisCommand.ZRANGEBYSCORE, RangeQuery.handler(Unit.SCORE, false));
        handlers.put(RedisCommand.ZREVRANGEBYSCORE, RangeQuery.handler(Unit.SCORE, true));
        handlers.put(RedisCommand.ZRANGEBYLEX, RangeQuery.handler(Unit.MEMBER, false));
        handlers.put(RedisCommand.ZREVRANGEBYLEX, RangeQuery.handler(Unit.MEMBER, true));
        handlers.put(RedisCommand.ZRANGESTORE, RangeQuery::zrangestore);
        handlers.put(RedisCommand.ZCOUNT, call -> count(call, Unit.SCORE));
        handlers.put(RedisCommand.ZLEXCOUNT, call -> count(call, Unit.MEMBER));
        handlers.put(RedisCommand.ZREMRANGEBYRANK, call -> removeRange(call, Unit.RANK));
        handlers.put(RedisCommand.ZREMRANGEBYSCORE, call -> removeRange(call, Unit.SCORE));
        handlers.put(RedisCommand.ZREMRANGEBYLEX, call -> removeRange(call, Unit.MEMBER));
    }

    /// Ends a command that stores its result: replaces or deletes the key, announces that, and replies with the count.
    ///
    /// @param elements in any order, each member once
    public static void store(Invocation call, Bytes key, List<ScoredMember> elements,
            String event) {
        if (!elements.isEmpty()) {
            if (!StoredSortedSet.replace(call, key, elements))
                throw new IllegalArgumentException("a member occurs twice");
            call.keys().announce(key, event);
        } else if (call.keys().delete(key)) {
            call.keys().announce(key, CallDatabase.GENERIC_EVENT, "del");
        }
        call.reply().integer(elements.size());
    }

    /// Sweeps the stale entries of a set for about this many steps. The key is argument 1.
    public static void onTimer(Invocation call, long steps) {
        var set = StoredSortedSet.find(call, call.key(1));
        if (set != null) set.sweep(steps);
    }

    private static void zrem(Invocation call) {
        var set = StoredSortedSet.find(call, call.key(1));
        long removed = 0;
        for (int i = 2; set != null && i < call.count(); i++) {
            if (set.remove(call.argument(i))) removed++;
        }
        if (removed > 0) call.keys().announce(call.key(1), "zrem");
        call.reply().integer(removed);
    }

    private static void zcard(Invocation call) {
        var set = StoredSortedSet.find(call, call.key(1));
        call.reply().integer(set == null ? 0 : set.size());
    }

    private static void zmscore(Invocation call) {
        call.reply().array(call.count() - 2);
        scores(call);
    }

    private static void scores(Invocation call) {
        var set = StoredSortedSet.find(call, call.key(1));
        for (int i = 2; i < call.count(); i++)
            ScoreReplies.score(call, set == null ? Double.NaN : set.score(call.argument(i)));
    }

    private static void rank(Invocation call, boolean isReverse) {
        var set = StoredSortedSet.find(call, call.key(1));
        double score = set == null ? Double.NaN : set.score(call.argument(2));
        if (set == null || Double.isNaN(score)) {
            call.reply().nullString();
            return;
        }
        long rank = set.countBelow(new ScoredMember(call.argument(2), score));
        call.reply().integer(isReverse ? set.size() - 1 - rank : rank);
    }

    private static void count(Invocation call, Unit unit) {
        var interval = unit.parse(call, 2, 3);
        var set = StoredSortedSet.find(call, call.key(1));
        call.reply().integer(set == null ? 0 : interval.in(set, Page.ALL).count());
    }

    private static void removeRange(Invocation call, Unit unit) {
        var interval = unit.parse(call, 2, 3);
        var set = StoredSortedSet.find(call, call.key(1));
        var range = set == null ? RankRange.EMPTY : interval.in(set, Page.ALL);
        if (set != null && range.count() > 0) {
            set.remove(range);
            call.keys().announce(call.key(1), call.command().redisName());
        }
        call.reply().integer(range.count());
    }

    private static void zrandmember(Invocation call) {
        if (call.count() == 2) {
            var set = StoredSortedSet.find(call, call.key(1));
            call.reply().string(set == null ? null : set.at(call.random(set.size())).member());
            return;
        }
        var choice = RandomChoice.parse(call, "withscores");
        var set = StoredSortedSet.find(call, call.key(1));
        choice.beginReply(call.reply(), set == null ? 0 : set.size());
        if (set == null) return;
        if (choice.takesAll(set.size())) {
            set.iterator(set.all(), true).forEachRemaining(
                    element -> ScoreReplies.element(call, element, choice.withValues()));
        } else {
            choice.forEachPosition(call, set.size(),
                    rank -> ScoreReplies.element(call, set.at(rank), choice.withValues()));
        }
    }

    private static void zscan(Invocation call) {
        var scan = ElementScan.begin(call, ValueType.ZSET);
        if (scan == null) return;
        var set = new StoredSortedSet(call, scan.collection());
        var page = set.isLarge()
                ? set.page(scan)
                : set.list().stream().filter(each -> scan.matches(each.member())).toList();
        scan.beginReply(2L * page.size());
        for (var element : page) {
            double score = element.score();
            boolean isInteger = !set.isLarge() && Math.abs(score) <= COMPACT_INTEGER_MAX
                    && score == Math.rint(score);
            call.reply().string(element.member());
            call.reply().string(
                    isInteger ? Long.toString((long) score) : Doubles.format(score, call.work()));
        }
    }
}
