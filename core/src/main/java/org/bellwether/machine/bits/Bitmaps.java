package org.bellwether.machine.bits;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;

/// The commands on the bits of strings.
public final class Bitmaps {
    private Bitmaps() {}

    public static void register(Map<RedisCommand, Handler> handlers) {}
}
