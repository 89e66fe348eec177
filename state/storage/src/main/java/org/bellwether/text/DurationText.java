package org.bellwether.text;

import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The grammar of durations in options, files and HTTP requests: a whole number and a unit, as in
/// `250ms`, `5s`, `5 sec`, `2m`, `2min`, `1h` and `7d`.
///
/// The unit is required, and is in lower case. Backups with `keep = 7` or `keep = 6M` would
/// otherwise be deleted after 7 seconds or 6 minutes.
public final class DurationText {
    private static final Pattern FORM = Pattern.compile("(\\d{1,18})\\h*(ms|s|sec|m|min|h|d)");
    /// Sums of durations and dates, in milliseconds, stay far from an overflow.
    private static final long MILLIS_MAX = Duration.ofDays(999_999_999).toMillis();

    private DurationText() {}

    /// Returns null if the text is not a duration.
    public static @Nullable Duration parse(String text) {
        var match = FORM.matcher(text);
        if (!match.matches()) return null;
        long number = Long.parseLong(match.group(1));
        long unitMillis = switch (match.group(2)) {
            case "ms" -> 1;
            case "s", "sec" -> 1_000;
            case "m", "min" -> 60_000;
            case "h" -> 3_600_000;
            default -> 86_400_000;
        };
        return number > MILLIS_MAX / unitMillis ? null : Duration.ofMillis(number * unitMillis);
    }
}
