package org.bellwether.machine.hash;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;

/// The commands on hashes.
public final class Hashes {
    private Hashes() {}

    public static void register(Map<RedisCommand, Handler> handlers) {}

    /// Removes fields that have expired. The key is argument 1.
    public static void onTimer(Invocation call) {}
}
