package org.bellwether.machine.sort;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;

/// The commands on the order of elements: `SORT`.
public final class Sorting {
    private Sorting() {}

    public static void register(Map<RedisCommand, Handler> handlers) {}
}
