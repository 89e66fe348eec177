package org.bellwether.frontend.security;

import java.util.Objects;
import org.bellwether.api.Bytes;

/// One right of a user.
///
/// @param prefix of the keys or channels; empty for all of them, and for rights without a prefix
public record Rule(Right right, Bytes prefix) {
    public static final Rule ADMIN = new Rule(Right.ADMIN, Bytes.EMPTY);

    public Rule {
        Objects.requireNonNull(right, "right");
        if (prefix.length() > 0 && !right.hasPrefix())
            throw new IllegalArgumentException("the right " + right + " has no prefix");
    }

    /// Whether this rule gives the right for every name that starts with `name`.
    boolean covers(Right wanted, Bytes name) {
        return right == Right.ADMIN || right == wanted && name.startsWith(prefix);
    }
}
