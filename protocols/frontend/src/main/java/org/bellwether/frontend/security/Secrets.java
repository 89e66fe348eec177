package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bellwether.api.Bytes;

/// Makes passwords and the secrets of invitations. They have 130 random bits, so their SHA-256 can be stored.
public final class Secrets {
    /// Without 0, 1, 8 and 9, which are easily taken for letters.
    private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyz234567";
    private static final int LENGTH = 26;
    private static final SecureRandom RANDOM = new SecureRandom();
    public static final int PASSWORD_LENGTH_MIN = 8;
    /// So that it fits into the headers of an HTTP request.
    private static final int PASSWORD_BYTES_MAX = 1024;

    private Secrets() {}

    /// Checks a password that a user has chosen.
    ///
    /// @throws IllegalArgumentException if it is too short or too long; the message does not contain it
    public static void requireFit(String password) {
        if (password.codePointCount(0, password.length()) < PASSWORD_LENGTH_MIN
                || password.getBytes(UTF_8).length > PASSWORD_BYTES_MAX) {
            throw new IllegalArgumentException("a password has at least " + PASSWORD_LENGTH_MIN
                    + " characters, and at most " + PASSWORD_BYTES_MAX + " bytes");
        }
    }

    public static String random() {
        var secret = new StringBuilder(LENGTH);
        for (int i = 0; i < LENGTH; i++)
            secret.append(ALPHABET.charAt(RANDOM.nextInt(ALPHABET.length())));
        return secret.toString();
    }

    /// Returns what is stored of such a secret.
    static Bytes hash(String secret) {
        try {
            return Bytes.wrap(
                    MessageDigest.getInstance("SHA-256").digest(secret.getBytes(US_ASCII)));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("Java has no SHA-256", missing);
        }
    }

    /// Returns the HMAC of a text, in hexadecimal digits.
    static String sign(Bytes key, String text) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.array(), "HmacSHA256"));
            return HexFormat.of().formatHex(mac.doFinal(text.getBytes(UTF_8)));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("Java has no HMAC", missing);
        }
    }
}
