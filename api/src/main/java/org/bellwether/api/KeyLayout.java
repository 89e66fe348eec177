package org.bellwether.api;

import java.util.ArrayList;
import java.util.List;

/// Which arguments of a deprecated `RedisCommand` are keys. Its name counts as no argument.
enum KeyLayout {
    NONE, FIRST, SECOND, FIRST_TWO, ALL, ALL_BUT_LAST, FROM_SECOND,
    /// The first argument is the number of keys, and they follow it.
    FIRST_COUNTS,
    /// The second argument is the number of keys, and they follow it.
    SECOND_COUNTS, FIRST_AND_SECOND_COUNTS,
    /// The first argument, and the targets among the options of `GEORADIUS`, …
    POINT_AND_STORE,
    /// … `GEORADIUSBYMEMBER` …
    MEMBER_AND_STORE,
    /// … or `SORT`.
    SORTED_AND_STORE,
    /// The first half of the arguments after the option `STREAMS`.
    AFTER_STREAMS;

    /// Returns the keys. If their number is invalid, the command fails before it uses any of them.
    ///
    /// @param arguments as many as the command's arity allows
    List<Bytes> keys(List<Bytes> arguments) {
        return switch (this) {
            case NONE -> List.of();
            case FIRST -> List.of(arguments.getFirst());
            case SECOND -> List.of(arguments.get(1));
            case FIRST_TWO -> arguments.subList(0, 2);
            case ALL -> arguments;
            case ALL_BUT_LAST -> arguments.subList(0, arguments.size() - 1);
            case FROM_SECOND -> arguments.subList(1, arguments.size());
            case FIRST_COUNTS -> counted(arguments, 0);
            case SECOND_COUNTS -> counted(arguments, 1);
            case FIRST_AND_SECOND_COUNTS -> withFirst(arguments, counted(arguments, 1));
            case POINT_AND_STORE -> withFirst(arguments, geoTargets(arguments, 5));
            case MEMBER_AND_STORE -> withFirst(arguments, geoTargets(arguments, 4));
            case SORTED_AND_STORE -> withFirst(arguments, sortTarget(arguments));
            case AFTER_STREAMS -> streams(arguments);
        };
    }

    private static List<Bytes> withFirst(List<Bytes> arguments, List<Bytes> others) {
        var keys = new ArrayList<>(arguments.subList(0, 1));
        keys.addAll(others);
        return keys;
    }

    private static List<Bytes> counted(List<Bytes> arguments, int countAt) {
        var rest = arguments.subList(countAt + 1, arguments.size());
        long count = 0;
        for (byte digit : arguments.get(countAt).array()) {
            count = 10 * count + digit - '0';
            // A number with a leading zero is invalid.
            if (digit < '0' || digit > '9' || count == 0 || count > rest.size()) return List.of();
        }
        return rest.subList(0, (int) count);
    }

    private static List<Bytes> geoTargets(List<Bytes> arguments, int firstOption) {
        var targets = new ArrayList<Bytes>(1);
        for (int at = firstOption; at < arguments.size() - 1; at++) {
            if (arguments.get(at).isWord("store") || arguments.get(at).isWord("storedist"))
                targets.add(arguments.get(++at));
        }
        return targets;
    }

    /// The last `STORE` counts. A pattern can be named `store` too.
    private static List<Bytes> sortTarget(List<Bytes> arguments) {
        List<Bytes> target = List.of();
        for (int at = 1; at < arguments.size() - 1; at++) {
            var option = arguments.get(at);
            if (option.isWord("store"))
                target = List.of(arguments.get(++at));
            else if (option.isWord("by") || option.isWord("get")) at++;
        }
        return target;
    }

    /// Skips the values of options, because a group or a consumer can be named `streams`.
    private static List<Bytes> streams(List<Bytes> arguments) {
        int at = 0;
        while (at < arguments.size() && !arguments.get(at).isWord("streams")) {
            var option = arguments.get(at);
            at += option.isWord("group") ? 3 : option.isWord("noack") ? 1 : 2;
        }
        if (at >= arguments.size()) return List.of();
        return arguments.subList(at + 1, at + 1 + (arguments.size() - at - 1) / 2);
    }
}
