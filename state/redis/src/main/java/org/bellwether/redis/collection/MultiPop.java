package org.bellwether.redis.collection;

import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// The arguments that `LMPOP`, `ZMPOP` and their blocking forms have in common.
///
/// @param firstKeyAt the position of the first key
/// @param endAt      the position behind the keys, of the word for the end to take from
/// @param isSecondEnd whether that word is the second of the two
public record MultiPop(int firstKeyAt, int endAt, boolean isSecondEnd, long count) {
    /// @param firstEnd  lower case, such as `left`
    /// @param secondEnd lower case, such as `right`
    /// @throws CommandError if the arguments are invalid
    public static MultiPop parse(Invocation call, boolean blocks, String firstEnd,
            String secondEnd) {
        int firstKeyAt = blocks ? 3 : 2;
        long keys = call.integer(firstKeyAt - 1, 1, Long.MAX_VALUE,
                "ERR numkeys should be greater than 0");
        if (keys >= call.count() - firstKeyAt) throw CommandError.syntax();
        int endAt = firstKeyAt + (int) keys;
        boolean isSecondEnd = call.is(endAt, secondEnd);
        if (!isSecondEnd && !call.is(endAt, firstEnd)) throw CommandError.syntax();
        long count = parseCount(call, endAt + 1);
        if (blocks) BlockingTimeout.ofSeconds(call, 1);
        return new MultiPop(firstKeyAt, endAt, isSecondEnd, count);
    }

    private static long parseCount(Invocation call, int at) {
        if (at == call.count()) return 1;
        if (!call.is(at, "count") || at + 1 == call.count()) throw CommandError.syntax();
        long count = call.integer(at + 1, 1, Long.MAX_VALUE, "ERR count should be greater than 0");
        if (at + 2 < call.count()) throw CommandError.syntax();
        return count;
    }
}
