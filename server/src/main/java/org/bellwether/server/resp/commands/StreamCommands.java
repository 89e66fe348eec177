package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.BLOCKING;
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

/// The commands on streams. The state machine performs them.
final class StreamCommands {
    private static final Group GROUP = new Group("stream", AclCategory.STREAM);

    private StreamCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.XACK, FAST).key(RW, UPDATE).since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.XADD, DENYOOM, FAST).key(RW, UPDATE)
                        .tips("nondeterministic_output").since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.XAUTOCLAIM, FAST).key(RW, DELETE)
                        .tips("nondeterministic_output").since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.XCLAIM, FAST).key(RW, UPDATE)
                        .tips("nondeterministic_output").since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.XDEL, FAST).key(RW, DELETE).since("5.0.0", "TODO"),
                GROUP.command("xgroup", -2).subcommands(List.of(
                        GROUP.call(RedisCommand.XGROUP_CREATE, DENYOOM).key(2, RW, INSERT)
                                .since("5.0.0", "TODO"),
                        GROUP.call(RedisCommand.XGROUP_CREATECONSUMER, DENYOOM).key(2, RW, INSERT)
                                .since("6.2.0", "TODO"),
                        GROUP.call(RedisCommand.XGROUP_DELCONSUMER).key(2, RW, DELETE)
                                .since("5.0.0", "TODO"),
                        GROUP.call(RedisCommand.XGROUP_DESTROY).key(2, RW, DELETE).since("5.0.0",
                                "TODO"),
                        GROUP.call(RedisCommand.XGROUP_SETID).key(2, RW, UPDATE).since("5.0.0",
                                "TODO")))
                        .since("5.0.0", "TODO"),
                GROUP.command("xinfo", -2).subcommands(List.of(
                        GROUP.call(RedisCommand.XINFO_CONSUMERS).key(2, RO, ACCESS)
                                .tips("nondeterministic_output").since("5.0.0", "TODO"),
                        GROUP.call(RedisCommand.XINFO_GROUPS).key(2, RO, ACCESS).since("5.0.0",
                                "TODO"),
                        GROUP.call(RedisCommand.XINFO_STREAM).key(2, RO, ACCESS).since("5.0.0",
                                "TODO")))
                        .since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.XLEN, FAST).key(RO).since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.XPENDING).key(RO, ACCESS).tips("nondeterministic_output")
                        .since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.XRANGE).key(RO, ACCESS).since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.XREAD, BLOCKING).since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.XREADGROUP, BLOCKING).since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.XREVRANGE).key(RO, ACCESS).since("5.0.0", "TODO"),
                GROUP.call(RedisCommand.XSETID, DENYOOM, FAST).key(RW, UPDATE).since("5.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.XTRIM).key(RW, DELETE).tips("nondeterministic_output")
                        .since("5.0.0", "TODO"));
    }
}
