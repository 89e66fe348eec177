package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// Tokens that stand for a login, on every node and without a record of them. A token is
/// `USER.END.SIGNATURE`. The signature covers the hash of the password, so the token ends with that.
final class LoginTokens {
    private static final Duration LIFETIME = Duration.ofDays(1);

    private LoginTokens() {}

    /// @param secret the hash of the user's password; empty for a node
    static String create(Authority authority, String user, Bytes secret, long nowMillis) {
        var claim = user + "." + (nowMillis + LIFETIME.toMillis());
        return claim + "." + sign(authority, claim, secret);
    }

    /// Returns the user that a token claims to be; null if it is malformed, or its time is over.
    static @Nullable String userOf(String token, long nowMillis) {
        int signature = token.lastIndexOf('.');
        int end = token.lastIndexOf('.', signature - 1);
        if (end < 1) return null;
        var millis = token.substring(end + 1, signature);
        return millis.matches("[0-9]{1,18}") && Long.parseLong(millis) > nowMillis
                ? token.substring(0, end)
                : null;
    }

    static boolean isSigned(String token, Authority authority, Bytes secret) {
        int dot = token.lastIndexOf('.');
        return MessageDigest.isEqual(token.substring(dot + 1).getBytes(UTF_8),
                sign(authority, token.substring(0, dot), secret).getBytes(UTF_8));
    }

    private static String sign(Authority authority, String claim, Bytes secret) {
        return Secrets.sign(authority.privateKey(),
                "token " + claim + " " + HexFormat.of().formatHex(secret.array()));
    }
}
