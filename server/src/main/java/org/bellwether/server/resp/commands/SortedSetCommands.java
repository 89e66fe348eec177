package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.BLOCKING;
import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.CommandFlag.NOSCRIPT;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.DELETE;
import static org.bellwether.server.resp.connection.KeyFlag.OW;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.RW;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;

import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands on sorted sets. The state machine performs them.
final class SortedSetCommands {
    private static final Group GROUP = new Group("sorted-set", AclCategory.SORTEDSET);
    private static final String RANGE = "O(log(N)+M) for M of N members.";
    private static final String INTERSECTION = "O(N*M) for M sets, the smallest with N members.";
    private static final String PER_MEMBER = "O(M*log(N)) for M of N members.";
    private static final String ALL_MEMBERS = "O(N*log(N)) for N members in all sets.";

    private SortedSetCommands() {}

    static List<CommandInfo> rows() {
        return Stream.of(memberRows(), rangeRows(), combiningRows())
                .flatMap(List::stream).toList();
    }

    private static List<CommandInfo> memberRows() {
        return List.of(
                GROUP.call(RedisCommand.BZMPOP, BLOCKING).countedKeys(2, RW, ACCESS, DELETE)
                        .cost(PER_MEMBER).since("7.0.0", "Like ZMPOP, but waits for a member."),
                GROUP.call(RedisCommand.BZPOPMAX, NOSCRIPT, BLOCKING, FAST)
                        .keyRange(1, -2, RW, ACCESS, DELETE).logarithmicIn("members")
                        .since("5.0.0",
                                "Waits for a member in one of the sets, and pops the highest."),
                GROUP.call(RedisCommand.BZPOPMIN, NOSCRIPT, BLOCKING, FAST)
                        .keyRange(1, -2, RW, ACCESS, DELETE).logarithmicIn("members")
                        .since("5.0.0",
                                "Waits for a member in one of the sets, and pops the lowest."),
                GROUP.call(RedisCommand.ZADD, DENYOOM, FAST).key(RW, UPDATE).cost(PER_MEMBER)
                        .since("1.2.0", "Adds members, or changes their scores."),
                GROUP.call(RedisCommand.ZCARD, FAST).key(RO).since("1.2.0", "Counts the members."),
                GROUP.call(RedisCommand.ZINCRBY, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .logarithmicIn("members")
                        .since("1.2.0", "Adds a number to the score of a member."),
                GROUP.call(RedisCommand.ZMPOP).countedKeys(1, RW, ACCESS, DELETE).cost(PER_MEMBER)
                        .since("7.0.0", "Pops members from the first of the sets that has any."),
                GROUP.call(RedisCommand.ZMSCORE, FAST).key(RO, ACCESS).linearIn("members given")
                        .since("6.2.0", "Returns the scores of several members."),
                GROUP.call(RedisCommand.ZPOPMAX, FAST).key(RW, ACCESS, DELETE).cost(PER_MEMBER)
                        .since("5.0.0", "Removes the highest members, and returns them."),
                GROUP.call(RedisCommand.ZPOPMIN, FAST).key(RW, ACCESS, DELETE).cost(PER_MEMBER)
                        .since("5.0.0", "Removes the lowest members, and returns them."),
                GROUP.call(RedisCommand.ZRANDMEMBER).key(RO, ACCESS)
                        .tips("nondeterministic_output").linearIn("members returned")
                        .since("6.2.0", "Returns random members."),
                GROUP.call(RedisCommand.ZREM, FAST).key(RW, DELETE).cost(PER_MEMBER)
                        .since("1.2.0", "Removes members."),
                GROUP.call(RedisCommand.ZSCAN).key(RO, ACCESS).tips("nondeterministic_output")
                        .cost("O(1) for every call, O(N) for all of N members.")
                        .since("2.8.0", "Returns the members and their scores in pages."),
                GROUP.call(RedisCommand.ZSCORE, FAST).key(RO, ACCESS)
                        .since("1.2.0", "Returns the score of a member."));
    }

    private static List<CommandInfo> rangeRows() {
        return List.of(
                GROUP.call(RedisCommand.ZCOUNT, FAST).key(RO, ACCESS).logarithmicIn("members")
                        .since("2.0.0", "Counts the members between two scores."),
                GROUP.call(RedisCommand.ZLEXCOUNT, FAST).key(RO, ACCESS).logarithmicIn("members")
                        .since("2.8.9", "Counts the members between two names."),
                GROUP.call(RedisCommand.ZRANGE).key(RO, ACCESS).cost(RANGE)
                        .since("1.2.0", "Returns the members between two ranks, scores or names."),
                GROUP.call(RedisCommand.ZRANGEBYLEX).key(RO, ACCESS).cost(RANGE)
                        .deprecated("6.2.0", "`ZRANGE` with the `BYLEX` argument")
                        .since("2.8.9", "Returns the members between two names."),
                GROUP.call(RedisCommand.ZRANGEBYSCORE).key(RO, ACCESS).cost(RANGE)
                        .deprecated("6.2.0", "`ZRANGE` with the `BYSCORE` argument")
                        .since("1.0.5", "Returns the members between two scores."),
                GROUP.call(RedisCommand.ZRANGESTORE, DENYOOM).key(OW, UPDATE).key(2, RO, ACCESS)
                        .cost(RANGE).since("6.2.0", "Stores the result of ZRANGE."),
                GROUP.call(RedisCommand.ZRANK, FAST).key(RO, ACCESS).logarithmicIn("members")
                        .since("2.0.0",
                                "Returns the position of a member, counted from the lowest."),
                GROUP.call(RedisCommand.ZREMRANGEBYLEX).key(RW, DELETE).cost(PER_MEMBER)
                        .since("2.8.9", "Removes the members between two names."),
                GROUP.call(RedisCommand.ZREMRANGEBYRANK).key(RW, DELETE).cost(PER_MEMBER)
                        .since("2.0.0", "Removes the members between two ranks."),
                GROUP.call(RedisCommand.ZREMRANGEBYSCORE).key(RW, DELETE).cost(PER_MEMBER)
                        .since("1.2.0", "Removes the members between two scores."),
                GROUP.call(RedisCommand.ZREVRANGE).key(RO, ACCESS).cost(RANGE)
                        .deprecated("6.2.0", "`ZRANGE` with the `REV` argument")
                        .since("1.2.0",
                                "Returns the members between two ranks, the highest first."),
                GROUP.call(RedisCommand.ZREVRANGEBYLEX).key(RO, ACCESS).cost(RANGE)
                        .deprecated("6.2.0", "`ZRANGE` with the `REV` and `BYLEX` arguments")
                        .since("2.8.9",
                                "Returns the members between two names, the highest first."),
                GROUP.call(RedisCommand.ZREVRANGEBYSCORE).key(RO, ACCESS).cost(RANGE)
                        .deprecated("6.2.0", "`ZRANGE` with the `REV` and `BYSCORE` arguments")
                        .since("2.2.0",
                                "Returns the members between two scores, the highest first."),
                GROUP.call(RedisCommand.ZREVRANK, FAST).key(RO, ACCESS).logarithmicIn("members")
                        .since("2.0.0",
                                "Returns the position of a member, counted from the highest."));
    }

    private static List<CommandInfo> combiningRows() {
        return List.of(
                GROUP.call(RedisCommand.ZDIFF).countedKeys(1, RO, ACCESS).cost(ALL_MEMBERS)
                        .since("6.2.0", "Returns the members that only the first set has."),
                GROUP.call(RedisCommand.ZDIFFSTORE, DENYOOM).key(OW, UPDATE)
                        .countedKeys(2, RO, ACCESS).cost(ALL_MEMBERS)
                        .since("6.2.0", "Stores the result of ZDIFF."),
                GROUP.call(RedisCommand.ZINTER).countedKeys(1, RO, ACCESS).cost(ALL_MEMBERS)
                        .since("6.2.0", "Returns the members that all sets have."),
                GROUP.call(RedisCommand.ZINTERCARD).countedKeys(1, RO, ACCESS).cost(INTERSECTION)
                        .since("7.0.0", "Counts the members that all sets have."),
                GROUP.call(RedisCommand.ZINTERSTORE, DENYOOM).key(OW, UPDATE)
                        .countedKeys(2, RO, ACCESS).cost(ALL_MEMBERS)
                        .since("2.0.0", "Stores the result of ZINTER."),
                GROUP.call(RedisCommand.ZUNION).countedKeys(1, RO, ACCESS).cost(ALL_MEMBERS)
                        .since("6.2.0", "Returns the members that any of the sets has."),
                GROUP.call(RedisCommand.ZUNIONSTORE, DENYOOM).key(OW, UPDATE)
                        .countedKeys(2, RO, ACCESS).cost(ALL_MEMBERS)
                        .since("2.0.0", "Stores the result of ZUNION."));
    }
}
