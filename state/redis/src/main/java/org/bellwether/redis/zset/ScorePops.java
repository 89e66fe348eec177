package org.bellwether.redis.zset;

import org.bellwether.api.Bytes;
import org.bellwether.redis.collection.BlockingTimeout;
import org.bellwether.redis.collection.MultiPop;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.zset.RankRange.Page;

/// The commands that take the members with the lowest or the highest scores. The blocking ones write no reply if they find
/// none.
final class ScorePops {
    private ScorePops() {}

    /// `ZPOPMIN` and `ZPOPMAX`.
    static void pop(Invocation call, boolean highest) {
        if (call.count() > 3) throw CommandError.syntax();
        boolean hasCount = call.count() == 3;
        long count = hasCount
                ? call.integer(2, 0, Long.MAX_VALUE, "ERR value is out of range, must be positive")
                : 1;
        var set = StoredSortedSet.find(call, call.key(1));
        if (set == null || count == 0) {
            call.reply().array(0);
            return;
        }
        var page = new Page(highest, 0, count);
        long taken = Math.min(count, set.size());
        boolean inPairs = hasCount && call.reply().isResp3();
        call.reply().array(inPairs ? taken : 2 * taken);
        take(call, set, page, inPairs);
        announce(call, call.key(1), highest);
    }

    /// `BZPOPMIN` and `BZPOPMAX`.
    static void blockingPop(Invocation call, boolean highest) {
        int timeoutAt = call.count() - 1;
        BlockingTimeout.ofSeconds(call, timeoutAt);
        for (int i = 1; i < timeoutAt; i++) {
            var set = StoredSortedSet.find(call, call.key(i));
            if (set == null) continue;
            call.reply().array(3);
            call.reply().bulkString(call.raw(i));
            take(call, set, new Page(highest, 0, 1), false);
            announce(call, call.key(i), highest);
            return;
        }
    }

    /// `ZMPOP` and `BZMPOP`.
    static void popMany(Invocation call, boolean blocks) {
        var pop = MultiPop.parse(call, blocks, "min", "max");
        boolean highest = pop.isSecondEnd();
        long count = pop.count();
        for (int i = pop.firstKeyAt(); i < pop.endAt(); i++) {
            var set = StoredSortedSet.find(call, call.key(i));
            if (set == null) continue;
            call.reply().array(2);
            call.reply().bulkString(call.raw(i));
            call.reply().array(Math.min(count, set.size()));
            take(call, set, new Page(highest, 0, count), true);
            announce(call, call.key(i), highest);
            return;
        }
        if (!blocks) call.reply().nullArray();
    }

    /// Moves elements from the set into the reply.
    private static void take(Invocation call, StoredSortedSet set, Page page, boolean inPairs) {
        var range = set.all().limited(page);
        for (var elements = set.iterator(range, page.isReverse()); elements.hasNext();) {
            var element = elements.next();
            if (inPairs) call.reply().array(2);
            call.reply().bulkString(element.member());
            ScoreReplies.score(call, element.score());
        }
        set.remove(range);
    }

    private static void announce(Invocation call, Bytes key, boolean highest) {
        call.keys().announce(key, highest ? "zpopmax" : "zpopmin");
    }
}
