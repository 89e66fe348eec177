package org.bellwether.frontend.security;

import java.util.regex.Pattern;

/// The token with which a new node joins. The node recognises the cluster by the fingerprint, and the cluster accepts the
/// node by the secret.
///
/// @param fingerprint SHA-256 of the authority's certificate, in hexadecimal digits
/// @param secret      of an [Invitation]
public record JoinToken(String fingerprint, String secret) {
    /// Stands before the secret in a request. No user can have such a name.
    public static final String PREFIX = "+join.";
    private static final Pattern FORM = Pattern.compile("bw1\\.([0-9a-f]{64})\\.([a-z2-7]{26})");

    /// @throws IllegalArgumentException if this is not a token; the message does not contain it
    public static JoinToken parse(String text) {
        var parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "this is not a join token; `bell invite` prints one, which begins with bw1.");
        }
        return new JoinToken(parts.group(1), parts.group(2));
    }

    /// Returns the token as users copy it.
    public String text() {
        return "bw1." + fingerprint + "." + secret;
    }

    /// Returns the HTTP header `Authorization` with which a node asks to join.
    public String authorization() {
        return "Bearer " + PREFIX + secret;
    }

    /// Without the secret.
    @Override
    public String toString() {
        return "JoinToken[" + fingerprint + "]";
    }
}
