package org.bellwether.machine.geo;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;

/// The commands on places, which are members of sorted sets.
public final class Places {
    private Places() {}

    public static void register(Map<RedisCommand, Handler> handlers) {}
}
