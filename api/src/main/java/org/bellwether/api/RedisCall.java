package org.bellwether.api;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A command of Redis with its arguments, for a [Command.Call] or a [Read.Query].
///
/// The response is a [Result.Output] with the reply in Redis's protocol, or [Refusal.Rejected] with Redis's error. A blocking
/// command that finds nothing gets [Result.Absent].
///
/// @param arguments without the command's name; the name of a subcommand is the first
/// @param isResp3   whether the reply is in version 3 of the protocol, and not in version 2
public record RedisCall(RedisCommand command, List<Bytes> arguments, boolean isResp3) {
    private static final List<String> ZADD_OPTIONS = List.of("nx", "xx", "gt", "lt", "ch", "incr");

    /// @throws IllegalArgumentException if the command does not take this number of arguments
    public RedisCall {
        arguments = List.copyOf(arguments);
        int arity = command.arity();
        if (arity > 0 ? arguments.size() + 1 != arity : arguments.size() + 1 < -arity) {
            throw new IllegalArgumentException(
                    command + " does not take " + arguments.size() + " arguments");
        }
    }

    /// Returns a call whose arguments are texts, with a reply in version 2 of the protocol.
    public static RedisCall of(RedisCommand command, String... arguments) {
        return new RedisCall(command, Stream.of(arguments).map(Bytes::utf8).toList(), false);
    }

    /// Returns the keys among the arguments.
    public List<Bytes> keys() {
        return command.layout.keys(arguments);
    }

    /// Returns the keys whose values the reply or another key may show.
    public List<Bytes> readKeys() {
        // `ZADD … INCR` returns the score. Its options stand before the first score.
        boolean showsScore = command == RedisCommand.ZADD && arguments.stream().skip(1)
                .takeWhile(each -> ZADD_OPTIONS.stream().anyMatch(it -> KeyLayout.isWord(each, it)))
                .anyMatch(each -> KeyLayout.isWord(each, "incr"));
        // `PFMERGE` keeps the elements of its target.
        return showsScore || command == RedisCommand.PFMERGE
                ? keys()
                : command.effect.read(keys());
    }

    /// Returns the keys that the call may change.
    public List<Bytes> writtenKeys() {
        return switch (command) {
            case BITFIELD -> onlyGetsFields() ? List.of() : keys();
            case GEORADIUS -> geoTargets(5);
            case GEORADIUSBYMEMBER -> geoTargets(4);
            case SORT -> sortTarget();
            default -> command.effect.written(keys());
        };
    }

    private boolean is(int at, String word) {
        return KeyLayout.isWord(arguments.get(at), word);
    }

    private boolean onlyGetsFields() {
        for (int at = 1; at < arguments.size(); at += is(at, "get") ? 3 : 2)
            if (!is(at, "get") && !is(at, "overflow")) return false;
        return true;
    }

    private List<Bytes> geoTargets(int firstOption) {
        var targets = new ArrayList<Bytes>(1);
        for (int at = firstOption; at < arguments.size() - 1; at++)
            if (is(at, "store") || is(at, "storedist")) targets.add(arguments.get(++at));
        return targets;
    }

    /// The last `STORE` counts. A pattern can be named `store` too.
    private List<Bytes> sortTarget() {
        List<Bytes> target = List.of();
        for (int at = 1; at < arguments.size() - 1; at++) {
            if (is(at, "store"))
                target = List.of(arguments.get(++at));
            else if (is(at, "by") || is(at, "get")) at++;
        }
        return target;
    }

    /// Whether the call may read keys that it does not name: `SORT` with a `*` after `BY` or `GET`.
    public boolean readsOtherKeys() {
        if (command != RedisCommand.SORT && command != RedisCommand.SORT_RO) return false;
        for (int i = 1; i < arguments.size() - 1; i++) {
            var option = arguments.get(i);
            if (!KeyLayout.isWord(option, "by") && !KeyLayout.isWord(option, "get")) continue;
            for (byte each : arguments.get(i + 1).array())
                if (each == '*') return true;
        }
        return false;
    }

    boolean onlyRemoves() {
        return command.effect == KeyEffect.REMOVES || command.effect == KeyEffect.TAKES;
    }

    long bytes() {
        long bytes = 0;
        for (var argument : arguments)
            bytes += Integer.BYTES + argument.length();
        return bytes;
    }

    @Nullable
    Refusal check(Limits limits) {
        var refusal = limits.checkEach(keys());
        // The payload of RESTORE holds many values. Only the size of the command limits it.
        return refusal != null || command == RedisCommand.RESTORE
                ? refusal
                : Limits.firstRefusal(arguments, each -> limits.checkValue(each.length()));
    }
}
