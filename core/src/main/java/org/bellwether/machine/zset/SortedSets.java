package org.bellwether.machine.zset;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;

/// The commands on sorted sets.
public final class SortedSets {
    private SortedSets() {}

    public static void register(Map<RedisCommand, Handler> handlers) {}
}
