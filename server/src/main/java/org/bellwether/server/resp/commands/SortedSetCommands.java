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
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands on sorted sets. The state machine performs them.
final class SortedSetCommands {
    private static final Group GROUP = new Group("sorted-set", AclCategory.SORTEDSET);

    private SortedSetCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.BZMPOP, BLOCKING).countedKeys(2, RW, ACCESS, DELETE)
                        .since("7.0.0", "TODO"),
                GROUP.call(RedisCommand.BZPOPMAX, NOSCRIPT, BLOCKING, FAST)
                        .keyRange(1, -2, RW, ACCESS, DELETE).since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.BZPOPMIN, NOSCRIPT, BLOCKING, FAST)
                        .keyRange(1, -2, RW, ACCESS, DELETE).since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.ZADD, DENYOOM, FAST).key(RW, UPDATE).since("1.2.0", "TODO"),
                GROUP.call(RedisCommand.ZCARD, FAST).key(RO).since("1.2.0", "TODO"),
                GROUP.call(RedisCommand.ZCOUNT, FAST).key(RO, ACCESS).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.ZDIFF).countedKeys(1, RO, ACCESS).since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.ZDIFFSTORE, DENYOOM).key(OW, UPDATE)
                        .countedKeys(2, RO, ACCESS).since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.ZINCRBY, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .since("1.2.0", "TODO"),
                GROUP.call(RedisCommand.ZINTER).countedKeys(1, RO, ACCESS).since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.ZINTERCARD).countedKeys(1, RO, ACCESS).since("7.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.ZINTERSTORE, DENYOOM).key(OW, UPDATE)
                        .countedKeys(2, RO, ACCESS).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.ZLEXCOUNT, FAST).key(RO, ACCESS).since("2.8.9", "TODO"),
                GROUP.call(RedisCommand.ZMPOP).countedKeys(1, RW, ACCESS, DELETE).since("7.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.ZMSCORE, FAST).key(RO, ACCESS).since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.ZPOPMAX, FAST).key(RW, ACCESS, DELETE).since("5.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.ZPOPMIN, FAST).key(RW, ACCESS, DELETE).since("5.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.ZRANDMEMBER).key(RO, ACCESS).tips("nondeterministic_output")
                        .since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.ZRANGE).key(RO, ACCESS).since("1.2.0", "TODO"),
                GROUP.call(RedisCommand.ZRANGEBYLEX).key(RO, ACCESS).since("2.8.9", "TODO"),
                GROUP.call(RedisCommand.ZRANGEBYSCORE).key(RO, ACCESS).since("1.0.5", "TODO"),
                GROUP.call(RedisCommand.ZRANGESTORE, DENYOOM).key(OW, UPDATE).key(2, RO, ACCESS)
                        .since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.ZRANK, FAST).key(RO, ACCESS).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.ZREM, FAST).key(RW, DELETE).since("1.2.0", "TODO"),
                GROUP.call(RedisCommand.ZREMRANGEBYLEX).key(RW, DELETE).since("2.8.9", "TODO"),
                GROUP.call(RedisCommand.ZREMRANGEBYRANK).key(RW, DELETE).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.ZREMRANGEBYSCORE).key(RW, DELETE).since("1.2.0", "TODO"),
                GROUP.call(RedisCommand.ZREVRANGE).key(RO, ACCESS).since("1.2.0", "TODO"),
                GROUP.call(RedisCommand.ZREVRANGEBYLEX).key(RO, ACCESS).since("2.8.9", "TODO"),
                GROUP.call(RedisCommand.ZREVRANGEBYSCORE).key(RO, ACCESS).since("2.2.0", "TODO"),
                GROUP.call(RedisCommand.ZREVRANK, FAST).key(RO, ACCESS).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.ZSCAN).key(RO, ACCESS).tips("nondeterministic_output")
                        .since("2.8.0", "TODO"),
                GROUP.call(RedisCommand.ZSCORE, FAST).key(RO, ACCESS).since("1.2.0", "TODO"),
                GROUP.call(RedisCommand.ZUNION).countedKeys(1, RO, ACCESS).since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.ZUNIONSTORE, DENYOOM).key(OW, UPDATE)
                        .countedKeys(2, RO, ACCESS).since("2.0.0", "TODO"));
    }
}
