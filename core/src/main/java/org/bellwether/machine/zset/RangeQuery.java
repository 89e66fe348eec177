package org.bellwether.machine.zset;

import java.util.List;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.zset.Interval.Unit;
import org.bellwether.machine.zset.RankRange.Page;

/// The arguments of `ZRANGE`, of its older forms, and of `ZRANGESTORE`.
record RangeQuery(Interval interval, Page page, boolean withScores) {
    /// Returns the handler of a command with this unit and direction. Only `ZRANGE` has options that change them.
    static Handler handler(Unit unit, boolean isReverse) {
        return call -> parse(call, unit, isReverse).reply(call);
    }

    static void zrangestore(Invocation call) {
        var query = parse(call, Unit.RANK, false);
        var set = StoredSortedSet.find(call, call.key(2));
        var elements = set == null
                ? List.<ScoredMember>of()
                : set.list(query.interval.in(set, query.page));
        SortedSets.store(call, call.key(1), elements, "zrangestore");
    }

    private void reply(Invocation call) {
        var set = StoredSortedSet.find(call, call.key(1));
        if (set == null) {
            call.reply().array(0);
            return;
        }
        var range = interval.in(set, page);
        ScoreReplies.begin(call, range.count(), withScores);
        for (var elements = set.iterator(range, page.isReverse()); elements.hasNext();)
            ScoreReplies.element(call, elements.next(), withScores);
    }

    private static RangeQuery parse(Invocation call, Unit usualUnit, boolean isUsuallyReverse) {
        boolean stores = call.command() == RedisCommand.ZRANGESTORE;
        boolean isGeneral = stores || call.command() == RedisCommand.ZRANGE;
        int first = stores ? 3 : 2;
        var unit = usualUnit;
        boolean isReverse = isUsuallyReverse;
        boolean withScores = false;
        long offset = 0;
        long count = -1;
        int at = first + 2;
        for (; at < call.count(); at++) {
            if (!stores && call.is(at, "withscores")) {
                withScores = true;
            } else if (call.is(at, "limit") && at + 2 < call.count()) {
                offset = call.integer(++at);
                count = call.integer(++at);
            } else if (isGeneral && !isReverse && call.is(at, "rev")) {
                isReverse = true;
            } else if (isGeneral && unit == Unit.RANK && call.is(at, "byscore")) {
                unit = Unit.SCORE;
            } else if (isGeneral && unit == Unit.RANK && call.is(at, "bylex")) {
                unit = Unit.MEMBER;
            } else {
                throw CallError.syntax();
            }
        }
        if (count != -1 && unit == Unit.RANK) {
            throw new CallError("ERR syntax error, LIMIT is only supported in combination with"
                    + " either BYSCORE or BYLEX");
        }
        if (withScores && unit == Unit.MEMBER) {
            throw new CallError(
                    "ERR syntax error, WITHSCORES not supported in combination with BYLEX");
        }
        var interval = isReverse && unit != Unit.RANK
                ? unit.parse(call, first + 1, first)
                : unit.parse(call, first, first + 1);
        return new RangeQuery(interval, new Page(isReverse, offset, count), withScores);
    }
}
