package org.bellwether.redis.string;

import com.dynatrace.hash4j.hashing.Hashing;
import java.util.HexFormat;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// `DIGEST`, and the conditions `IFDEQ` and `IFDNE`, which compare a string by its digest.
final class Digests {
    private static final int DIGITS = 16;

    private Digests() {}

    static void digest(Invocation call) {
        var value = StringValue.find(call, call.key(1));
        if (value == null)
            call.reply().nullBulkString();
        else
            call.reply().bulkString(of(call, value));
    }

    private static String of(Invocation call, StringValue value) {
        call.work().addBytes(value.length());
        return HexFormat.of().toHexDigits(Hashing.xxh3_64().hashBytesToLong(value.readAll()));
    }

    static boolean isCondition(Arguments arguments, int at) {
        return at + 1 < arguments.count()
                && (arguments.is(at, "ifdeq") || arguments.is(at, "ifdne"));
    }

    /// @param at where the condition stands
    static boolean holds(Invocation call, int at, @Nullable StringValue value) {
        boolean wantsEqual = call.is(at, "ifdeq");
        if (value == null) return !wantsEqual;
        if (call.raw(at + 1).length != DIGITS)
            throw new CommandError("ERR must be exactly " + DIGITS + " hexadecimal characters");
        return call.is(at + 1, of(call, value)) == wantsEqual;
    }
}
