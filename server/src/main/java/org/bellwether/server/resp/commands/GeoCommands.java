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
    private static final String PER_MEMBER = "O(M*log(N)) for M of N members.";
    private static final String AREA = "O(log(N)+M) for N places, M of them near the area.";

    private GeoCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                GROUP.call(RedisCommand.GEOADD, DENYOOM).key(RW, UPDATE).cost(PER_MEMBER)
                        .since("3.2.0", "Adds places, or moves them."),
                GROUP.call(RedisCommand.GEODIST).key(RO, ACCESS)
                        .since("3.2.0", "Returns the distance between two places."),
                GROUP.call(RedisCommand.GEOHASH).key(RO, ACCESS).linearIn("places given")
                        .since("3.2.0", "Returns the geohashes of places."),
                GROUP.call(RedisCommand.GEOPOS).key(RO, ACCESS).linearIn("places given")
                        .since("3.2.0", "Returns the coordinates of places."),
                GROUP.call(RedisCommand.GEORADIUS, DENYOOM).key(RO, ACCESS)
                        .keyAfter("STORE", 6, OW, UPDATE).keyAfter("STOREDIST", 6, OW, UPDATE)
                        .cost(AREA)
                        .deprecated("6.2.0",
                                "`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` argument")
                        .since("3.2.0", "Returns or stores the places near a point."),
                GROUP.call(RedisCommand.GEORADIUS_RO).key(RO, ACCESS).cost(AREA)
                        .deprecated("6.2.0", "`GEOSEARCH` with the `BYRADIUS` argument")
                        .since("3.2.10", "Returns the places near a point."),
                GROUP.call(RedisCommand.GEORADIUSBYMEMBER, DENYOOM).key(RO, ACCESS)
                        .keyAfter("STORE", 5, OW, UPDATE).keyAfter("STOREDIST", 5, OW, UPDATE)
                        .cost(AREA)
                        .deprecated("6.2.0",
                                "`GEOSEARCH` and `GEOSEARCHSTORE` with the `BYRADIUS` and `FROMMEMBER` arguments")
                        .since("3.2.0", "Returns or stores the places near another place."),
                GROUP.call(RedisCommand.GEORADIUSBYMEMBER_RO).key(RO, ACCESS).cost(AREA)
                        .deprecated("6.2.0",
                                "`GEOSEARCH` with the `BYRADIUS` and `FROMMEMBER` arguments")
                        .since("3.2.10", "Returns the places near another place."),
                GROUP.call(RedisCommand.GEOSEARCH).key(RO, ACCESS).cost(AREA)
                        .since("6.2.0", "Returns the places in a circle or a box."),
                GROUP.call(RedisCommand.GEOSEARCHSTORE, DENYOOM).key(OW, UPDATE)
                        .key(2, RO, ACCESS).cost(AREA)
                        .since("6.2.0", "Stores the result of GEOSEARCH."));
    }
}
