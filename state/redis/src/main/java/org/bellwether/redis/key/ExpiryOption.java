package org.bellwether.redis.key;

import java.util.List;
import org.bellwether.api.Expiry;
import org.bellwether.api.Limits;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// An option that sets an expiry, for example `PX 100`.
///
/// @param word      lower-case name of the option
/// @param millis    length of the unit
/// @param since1970 whether the number is a Unix time; otherwise it counts from now
public record ExpiryOption(String word, long millis, boolean since1970) {
    public static final ExpiryOption SECONDS = new ExpiryOption("ex", 1_000, false);
    public static final ExpiryOption MILLIS = new ExpiryOption("px", 1, false);
    static final ExpiryOption AT_SECONDS = new ExpiryOption("exat", 1_000, true);
    static final ExpiryOption AT_MILLIS = new ExpiryOption("pxat", 1, true);
    private static final List<ExpiryOption> ALL = List.of(SECONDS, MILLIS, AT_SECONDS, AT_MILLIS);

    /// Returns the option at this index; null if there is none, or if its number is missing.
    static @Nullable ExpiryOption at(Arguments arguments, int index) {
        for (var option : ALL) {
            if (arguments.is(index, option.word))
                return index + 1 < arguments.count() ? option : null;
        }
        return null;
    }

    /// The expiry of a new value, which must be in the future.
    ///
    /// @param command its name, for the error
    public Expiry ofNewValue(long count, String command) {
        if (count <= 0) throw invalid(command);
        return ofExistingKey(count, command);
    }

    /// The expiry of an existing key. It may be in the past; the key is then deleted.
    Expiry ofExistingKey(long count, String command) {
        long max = since1970 ? Long.MAX_VALUE : Limits.LIFETIME_MILLIS_MAX;
        if (count > max / millis || count < Long.MIN_VALUE / millis) throw invalid(command);
        // All times in the past have the same effect.
        long time = Math.max(count * millis, -Limits.EXPIRY_MILLIS_MAX);
        return since1970 ? new Expiry.At(time) : new Expiry.In(time);
    }

    private static CommandError invalid(String command) {
        return new CommandError("ERR invalid expire time in '" + command + "' command");
    }
}
