package org.bellwether.frontend.security;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.bellwether.api.Bytes;

/// The stored form of a password: PBKDF2 with HMAC-SHA-256, of the password's SHA-256 in lower-case hexadecimal
/// digits. So a password can also be set by that digest, as `ACL SETUSER` allows.
///
/// @param rounds of PBKDF2; one check takes some tenths of a second
public record PasswordHash(Bytes salt, int rounds, Bytes hash) {
    /// OWASP's recommendation for PBKDF2 with SHA-256.
    static final int ROUNDS_DEFAULT = 600_000;
    /// For new passwords. Tests set fewer: without the JVM's optimizing compiler, one check takes seconds.
    public static final int ROUNDS = Integer.getInteger("bellwether.password.rounds",
            ROUNDS_DEFAULT);
    private static final int ROUNDS_MAX = 10_000_000;
    private static final int SALT_BYTES = 16;
    private static final int HASH_BITS = 256;
    private static final SecureRandom RANDOM = new SecureRandom();

    public PasswordHash {
        if (rounds < 1 || rounds > ROUNDS_MAX)
            throw new IllegalArgumentException(rounds + " rounds for a password");
    }

    /// Returns what [#of] and [#matches] take. Cheap.
    public static String digest(byte[] password) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(password));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("Java has no SHA-256", missing);
        }
    }

    /// Makes the hash of a new password. Takes as long as a check.
    ///
    /// @param digest see [#digest]
    public static PasswordHash of(String digest) {
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return of(digest, salt);
    }

    /// Returns random bytes, which no password matches. Cheap.
    public static PasswordHash ofNoPassword() {
        byte[] hash = new byte[HASH_BITS / Byte.SIZE];
        RANDOM.nextBytes(hash);
        return new PasswordHash(Bytes.wrap(new byte[SALT_BYTES]), ROUNDS, Bytes.wrap(hash));
    }

    /// Like [#of(String)], for a hash that all nodes must compute alike.
    public static PasswordHash of(String digest, byte[] salt) {
        return new PasswordHash(Bytes.wrap(salt), ROUNDS,
                Bytes.wrap(derive(digest, salt, ROUNDS)));
    }

    /// Must not run on the event loop.
    ///
    /// @param digest see [#digest]
    public boolean matches(String digest) {
        return MessageDigest.isEqual(hash.array(), derive(digest, salt.array(), rounds));
    }

    private static byte[] derive(String digest, byte[] salt, int rounds) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(digest.toCharArray(), salt, rounds, HASH_BITS))
                    .getEncoded();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("Java has no PBKDF2", missing);
        }
    }

    /// Without the hash, which must not reach a log.
    @Override
    public String toString() {
        return "PasswordHash[rounds=" + rounds + "]";
    }
}
