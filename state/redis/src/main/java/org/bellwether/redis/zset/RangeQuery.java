package org.bellwether.redis.zset;

import java.util.List;
import org.bellwether.redis.command.Handler;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.zset.Interval.Unit;
import org.bellwether.redis.zset.RankRange.Page;

/// The arguments of `ZRANGE`, of its older forms, and of `ZRANGESTORE`.
record RangeQuery(Interval interval, Page page, boolean withScores) {
    /// Whether the command's name sets the unit and the direction, or its options do.
    private enum Form {
        FIXED, GENERAL, STORING
    }

    /// Returns the handler of a command with this unit and direction. Only `ZRANGE` has options that change them.
    static Handler handler(Unit unit, boolean isReverse) {
        return call -> parse(call, Form.FIXED, unit, isReverse).reply(call);
    }

    static void zrange(Invocation call) {
        parse(call, Form.GENERAL, Unit.RANK, false).reply(call);
    }

    static void zrangestore(Invocation call) {
        var query = parse(call, Form.STORING, Unit.RANK, false);
        var set = StoredSortedSet.find(call, call.key(2));
        var elements = set == null
                ? List.<ScoredMember>of()
                : set.list(query.interval.in(set, query.page));
        SortedSetCommands.store(call, call.key(1), elements, "zrangestore");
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

    private static RangeQuery parse(Invocation call, Form form, Unit usualUnit,
            boolean isUsuallyReverse) {
        boolean stores = form == Form.STORING;
        boolean isGeneral = form != Form.FIXED;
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
                throw CommandError.syntax();
            }
        }
        if (count != -1 && unit == Unit.RANK) {
            throw new CommandError("ERR syntax error, LIMIT is only supported in combination with"
                    + " either BYSCORE or BYLEX");
        }
        if (withScores && unit == Unit.MEMBER) {
            throw new CommandError(
                    "ERR syntax error, WITHSCORES not supported in combination with BYLEX");
        }
        var interval = isReverse && unit != Unit.RANK
                ? unit.parse(call, first + 1, first)
                : unit.parse(call, first, first + 1);
        return new RangeQuery(interval, new Page(isReverse, offset, count), withScores);
    }
}
