package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.DELETE;
import static org.bellwether.server.resp.connection.KeyFlag.INSERT;
import static org.bellwether.server.resp.connection.KeyFlag.OW;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.RW;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands on sets. The state machine performs them.
final class UnorderedSetCommands {
    private static final Group GROUP = new Group("set", AclCategory.SET);

    private UnorderedSetCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.SADD, DENYOOM, FAST).key(RW, INSERT).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SCARD, FAST).key(RO).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SDIFF).keyRange(1, -1, RO, ACCESS)
                        .tips("nondeterministic_output_order").since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SDIFFSTORE, DENYOOM).key(OW, UPDATE)
                        .keyRange(2, -1, RO, ACCESS).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SINTER).keyRange(1, -1, RO, ACCESS)
                        .tips("nondeterministic_output_order").since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SINTERCARD).countedKeys(1, RO, ACCESS).since("7.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.SINTERSTORE, DENYOOM).key(RW, UPDATE)
                        .keyRange(2, -1, RO, ACCESS).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SISMEMBER, FAST).key(RO).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SMEMBERS).key(RO, ACCESS)
                        .tips("nondeterministic_output_order").since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SMISMEMBER, FAST).key(RO, ACCESS).since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.SMOVE, FAST).key(RW, ACCESS, DELETE).key(2, RW, INSERT)
                        .since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SPOP, FAST).key(RW, ACCESS, DELETE)
                        .tips("nondeterministic_output").since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SRANDMEMBER).key(RO, ACCESS).tips("nondeterministic_output")
                        .since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SREM, FAST).key(RW, DELETE).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SSCAN).key(RO, ACCESS).tips("nondeterministic_output")
                        .since("2.8.0", "TODO"),
                GROUP.call(RedisCommand.SUNION).keyRange(1, -1, RO, ACCESS)
                        .tips("nondeterministic_output_order").since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SUNIONSTORE, DENYOOM).key(OW, UPDATE)
                        .keyRange(2, -1, RO, ACCESS).since("1.0.0", "TODO"));
    }
}
