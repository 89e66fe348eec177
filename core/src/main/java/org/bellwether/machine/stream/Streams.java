package org.bellwether.machine.stream;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;

/// The commands on streams.
public final class Streams {
    private Streams() {}

    public static void register(Map<RedisCommand, Handler> handlers) {}
}
