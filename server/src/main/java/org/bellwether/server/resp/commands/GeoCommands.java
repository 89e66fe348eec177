package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.DENYOOM;
import static org.bellwether.server.resp.connection.KeyFlag.ACCESS;
import static org.bellwether.server.resp.connection.KeyFlag.OW;
import static org.bellwether.server.resp.connection.KeyFlag.RO;
import static org.bellwether.server.resp.connection.KeyFlag.RW;
import static org.bellwether.server.resp.connection.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.api.RedisCommand;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow.Group;

/// The commands on places, which are members of sorted sets. The state machine performs them.
final class GeoCommands {
    private static final Group GROUP = new Group("geo", AclCategory.GEO);

    private GeoCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.GEOADD, DENYOOM).key(RW, UPDATE).since("3.2.0", "TODO"),
                GROUP.call(RedisCommand.GEODIST).key(RO, ACCESS).since("3.2.0", "TODO"),
                GROUP.call(RedisCommand.GEOHASH).key(RO, ACCESS).since("3.2.0", "TODO"),
                GROUP.call(RedisCommand.GEOPOS).key(RO, ACCESS).since("3.2.0", "TODO"),
                GROUP.call(RedisCommand.GEORADIUS, DENYOOM).key(RO, ACCESS).since("3.2.0", "TODO"),
                GROUP.call(RedisCommand.GEORADIUS_RO).key(RO, ACCESS).since("3.2.10", "TODO"),
                GROUP.call(RedisCommand.GEORADIUSBYMEMBER, DENYOOM).key(RO, ACCESS).since("3.2.0",
                        "TODO"),
                GROUP.call(RedisCommand.GEORADIUSBYMEMBER_RO).key(RO, ACCESS).since("3.2.10",
                        "TODO"),
                GROUP.call(RedisCommand.GEOSEARCH).key(RO, ACCESS).since("6.2.0", "TODO"),
                GROUP.call(RedisCommand.GEOSEARCHSTORE, DENYOOM).key(OW, UPDATE).key(2, RO, ACCESS)
                        .since("6.2.0", "TODO"));
    }
}
