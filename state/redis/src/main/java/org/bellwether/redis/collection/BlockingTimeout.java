package org.bellwether.redis.collection;

import org.bellwether.machine.number.Integers;
import org.bellwether.machine.number.LongDouble;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// The timeout of a blocking command. The methods return milliseconds, and 0 for no limit. The sum
/// of a timeout and the present time fits into 64 bits.
public final class BlockingTimeout {
    private static final String NEGATIVE = "ERR timeout is negative";
    private static final int SECOND_MILLIS = 1000;
    /// Exact arithmetic with a short fraction such as 0.01.
    private static final int FRACTION_STEPS = 200;
    /// The same with thousands of digits or a large exponent.
    private static final int LONG_FRACTION_STEPS = 50_000;
    private static final int SHORT_FRACTION_BYTES_MAX = 32;

    private BlockingTimeout() {}

    /// Parses an argument in seconds, as that of `BLPOP`.
    ///
    /// @throws CommandError if it is no valid timeout
    public static long ofSeconds(Invocation call, int index) {
        call.work().add(stepsFor(call.raw(index)));
        if (!call.isReplayOfVersion4()) return ofSeconds(call.raw(index), call.nowMillis());
        long millis = parse(call.raw(index));
        if (millis < 0) throw new CommandError(NEGATIVE);
        return millis;
    }

    /// @throws CommandError if the text is no valid timeout
    public static long ofSeconds(byte[] text, long nowMillis) {
        long millis = parse(text);
        if (millis < 0 && text[0] == '-') throw new CommandError(NEGATIVE);
        if (millis < 0 || millis > Long.MAX_VALUE - Math.max(0, nowMillis))
            throw new CommandError("ERR timeout is out of range");
        return millis;
    }

    /// Returns a negative number also if the milliseconds overflow.
    private static long parse(byte[] text) {
        var whole = Integers.parse(text);
        if (whole != null && whole >= 0 && whole <= Integer.MAX_VALUE) return whole * SECOND_MILLIS;
        var seconds = LongDouble.parse(text);
        if (seconds == null) throw new CommandError("ERR timeout is not a float or out of range");
        return seconds.timesRoundedUp(SECOND_MILLIS);
    }

    private static int stepsFor(byte[] text) {
        if (text.length > SHORT_FRACTION_BYTES_MAX) return LONG_FRACTION_STEPS;
        int steps = 1;
        for (byte each : text) {
            if (each == '.') {
                steps = FRACTION_STEPS;
            } else if (each < '0' || each > '9') {
                return LONG_FRACTION_STEPS;
            }
        }
        return steps;
    }
}
