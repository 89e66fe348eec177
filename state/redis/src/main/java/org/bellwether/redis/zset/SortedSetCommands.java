package org.bellwether.redis.zset;

import static org.bellwether.redis.command.CommandFlag.BLOCKING;
import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.SORTED_SET;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.DELETE;
import static org.bellwether.redis.command.KeyFlag.OW;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.WaitForm;
import org.bellwether.jobs.QueueRole;
import org.bellwether.machine.call.CollectionTimer;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.machine.scope.StagedDatabase;
import org.bellwether.redis.collection.Doubles;
import org.bellwether.redis.collection.ElementScan;
import org.bellwether.redis.collection.RandomChoice;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.zset.Combination.Operator;
import org.bellwether.redis.zset.Combination.Use;
import org.bellwether.redis.zset.Interval.Unit;
import org.bellwether.redis.zset.RankRange.Page;

/// The commands on sorted sets.
public final class SortedSetCommands {
    /// Sweeps the stale entries of a set.
    public static final CollectionTimer TIMER = new CollectionTimer(SortedSetCommands::sweep,
            false);

    private static final String PER_MEMBER = "O(M*log(N)) for M of N members.";
    private static final String ALL_MEMBERS = "O(N*log(N)) for N members in all sets.";
    private static final String INTERSECTION = "O(N*M) for M sets, the smallest with N members.";
    private static final String RANGE = "O(log(N)+M) for M of N members.";

    /// Redis stores a score up to this size as an integer in a compact set, and `ZSCAN` shows all its digits.
    private static final double COMPACT_INTEGER_MAX = 0x1p62;

    private SortedSetCommands() {}

    public static List<CommandDefinition> definitions() {
        return Stream.of(onMembers(), onCombinations(), onRanges()).flatMap(List::stream).toList();
    }

    private static List<CommandDefinition> onMembers() {
        return List.of(
                SORTED_SET.command("zadd", -4, WRITE, DENYOOM, FAST).key(RW, UPDATE)
                        .inQueues(QueueRole.ADDITION)
                        .cost(PER_MEMBER).keyUse(Addition::keyUse)
                        .handledBy(call -> Addition.zadd(call, false))
                        .since("1.2.0", "Adds members, or changes their scores."),
                SORTED_SET.command("zincrby", 4, WRITE, DENYOOM, FAST)
                        .inQueues(QueueRole.ADDITION)
                        .key(RW, ACCESS, UPDATE).logarithmicIn("members")
                        .handledBy(call -> Addition.zadd(call, true))
                        .since("1.2.0", "Adds a number to the score of a member."),
                SORTED_SET.command("zrem", -3, WRITE, FAST).key(RW, DELETE)
                        .inQueues(QueueRole.MEMBER_REMOVAL)
                        .cost(PER_MEMBER)
                        .handledBy(SortedSetCommands::zrem)
                        .since("1.2.0", "Removes members."),
                SORTED_SET.command("zcard", 2, READONLY, FAST).key(RO)
                        .handledBy(SortedSetCommands::zcard)
                        .since("1.2.0", "Counts the members."),
                SORTED_SET.command("zscore", 3, READONLY, FAST).key(RO, ACCESS)
                        .handledBy(SortedSetCommands::scores)
                        .since("1.2.0", "Returns the score of a member."),
                SORTED_SET.command("zmscore", -3, READONLY, FAST).key(RO, ACCESS)
                        .linearIn("members given")
                        .handledBy(SortedSetCommands::zmscore)
                        .since("6.2.0", "Returns the scores of several members."),
                SORTED_SET.command("zrank", -3, READONLY, FAST).key(RO, ACCESS)
                        .logarithmicIn("members")
                        .handledBy(call -> rank(call, false))
                        .since("2.0.0",
                                "Returns the position of a member, counted from the lowest."),
                SORTED_SET.command("zrevrank", -3, READONLY, FAST).key(RO, ACCESS)
                        .logarithmicIn("members")
                        .handledBy(call -> rank(call, true))
                        .since("2.0.0",
                                "Returns the position of a member, counted from the highest."),
                SORTED_SET.command("zrandmember", -2, READONLY).key(RO, ACCESS)
                        .inQueues(QueueRole.READ)
                        .tips("nondeterministic_output").linearIn("members returned")
                        .handledBy(SortedSetCommands::zrandmember)
                        .since("6.2.0", "Returns random members."),
                SORTED_SET.command("zscan", -3, READONLY).key(RO, ACCESS)
                        .inQueues(QueueRole.READ)
                        .tips("nondeterministic_output")
                        .cost("O(1) for every call, O(N) for all of N members.")
                        .handledBy(SortedSetCommands::zscan)
                        .since("2.8.0", "Returns the members and their scores in pages."),
                SORTED_SET.command("zpopmin", -2, WRITE, FAST).key(RW, ACCESS, DELETE)
                        .inQueues(QueueRole.MEMBER_POP)
                        .cost(PER_MEMBER)
                        .handledBy(call -> ScorePops.pop(call, false))
                        .since("5.0.0", "Removes the lowest members, and returns them."),
                SORTED_SET.command("zpopmax", -2, WRITE, FAST).key(RW, ACCESS, DELETE)
                        .inQueues(QueueRole.MEMBER_POP)
                        .cost(PER_MEMBER)
                        .handledBy(call -> ScorePops.pop(call, true))
                        .since("5.0.0", "Removes the highest members, and returns them."),
                SORTED_SET.command("bzpopmin", -3, WRITE, BLOCKING, FAST)
                        .inQueues(QueueRole.MEMBER_POP)
                        .keyRange(1, -2, RW, ACCESS, DELETE).logarithmicIn("members")
                        .waits(WaitForm.POP, ValueType.ZSET)
                        .handledBy(call -> ScorePops.blockingPop(call, false))
                        .since("5.0.0",
                                "Waits for a member in one of the sets, and pops the lowest."),
                SORTED_SET.command("bzpopmax", -3, WRITE, BLOCKING, FAST)
                        .inQueues(QueueRole.MEMBER_POP)
                        .keyRange(1, -2, RW, ACCESS, DELETE).logarithmicIn("members")
                        .waits(WaitForm.POP, ValueType.ZSET)
                        .handledBy(call -> ScorePops.blockingPop(call, true))
                        .since("5.0.0",
                                "Waits for a member in one of the sets, and pops the highest."),
                SORTED_SET.command("zmpop", -4, WRITE).countedKeys(1, RW, ACCESS, DELETE)
                        .inQueues(QueueRole.MEMBER_POP)
                        .cost(PER_MEMBER)
                        .handledBy(call -> ScorePops.popMany(call, false))
                        .since("7.0.0", "Pops members from the first of the sets that has any."),
                SORTED_SET.command("bzmpop", -5, WRITE, BLOCKING)
                        .inQueues(QueueRole.MEMBER_POP)
                        .countedKeys(2, RW, ACCESS, DELETE).cost(PER_MEMBER)
                        .waits(WaitForm.MULTI_POP, ValueType.ZSET)
                        .handledBy(call -> ScorePops.popMany(call, true))
                        .since("7.0.0", "Like ZMPOP, but waits for a member."));
    }

    private static List<CommandDefinition> onCombinations() {
        return List.of(
                SORTED_SET.command("zunion", -3, READONLY).countedKeys(1, RO, ACCESS)
                        .cost(ALL_MEMBERS)
                        .handledBy(Combination.handler(Operator.UNION, Use.REPLY))
                        .since("6.2.0", "Returns the members that any of the sets has."),
                SORTED_SET.command("zunionstore", -4, WRITE, DENYOOM).key(OW, UPDATE)
                        .countedKeys(2, RO, ACCESS).cost(ALL_MEMBERS)
                        .handledBy(Combination.handler(Operator.UNION, Use.STORE))
                        .since("2.0.0", "Stores the result of ZUNION."),
                SORTED_SET.command("zinter", -3, READONLY).countedKeys(1, RO, ACCESS)
                        .cost(ALL_MEMBERS)
                        .handledBy(Combination.handler(Operator.INTERSECTION, Use.REPLY))
                        .since("6.2.0", "Returns the members that all sets have."),
                SORTED_SET.command("zinterstore", -4, WRITE, DENYOOM).key(OW, UPDATE)
                        .countedKeys(2, RO, ACCESS).cost(ALL_MEMBERS)
                        .handledBy(Combination.handler(Operator.INTERSECTION, Use.STORE))
                        .since("2.0.0", "Stores the result of ZINTER."),
                SORTED_SET.command("zintercard", -3, READONLY).countedKeys(1, RO, ACCESS)
                        .cost(INTERSECTION)
                        .handledBy(Combination.handler(Operator.INTERSECTION, Use.COUNT))
                        .since("7.0.0", "Counts the members that all sets have."),
                SORTED_SET.command("zdiff", -3, READONLY).countedKeys(1, RO, ACCESS)
                        .cost(ALL_MEMBERS)
                        .handledBy(Combination.handler(Operator.DIFFERENCE, Use.REPLY))
                        .since("6.2.0", "Returns the members that only the first set has."),
                SORTED_SET.command("zdiffstore", -4, WRITE, DENYOOM).key(OW, UPDATE)
                        .countedKeys(2, RO, ACCESS).cost(ALL_MEMBERS)
                        .handledBy(Combination.handler(Operator.DIFFERENCE, Use.STORE))
                        .since("6.2.0", "Stores the result of ZDIFF."));
    }

    private static List<CommandDefinition> onRanges() {
        return List.of(
                SORTED_SET.command("zrange", -4, READONLY).key(RO, ACCESS).cost(RANGE)
                        .inQueues(QueueRole.SCORE_READ)
                        .handledBy(RangeQuery::zrange)
                        .since("1.2.0", "Returns the members between two ranks, scores or names."),
                SORTED_SET.command("zrevrange", -4, READONLY).key(RO, ACCESS).cost(RANGE)
                        .inQueues(QueueRole.READ)
                        .deprecated("6.2.0", "`ZRANGE` with the `REV` argument")
                        .handledBy(RangeQuery.handler(Unit.RANK, true))
                        .since("1.2.0",
                                "Returns the members between two ranks, the highest first."),
                SORTED_SET.command("zrangebyscore", -4, READONLY).key(RO, ACCESS)
                        .inQueues(QueueRole.SCORE_READ)
                        .cost(RANGE).deprecated("6.2.0", "`ZRANGE` with the `BYSCORE` argument")
                        .handledBy(RangeQuery.handler(Unit.SCORE, false))
                        .since("1.0.5", "Returns the members between two scores."),
                SORTED_SET.command("zrevrangebyscore", -4, READONLY).key(RO, ACCESS)
                        .inQueues(QueueRole.READ)
                        .cost(RANGE)
                        .deprecated("6.2.0", "`ZRANGE` with the `REV` and `BYSCORE` arguments")
                        .handledBy(RangeQuery.handler(Unit.SCORE, true))
                        .since("2.2.0",
                                "Returns the members between two scores, the highest first."),
                SORTED_SET.command("zrangebylex", -4, READONLY).key(RO, ACCESS).cost(RANGE)
                        .inQueues(QueueRole.READ)
                        .deprecated("6.2.0", "`ZRANGE` with the `BYLEX` argument")
                        .handledBy(RangeQuery.handler(Unit.MEMBER, false))
                        .since("2.8.9", "Returns the members between two names."),
                SORTED_SET.command("zrevrangebylex", -4, READONLY).key(RO, ACCESS)
                        .inQueues(QueueRole.READ)
                        .cost(RANGE)
                        .deprecated("6.2.0", "`ZRANGE` with the `REV` and `BYLEX` arguments")
                        .handledBy(RangeQuery.handler(Unit.MEMBER, true))
                        .since("2.8.9",
                                "Returns the members between two names, the highest first."),
                SORTED_SET.command("zrangestore", -5, WRITE, DENYOOM).key(OW, UPDATE)
                        .key(2, RO, ACCESS).cost(RANGE)
                        .handledBy(RangeQuery::zrangestore)
                        .since("6.2.0", "Stores the result of ZRANGE."),
                SORTED_SET.command("zcount", 4, READONLY, FAST).key(RO, ACCESS)
                        .logarithmicIn("members")
                        .handledBy(call -> count(call, Unit.SCORE))
                        .since("2.0.0", "Counts the members between two scores."),
                SORTED_SET.command("zlexcount", 4, READONLY, FAST).key(RO, ACCESS)
                        .logarithmicIn("members")
                        .handledBy(call -> count(call, Unit.MEMBER))
                        .since("2.8.9", "Counts the members between two names."),
                SORTED_SET.command("zremrangebyrank", 4, WRITE).key(RW, DELETE)
                        .inQueues(QueueRole.REMOVAL)
                        .cost(PER_MEMBER)
                        .handledBy(call -> removeRange(call, Unit.RANK))
                        .since("2.0.0", "Removes the members between two ranks."),
                SORTED_SET.command("zremrangebyscore", 4, WRITE).key(RW, DELETE)
                        .inQueues(QueueRole.REMOVAL)
                        .cost(PER_MEMBER)
                        .handledBy(call -> removeRange(call, Unit.SCORE))
                        .since("1.2.0", "Removes the members between two scores."),
                SORTED_SET.command("zremrangebylex", 4, WRITE).key(RW, DELETE)
                        .inQueues(QueueRole.REMOVAL)
                        .cost(PER_MEMBER)
                        .handledBy(call -> removeRange(call, Unit.MEMBER))
                        .since("2.8.9", "Removes the members between two names."));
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
            call.keys().announce(key, StagedDatabase.GENERIC_EVENT, "del");
        }
        call.reply().integer(elements.size());
    }

    private static void sweep(CommandScope scope, Bytes key, long steps) {
        var set = StoredSortedSet.find(scope, key);
        if (set != null) set.sweep(steps);
    }

    private static void zrem(Invocation call) {
        var set = StoredSortedSet.find(call, call.key(1));
        long removed = 0;
        for (int i = 2; set != null && i < call.count(); i++) {
            if (set.remove(call.raw(i))) removed++;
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
            ScoreReplies.score(call, set == null ? Double.NaN : set.score(call.raw(i)));
    }

    private static void rank(Invocation call, boolean isReverse) {
        if (call.count() > 4) throw CommandError.wrongNumber(call.name());
        boolean withScore = call.count() == 4;
        if (withScore && !call.is(3, "withscore")) throw CommandError.syntax();
        var set = StoredSortedSet.find(call, call.key(1));
        double score = set == null ? Double.NaN : set.score(call.raw(2));
        if (set != null && !Double.isNaN(score)) {
            long rank = set.countBelow(new ScoredMember(call.raw(2), score));
            if (withScore) call.reply().array(2);
            call.reply().integer(isReverse ? set.size() - 1 - rank : rank);
            if (withScore) ScoreReplies.score(call, score);
        } else if (withScore) {
            call.reply().nullArray();
        } else {
            call.reply().nullBulkString();
        }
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
            call.keys().announce(call.key(1), call.name());
        }
        call.reply().integer(range.count());
    }

    private static void zrandmember(Invocation call) {
        if (call.count() == 2) {
            var set = StoredSortedSet.find(call, call.key(1));
            call.reply().bulkString(set == null ? null : set.at(call.random(set.size())).member());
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
        scan.beginReply((scan.hasValues() ? 2L : 1) * page.size());
        for (var element : page) {
            call.reply().bulkString(element.member());
            if (scan.hasValues())
                call.reply().bulkString(scannedScore(call, element.score(), set.isLarge()));
        }
    }

    /// In a large set, `ZSCAN` of Redis has 17 digits, unlike its other commands.
    private static String scannedScore(Invocation call, double score, boolean isLarge) {
        if (isLarge) return Doubles.formatAllDigits(score, call.work());
        return Math.abs(score) <= COMPACT_INTEGER_MAX && score == Math.rint(score)
                ? Long.toString((long) score)
                : Doubles.format(score, call);
    }
}
