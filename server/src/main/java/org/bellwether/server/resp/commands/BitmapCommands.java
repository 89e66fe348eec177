package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.OW;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.RW;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;
import static org.bellwether.server.resp.connection.KeyFlag.VARIABLE_FLAGS;

import java.util.List;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands on the bits of strings. The state machine performs them.
final class BitmapCommands {
    private static final Group GROUP = new Group("bitmap", AclCategory.BITMAP);

    private BitmapCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.BITCOUNT).key(RO, ACCESS).linearIn("bytes")
                        .since("2.6.0", "Counts the bits that are 1."),
                GROUP.call(RedisCommand.BITFIELD, DENYOOM).key(RW, ACCESS, UPDATE, VARIABLE_FLAGS)
                        .linearIn("operations given")
                        .since("3.2.0", "Reads and changes integers at any bit position."),
                GROUP.call(RedisCommand.BITFIELD_RO, FAST).key(RO, ACCESS)
                        .linearIn("operations given")
                        .since("6.0.0", "Reads integers at any bit position."),
                GROUP.call(RedisCommand.BITOP, DENYOOM).key(2, OW, UPDATE)
                        .keyRange(3, -1, RO, ACCESS).linearIn("bytes of all strings")
                        .since("2.6.0", "Combines strings bit by bit, and stores the result."),
                GROUP.call(RedisCommand.BITPOS).key(RO, ACCESS).linearIn("bytes searched")
                        .since("2.8.7", "Returns the position of the first bit that is 0 or 1."),
                GROUP.call(RedisCommand.GETBIT, FAST).key(RO, ACCESS)
                        .since("2.2.0", "Returns one bit."),
                GROUP.call(RedisCommand.SETBIT, DENYOOM).key(RW, ACCESS, UPDATE)
                        .since("2.2.0", "Sets one bit, and returns its previous value."));
    }
}
