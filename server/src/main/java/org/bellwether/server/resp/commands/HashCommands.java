package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.DELETE;
import static org.bellwether.server.resp.connection.KeyFlag.INSERT;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.RW;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands on hashes. The state machine performs them.
final class HashCommands {
    private static final Group GROUP = new Group("hash", AclCategory.HASH);

    private HashCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.HDEL, FAST).key(RW, DELETE).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.HEXISTS, FAST).key(RO).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.HEXPIRE, DENYOOM, FAST).key(RW, UPDATE).since("7.4.0",
                        "TODO"),
                GROUP.call(RedisCommand.HEXPIREAT, DENYOOM, FAST).key(RW, UPDATE).since("7.4.0",
                        "TODO"),
                GROUP.call(RedisCommand.HEXPIRETIME, FAST).key(RO, ACCESS).since("7.4.0", "TODO"),
                GROUP.call(RedisCommand.HGET, FAST).key(RO, ACCESS).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.HGETALL).key(RO, ACCESS)
                        .tips("nondeterministic_output_order").since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.HGETDEL, FAST).key(RW, ACCESS, DELETE).since("8.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.HGETEX, FAST).key(RW, ACCESS, UPDATE).since("8.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.HINCRBY, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.HINCRBYFLOAT, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .since("2.6.0", "TODO"),
                GROUP.call(RedisCommand.HKEYS).key(RO, ACCESS).tips("nondeterministic_output_order")
                        .since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.HLEN, FAST).key(RO).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.HMGET, FAST).key(RO, ACCESS).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.HMSET, DENYOOM, FAST).key(RW, UPDATE).since("2.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.HPERSIST, FAST).key(RW, UPDATE).since("7.4.0", "TODO"),
                GROUP.call(RedisCommand.HPEXPIRE, DENYOOM, FAST).key(RW, UPDATE).since("7.4.0",
                        "TODO"),
                GROUP.call(RedisCommand.HPEXPIREAT, DENYOOM, FAST).key(RW, UPDATE).since("7.4.0",
                        "TODO"),
                GROUP.call(RedisCommand.HPEXPIRETIME, FAST).key(RO, ACCESS).since("7.4.0", "TODO"),
                GROUP.call(RedisCommand.HPTTL, FAST).key(RO, ACCESS).since("7.4.0", "TODO"),
                GROUP.call(RedisCommand.HRANDFIELD).key(RO, ACCESS).tips("nondeterministic_output")
                        .since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.HSCAN).key(RO, ACCESS).tips("nondeterministic_output")
                        .since("2.8.0", "TODO"),
                GROUP.call(RedisCommand.HSET, DENYOOM, FAST).key(RW, UPDATE).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.HSETEX, DENYOOM, FAST).key(RW, UPDATE).since("8.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.HSETNX, DENYOOM, FAST).key(RW, INSERT).since("2.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.HSTRLEN, FAST).key(RO).since("3.2.0", "TODO"),
                GROUP.call(RedisCommand.HTTL, FAST).key(RO, ACCESS).since("7.4.0", "TODO"),
                GROUP.call(RedisCommand.HVALS).key(RO, ACCESS).tips("nondeterministic_output_order")
                        .since("2.0.0", "TODO"));
    }
}
