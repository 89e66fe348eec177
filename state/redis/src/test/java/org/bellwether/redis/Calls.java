package org.bellwether.redis;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.api.StoreCall;

/// Makes calls for tests.
public final class Calls {
    private Calls() {}

    public static StoreCall of(String name, String... arguments) {
        return RedisCommands.call(
                Stream.concat(Stream.of(name), Stream.of(arguments)).toArray(String[]::new));
    }

    /// Repeats a text for each number, which replaces `#`.
    public static String numbered(String format, int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> format.replace("#", Integer.toString(i)))
                .collect(Collectors.joining(" "));
    }
}
