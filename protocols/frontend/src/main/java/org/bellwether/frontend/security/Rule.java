package org.bellwether.frontend.security;

import java.util.Objects;
import org.bellwether.api.Bytes;

/// One permission of a user.
///
/// @param prefix of the keys or channels; empty for all of them, and for permissions without a
///               prefix
public record Rule(Permission permission, Bytes prefix) {
    public static final Rule ADMIN = new Rule(Permission.ADMIN, Bytes.EMPTY);

    public Rule {
        Objects.requireNonNull(permission, "right");
        if (prefix.length() > 0 && !permission.hasPrefix())
            throw new IllegalArgumentException("the permission " + permission + " has no prefix");
    }

    /// Whether this rule gives the permission for every name that starts with `name`.
    boolean covers(Permission wanted, Bytes name) {
        return permission == Permission.ADMIN || permission == wanted && name.startsWith(prefix);
    }
}
