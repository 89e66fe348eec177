package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.BLOCKING;
import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.CommandFlag.NOSCRIPT;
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

/// The commands on lists. The state machine performs them.
final class ListCommands {
    private static final Group GROUP = new Group("list", AclCategory.LIST);

    private ListCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.BLMOVE, DENYOOM, NOSCRIPT, BLOCKING).key(RW, ACCESS, DELETE)
                        .key(2, RW, INSERT).since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.BLMPOP, BLOCKING).countedKeys(2, RW, ACCESS, DELETE)
                        .since("7.0.0", "TODO"),
                GROUP.call(RedisCommand.BLPOP, NOSCRIPT, BLOCKING)
                        .keyRange(1, -2, RW, ACCESS, DELETE).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.BRPOP, NOSCRIPT, BLOCKING)
                        .keyRange(1, -2, RW, ACCESS, DELETE).since("2.0.0", "TODO"),
                GROUP.call(RedisCommand.BRPOPLPUSH, DENYOOM, NOSCRIPT, BLOCKING)
                        .key(RW, ACCESS, DELETE).key(2, RW, INSERT).since("2.2.0", "TODO"),
                GROUP.call(RedisCommand.LINDEX).key(RO, ACCESS).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.LINSERT, DENYOOM).key(RW, INSERT).since("2.2.0", "TODO"),
                GROUP.call(RedisCommand.LLEN, FAST).key(RO).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.LMOVE, DENYOOM).key(RW, ACCESS, DELETE).key(2, RW, INSERT)
                        .since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.LMPOP).countedKeys(1, RW, ACCESS, DELETE).since("7.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.LPOP, FAST).key(RW, ACCESS, DELETE).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.LPOS).key(RO, ACCESS).since("6.0.6", "TODO"),
                GROUP.call(RedisCommand.LPUSH, DENYOOM, FAST).key(RW, INSERT).since("1.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.LPUSHX, DENYOOM, FAST).key(RW, INSERT).since("2.2.0",
                        "TODO"),
                GROUP.call(RedisCommand.LRANGE).key(RO, ACCESS).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.LREM).key(RW, DELETE).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.LSET, DENYOOM).key(RW, UPDATE).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.LTRIM).key(RW, DELETE).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.RPOP, FAST).key(RW, ACCESS, DELETE).since("1.0.0", "TODO"),
                GROUP.call(RedisCommand.RPOPLPUSH, DENYOOM).key(RW, ACCESS, DELETE)
                        .key(2, RW, INSERT).since("1.2.0", "TODO"),
                GROUP.call(RedisCommand.RPUSH, DENYOOM, FAST).key(RW, INSERT).since("1.0.0",
                        "TODO"),
                GROUP.call(RedisCommand.RPUSHX, DENYOOM, FAST).key(RW, INSERT).since("2.2.0",
                        "TODO"));
    }
}
