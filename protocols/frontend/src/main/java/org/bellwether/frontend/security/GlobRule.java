package org.bellwether.frontend.security;

import org.bellwether.api.Bytes;
import org.bellwether.redis.glob.Glob;
import org.jspecify.annotations.Nullable;

/// A right for the keys or channels that match a pattern which is not just a prefix with a star.
public final class GlobRule {
    private final Right right;
    private final Bytes text;
    private final Glob glob;

    /// @throws IllegalArgumentException if the pattern is empty or too long
    public GlobRule(Right right, Bytes text) {
        var compiled = text.length() > Glob.TOKENS_MAX ? null : Glob.compile(text.array());
        if (compiled == null || text.isEmpty() || !right.hasPrefix())
            throw new IllegalArgumentException("A pattern has 1 to " + Glob.TOKENS_MAX + " bytes");
        this.right = right;
        this.text = text;
        this.glob = compiled;
    }

    public Right right() {
        return right;
    }

    public Bytes text() {
        return text;
    }

    /// Returns the bytes with which all matching names begin.
    Bytes prefix() {
        return glob.prefix();
    }

    boolean matches(Right wanted, Bytes name) {
        return right == wanted && glob.matches(name.array());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GlobRule rule && right == rule.right && text.equals(rule.text);
    }

    @Override
    public int hashCode() {
        return 31 * text.hashCode() + right.name().hashCode();
    }
}
