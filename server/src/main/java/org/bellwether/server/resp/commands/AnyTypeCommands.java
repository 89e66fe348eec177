package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.OW;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands on keys of any type. The state machine performs them.
final class AnyTypeCommands {
    private static final Group GROUP = new Group("generic", AclCategory.KEYSPACE);

    private AnyTypeCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.DUMP).key(RO, ACCESS).tips("nondeterministic_output")
                        .since("2.6.0", "TODO"),
                GROUP.call(RedisCommand.LCS).keyRange(1, 1, RO, ACCESS).since("7.0.0", "TODO"),
                GROUP.call(RedisCommand.RESTORE, DENYOOM).key(OW, UPDATE).since("2.6.0", "TODO"),
                GROUP.call(RedisCommand.SORT, DENYOOM).key(RO, ACCESS).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.SORT_RO).key(RO, ACCESS).since("7.0.0", "TODO"));
    }
}
