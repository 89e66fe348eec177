package org.bellwether.machine.dump;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;

/// The commands on Redis's format for single values: `DUMP` and `RESTORE`.
public final class Dumps {
    private Dumps() {}

    public static void register(Map<RedisCommand, Handler> handlers) {}
}
