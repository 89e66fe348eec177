package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// Tokens that stand for a login, on every node and without a record of them. A token is
/// `USER.END.SIGNATURE`. The signature covers the hash of the password, so the token ends with that.
///
/// `END` is in the cluster's time. A leading zero marks a token that the etcd port may renew. Earlier
/// binaries accept such a token until its `END`, like any other.
public final class LoginTokens {
    public static final Duration LIFETIME = Duration.ofDays(1);

    private LoginTokens() {}

    /// The fields of a token, before its signature is checked.
    public record Claim(String user, long endMillis, boolean isRenewable) {}

    /// @param secret the hash of the user's password; empty for a node
    static String create(Authority authority, Claim claim, Bytes secret) {
        var text = claim.user() + (claim.isRenewable() ? ".0" : ".") + claim.endMillis();
        return text + "." + sign(authority, text, secret);
    }

    /// Returns null if the token is malformed.
    public static @Nullable Claim claimOf(String token) {
        int signature = token.lastIndexOf('.');
        int end = token.lastIndexOf('.', signature - 1);
        if (end < 1) return null;
        var millis = token.substring(end + 1, signature);
        return millis.matches("[0-9]{1,18}")
                ? new Claim(token.substring(0, end), Long.parseLong(millis), millis.startsWith("0"))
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
