package org.bellwether.http.routes;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The log levels that an operator can choose.
public enum LogLevel {
    ERROR, WARN, INFO, DEBUG;

    public static final String CHOICES = "error, warn, info or debug";

    /// Returns the level with this name, in any case, or null.
    public static @Nullable LogLevel find(String name) {
        for (var level : values())
            if (level.name().equalsIgnoreCase(name)) return level;
        return null;
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
