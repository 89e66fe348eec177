package org.bellwether.redis;

import java.util.stream.Stream;
import org.bellwether.api.StoreCall;

/// Makes calls for tests.
public final class Calls {
    private Calls() {}

    public static StoreCall of(String name, String... arguments) {
        return RedisCommands.call(
                Stream.concat(Stream.of(name), Stream.of(arguments)).toArray(String[]::new));
    }
}
