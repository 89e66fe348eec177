package org.bellwether.tests.history;

import java.util.List;
import java.util.regex.Pattern;
import org.bellwether.simulation.history.Operation;
import org.bellwether.simulation.history.Operation.Guard;
import org.bellwether.simulation.history.Operation.Kind;

/// Lua scripts for the operations of a linearizability history. Each reads its key, decides in Lua, and writes without a
/// condition, so a script that sees an old state makes the history not linearizable. Each returns the number that it has read, or
/// 0 for an absent key.
final class KeyScripts {
    private static final String READ = "local old = tonumber(redis.call('GET', KEYS[1]) or 0)\n";
    private static final String SET = "redis.call('SET', KEYS[1], ARGV[1])\n";
    private static final String DELETE = "redis.call('DEL', KEYS[1])\n";
    private static final String ADD = "redis.call('SET', KEYS[1], old + ARGV[1])\n";

    /// Endings of a script.
    static final String RETURN = "return old";
    static final String FAIL = "error('found ' .. old)";
    static final String EXCEED = "return #string.rep('x', 1e9)";

    /// The error of [#FAIL], with the number that the script has read.
    static final Pattern FAILURE = Pattern.compile("ERR user_script:\\d+: found (\\d+) ");
    /// The error of [#EXCEED].
    static final Pattern OVER_LIMIT = Pattern
            .compile("ERR the script exceeded the limit of \\d+ ");

    private KeyScripts() {}

    /// Returns the script without its ending.
    static String body(Kind kind, Guard guard) {
        var write = switch (kind) {
            case GET -> "";
            case PUT -> SET;
            case DELETE -> DELETE;
            case ADD -> ADD;
        };
        return READ + switch (guard) {
            case Guard.Always() -> write;
            case Guard.Absent() -> "if old == 0 then " + write + "end\n";
            case Guard.Exists() -> "if old ~= 0 then " + write + "end\n";
            case Guard.Is _ -> "if old == tonumber(ARGV[2]) then " + write + "end\n";
        };
    }

    /// Returns `ARGV`.
    static List<String> arguments(Guard guard, int value) {
        return List.of(Integer.toString(value), Integer.toString(
                guard instanceof Guard.Is(int expected) ? expected : Operation.ABSENT));
    }
}
