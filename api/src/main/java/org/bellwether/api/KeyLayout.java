package org.bellwether.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;

/// Which arguments of a [RedisCommand] are keys. The command's name does not count as an argument here.
enum KeyLayout {
    NONE, FIRST, SECOND, FIRST_TWO, ALL, ALL_BUT_LAST, FROM_SECOND,
    /// The first argument is the number of keys, and they follow it.
    FIRST_COUNTS,
    /// The second argument is the number of keys, and they follow it.
    SECOND_COUNTS, FIRST_AND_SECOND_COUNTS,
    /// The first argument, and each one after the word `STORE` or `STOREDIST`, also where that word
    /// is no option. [RedisCall#writtenKeys] is exact.
    FIRST_AND_STORE,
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
            case FIRST_AND_STORE -> withFirst(arguments, stored(arguments));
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
            if (digit < '0' || digit > '9' || count > rest.size()) return List.of();
        }
        return rest.subList(0, (int) count);
    }

    private static List<Bytes> stored(List<Bytes> arguments) {
        var keys = new ArrayList<Bytes>(1);
        for (int i = 1; i < arguments.size() - 1; i++) {
            if (isWord(arguments.get(i), "store") || isWord(arguments.get(i), "storedist"))
                keys.add(arguments.get(i + 1));
        }
        return keys;
    }

    /// Skips the values of options, because a group or a consumer can be named `streams`.
    private static List<Bytes> streams(List<Bytes> arguments) {
        int at = 0;
        while (at < arguments.size() && !isWord(arguments.get(at), "streams")) {
            var option = arguments.get(at);
            at += isWord(option, "group") ? 3 : isWord(option, "noack") ? 1 : 2;
        }
        if (at >= arguments.size()) return List.of();
        return arguments.subList(at + 1, at + 1 + (arguments.size() - at - 1) / 2);
    }

    static boolean isWord(Bytes argument, String word) {
        return argument.length() == word.length()
                && new String(argument.array(), ISO_8859_1).equalsIgnoreCase(word);
    }
}
