package org.bellwether.machine.hyperloglog;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;

/// The commands on HyperLogLogs.
public final class HyperLogLogs {
    private HyperLogLogs() {}

    public static void register(Map<RedisCommand, Handler> handlers) {}
}
