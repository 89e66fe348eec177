package org.bellwether.machine.set;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;

/// The commands on sets.
public final class Sets {
    private Sets() {}

    public static void register(Map<RedisCommand, Handler> handlers) {}
}
