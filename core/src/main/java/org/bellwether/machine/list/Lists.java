package org.bellwether.machine.list;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;

/// The commands on lists.
public final class Lists {
    private Lists() {}

    public static void register(Map<RedisCommand, Handler> handlers) {}
}
