package org.bellwether.server.resp.connection;

import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.bellwether.server.resp.protocol.Arguments;
import org.bellwether.server.resp.protocol.CommandError;
import org.bellwether.server.resp.protocol.WholeNumber;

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

        /// One key follows a keyword.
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

    /// Returns the positions of the keys; none if their number is invalid.
    IntStream positions(Arguments arguments) {
        return switch (search) {
            case Search.Fixed _ -> fixedPositions(arguments.count());
            case Search.Counted _ -> IntStream.range(first, first + count(arguments));
            case Search.AfterKeyword(var keyword) ->
                IntStream.range(after(keyword, arguments), arguments.count()).limit(1);
            case Search.AfterStreams _ -> {
                int start = after("streams", arguments);
                yield IntStream.range(start, start + (arguments.count() - start) / 2);
            }
            case Search.SortTarget _ -> sortTarget(arguments);
            case Search.Unknown _ -> IntStream.empty();
        };
    }

    /// Like [#positions], but finds only the keys that follow from the number of arguments.
    IntStream fixedPositions(int argumentCount) {
        if (!isFixed()) return IntStream.empty();
        int end = Math.min(last >= 0 ? first + last : argumentCount + last, argumentCount - 1);
        return IntStream.iterate(first, at -> at <= end, at -> at + step);
    }

    private int count(Arguments arguments) {
        try {
            return WholeNumber.parse(arguments.get(first - 1), 0, arguments.count() - first, "");
        } catch (CommandError invalid) {
            return 0;
        }
    }

    /// Returns the position after a keyword; the number of arguments if it is missing.
    private int after(String keyword, Arguments arguments) {
        var word = keyword.toLowerCase(Locale.ROOT);
        for (int at = first; at < arguments.count(); at++)
            if (arguments.is(at, word)) return at + 1;
        return arguments.count();
    }

    private IntStream sortTarget(Arguments arguments) {
        int target = 0;
        for (int at = first; at < arguments.count() - 1; at++) {
            if (arguments.is(at, "store"))
                target = ++at;
            else if (arguments.is(at, "limit"))
                at += 2;
            else if (arguments.is(at, "by") || arguments.is(at, "get")) at++;
        }
        return target == 0 ? IntStream.empty() : IntStream.of(target);
    }

    /// The position of the last key in the older format of `COMMAND INFO`.
    public int legacyLast() {
        return last >= 0 ? first + last : last;
    }
}
