package org.bellwether.resp.config;

import java.util.List;

/// One pair of Redis's option `save`: the RDB file is due if it is so old, and lacks so many changes.
public record SaveRule(long seconds, long changes) {
    public static final List<SaveRule> DEFAULTS = List.of(new SaveRule(3600, 1),
            new SaveRule(300, 100), new SaveRule(60, 10_000));

    @Override
    public String toString() {
        return seconds + " " + changes;
    }
}
