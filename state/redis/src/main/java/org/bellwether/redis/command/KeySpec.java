package org.bellwether.redis.command;

import java.util.Locale;
import java.util.Set;
import java.util.function.IntConsumer;
import org.bellwether.machine.number.Integers;
import org.bellwether.redis.toolkit.Arguments;

/// The positions of keys among the arguments (Redis, "Command key specifications").
///
/// @param first position of the first key, or of the first argument that is compared with a keyword
/// @param last  distance from the first key to the last one; if negative, the position from the end, where -1 is the last
///              argument. Only for [Search.Fixed]
/// @param step  distance between two keys
/// @param notes documentation; may be empty
public record KeySpec(int first, int last, int step, Set<KeyFlag> flags, String notes,
        Search search) {

    /// How the keys are found.
    public sealed interface Search {
        /// The number of arguments alone decides.
        record Fixed() implements Search {}

        /// The argument before the first key is the number of keys.
        record Counted() implements Search {}

        /// A key follows each `STORE` or each `STOREDIST`.
        record AfterKeyword(String keyword) implements Search {}

        /// The keys are the first half of the arguments after `STREAMS`.
        record AfterStreams() implements Search {}

        /// The key follows the last `STORE` among the options of `SORT`.
        record SortTarget() implements Search {}

        /// The keys depend on stored data.
        record Unknown() implements Search {}
    }

    public boolean isFixed() {
        return search instanceof Search.Fixed;
    }

    /// Whether a command that writes leaves these keys as they are.
    public boolean isReadOnly() {
        return flags.contains(KeyFlag.RO);
    }

    /// Whether the reply or another key may show their values.
    boolean showsValues() {
        return isReadOnly() || flags.contains(KeyFlag.ACCESS);
    }

    /// Passes the position of each key to the action; none if the number of keys is invalid. It reads
    /// options as the command does, so a value that looks like a keyword is not taken for one.
    public void forEach(Arguments arguments, IntConsumer action) {
        switch (search) {
            case Search.Fixed _ -> range(first, lastFixed(arguments.count()) + 1, action);
            case Search.Counted _ -> range(first, first + step * count(arguments), action);
            case Search.AfterKeyword(var keyword) -> storeTargets(keyword, arguments, action);
            case Search.AfterStreams _ -> {
                int start = afterStreams(arguments);
                range(start, start + (arguments.count() - start) / 2, action);
            }
            case Search.SortTarget _ -> sortTarget(arguments, action);
            case Search.Unknown _ -> {
                // No argument names them.
            }
        }
    }

    boolean isFixedKey(int position, int argumentCount) {
        return isFixed() && position >= first && position <= lastFixed(argumentCount)
                && (position - first) % step == 0;
    }

    private int lastFixed(int argumentCount) {
        return Math.min(last >= 0 ? first + last : argumentCount + last, argumentCount - 1);
    }

    private void range(int from, int end, IntConsumer action) {
        for (int at = from; at < end; at += step)
            action.accept(at);
    }

    private int count(Arguments arguments) {
        var count = Integers.parse(arguments.raw(first - 1));
        return count == null || count < 0 || count > (arguments.count() - first) / step
                ? 0
                : count.intValue();
    }

    private void storeTargets(String keyword, Arguments arguments, IntConsumer action) {
        var word = keyword.toLowerCase(Locale.ROOT);
        for (int at = first; at < arguments.count() - 1; at++) {
            if (arguments.is(at, word)) action.accept(at + 1);
            if (arguments.is(at, "store") || arguments.is(at, "storedist")) at++;
        }
    }

    /// Returns the position after `STREAMS`; the number of arguments if it is missing.
    private static int afterStreams(Arguments arguments) {
        int at = 1;
        while (at < arguments.count() && !arguments.is(at, "streams"))
            at += arguments.is(at, "group") ? 3 : arguments.is(at, "noack") ? 1 : 2;
        return Math.min(at + 1, arguments.count());
    }

    private void sortTarget(Arguments arguments, IntConsumer action) {
        int target = 0;
        for (int at = first; at < arguments.count() - 1; at++) {
            if (arguments.is(at, "store"))
                target = ++at;
            else if (arguments.is(at, "by") || arguments.is(at, "get")) at++;
        }
        if (target > 0) action.accept(target);
    }

    /// The position of the last key in the older format of `COMMAND INFO`.
    public int legacyLast() {
        return last >= 0 ? first + last : last;
    }
}
