package org.bellwether.frontend.tls;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.ProviderException;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.KEM;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.bellwether.api.Bytes;

/// A key pair by which a node receives secrets before it has TLS. It exists only in the memory of
/// one process, and can be used on any thread.
///
/// The sender *seals* a message for the public key: DHKEM with X25519 (RFC 9180 §4.1) makes an AES
/// key for that message alone. Nothing proves whose public key it is, so this defeats an attacker
/// that records the traffic, and not one that alters it.
public final class SealingKey {
    private static final String CURVE = "X25519";
    private static final int ENCAPSULATION_BYTES = 32;
    private static final int AES_KEY_BYTES = 32;
    private static final int TAG_BYTES = 16;
    /// An AES key is used once, so its nonce can be fixed.
    private static final GCMParameterSpec NONCE = new GCMParameterSpec(TAG_BYTES * Byte.SIZE,
            new byte[12]);
    /// By how much a sealed message is longer.
    public static final int OVERHEAD_BYTES = ENCAPSULATION_BYTES + TAG_BYTES;

    private final KeyPair pair;

    /// The first one loads many classes, so this must not run on the event loop.
    public SealingKey() {
        try {
            pair = KeyPairGenerator.getInstance(CURVE).generateKeyPair();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("Java has no " + CURVE, missing);
        }
    }

    /// Returns a SubjectPublicKeyInfo in DER.
    public Bytes publicKey() {
        return Bytes.wrap(pair.getPublic().getEncoded());
    }

    /// @throws IllegalArgumentException if this is no [#publicKey]
    public static byte[] seal(byte[] message, Bytes publicKey) {
        try {
            var receiver = KeyFactory.getInstance(CURVE)
                    .generatePublic(new X509EncodedKeySpec(publicKey.array()));
            var made = KEM.getInstance("DHKEM").newEncapsulator(receiver).encapsulate(0,
                    AES_KEY_BYTES, "AES");
            return ByteBuffer.allocate(message.length + OVERHEAD_BYTES).put(made.encapsulation())
                    .put(cipher(Cipher.ENCRYPT_MODE, made.key()).doFinal(message)).array();
        } catch (GeneralSecurityException | ProviderException unfit) {
            throw new IllegalArgumentException("its public key is invalid", unfit);
        }
    }

    /// @throws IllegalArgumentException if the message is corrupt, or was sealed for another key
    public byte[] open(byte[] sealed) {
        if (sealed.length < OVERHEAD_BYTES) throw new IllegalArgumentException("it is too short");
        try {
            var key = KEM.getInstance("DHKEM").newDecapsulator(pair.getPrivate()).decapsulate(
                    Arrays.copyOf(sealed, ENCAPSULATION_BYTES), 0, AES_KEY_BYTES, "AES");
            return cipher(Cipher.DECRYPT_MODE, key).doFinal(sealed, ENCAPSULATION_BYTES,
                    sealed.length - ENCAPSULATION_BYTES);
        } catch (GeneralSecurityException unfit) {
            throw new IllegalArgumentException("it is corrupt, or sealed for another key", unfit);
        }
    }

    private static Cipher cipher(int mode, SecretKey key) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, NONCE);
        return cipher;
    }
}
