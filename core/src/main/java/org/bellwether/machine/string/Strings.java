package org.bellwether.machine.string;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;

/// The commands on strings.
public final class Strings {
    private Strings() {}

    public static void register(Map<RedisCommand, Handler> handlers) {}
}
