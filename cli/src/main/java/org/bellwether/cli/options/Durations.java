package org.bellwether.cli.options;

import java.time.Duration;
import java.util.regex.Pattern;
import org.bellwether.text.SavedText;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses durations: `250ms`, `5s`, `2m`, `1h`, `7d`, also as in `5 S` or `2 min`. A number alone is in seconds.
public final class Durations implements ITypeConverter<Duration> {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})\\h*(ms|s|sec|m|min|h|d|)");

    @Override
    public Duration convert(String text) {
        var match = FORM.matcher(SavedText.keyword(text));
        if (!match.matches())
            throw new TypeConversionException("expected a duration such as 250ms, 5s or 2m, got '"
                    + text + "'");
        long number = Long.parseLong(match.group(1));
        return switch (match.group(2)) {
            case "ms" -> Duration.ofMillis(number);
            case "m", "min" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            case "d" -> Duration.ofDays(number);
            default -> Duration.ofSeconds(number);
        };
    }
}
