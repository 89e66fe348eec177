package org.bellwether.frontend.security;

import org.bellwether.api.Bytes;
import org.bellwether.redis.glob.Glob;
import org.jspecify.annotations.Nullable;

/// A permission for the keys or channels that match a pattern which is not just a prefix with a
/// star.
public final class GlobRule {
    private final Permission permission;
    private final Bytes text;
    private final Glob glob;

    /// @throws IllegalArgumentException if the pattern is empty or too long
    public GlobRule(Permission permission, Bytes text) {
        var compiled = text.length() > Glob.TOKENS_MAX ? null : Glob.compile(text.array());
        if (compiled == null || text.isEmpty() || !permission.hasPrefix())
            throw new IllegalArgumentException("A pattern has 1 to " + Glob.TOKENS_MAX + " bytes");
        this.permission = permission;
        this.text = text;
        this.glob = compiled;
    }

    public Permission permission() {
        return permission;
    }

    public Bytes text() {
        return text;
    }

    /// Returns the bytes with which all matching names begin.
    Bytes prefix() {
        return glob.prefix();
    }

    boolean matches(Permission wanted, Bytes name) {
        return permission == wanted && glob.matches(name.array());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GlobRule rule && permission == rule.permission
                && text.equals(rule.text);
    }

    @Override
    public int hashCode() {
        return 31 * text.hashCode() + permission.name().hashCode();
    }
}
