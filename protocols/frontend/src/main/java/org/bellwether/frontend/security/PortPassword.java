package org.bellwether.frontend.security;

import java.security.MessageDigest;
import java.util.List;
import org.bellwether.api.Bytes;

/// The password of a node's Redis ports, which belongs to no user.
///
/// @param spellings that are accepted. There are several if it is unclear what the password's file means, as with quotes
public record PortPassword(List<Bytes> spellings) {
    public PortPassword {
        spellings = List.copyOf(spellings);
    }

    /// The time that it takes depends only on the length of what the client has sent.
    public boolean matches(byte[] sent) {
        boolean matches = false;
        for (var spelling : spellings)
            matches |= MessageDigest.isEqual(sent, spelling.array());
        return matches;
    }

    /// Without the password.
    @Override
    public String toString() {
        return "PortPassword";
    }
}
