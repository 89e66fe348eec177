package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.INSERT;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.RW;

import java.util.List;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands on HyperLogLogs, which are strings. The state machine performs them.
final class HyperLogLogCommands {
    private static final Group GROUP = new Group("hyperloglog", AclCategory.HYPERLOGLOG);

    private HyperLogLogCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.PFADD, DENYOOM, FAST).key(RW, INSERT)
                        .linearIn("elements given").since("2.8.9", "Adds elements."),
                GROUP.call(RedisCommand.PFCOUNT).keyRange(1, -1, RW, ACCESS)
                        .linearIn("keys given")
                        .since("2.8.9", "Estimates the number of different elements."),
                GROUP.call(RedisCommand.PFMERGE, DENYOOM).key(RW, ACCESS, INSERT)
                        .keyRange(2, -1, RO, ACCESS).linearIn("keys given")
                        .since("2.8.9", "Adds the elements of other HyperLogLogs."));
    }
}
