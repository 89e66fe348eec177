package org.bellwether.archive.backups.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bellwether.archive.backups.store.ArrayOutput;
import org.bellwether.archive.backups.store.PieceInput;

/// The secret with which backups are encrypted: AES-256-GCM in chunks, with a key of its own for each
/// object.
///
/// The nonce of a chunk is its number and whether it is the last, and the object's key depends on its
/// name. So chunks cannot be reordered or dropped, and objects cannot be exchanged (the STREAM
/// construction of Hoang, Reyhanitabar, Rogaway and Vizár, 2015).
public final class ArchiveKey {
    static final byte[] MAGIC = {'B', 'W', 'e', 1};
    private static final int SECRET_BYTES_MIN = 32;
    private static final int FILE_BYTES_MAX = 4096;
    private static final int ID_BYTES = 8;
    private static final int SALT_BYTES = 32;
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int TAG_BYTES = 16;
    private static final int NONCE_BYTES = 12;

    private final byte[] secret;

    private ArchiveKey(byte[] secret) {
        this.secret = secret;
    }

    /// Reads a file with random text. White space around it does not count.
    public static ArchiveKey read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file))
            throw new IOException("cannot read the key file " + file);
        try (var in = Files.newInputStream(file)) {
            var bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            var secret = new String(bytes, ISO_8859_1).strip().getBytes(ISO_8859_1);
            if (secret.length < SECRET_BYTES_MIN || bytes.length > FILE_BYTES_MAX) {
                throw new IOException("the key file %s must have %d to %d random characters"
                        .formatted(file, SECRET_BYTES_MIN, FILE_BYTES_MAX));
            }
            return new ArchiveKey(secret);
        }
    }

    /// Returns a text that tells keys apart, and is no secret.
    public String id() {
        return HexFormat.of().formatHex(derive("id", new byte[0]), 0, ID_BYTES);
    }

    private byte[] derive(String purpose, byte[] salt) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret, "HmacSHA256"));
            mac.update(salt);
            return mac.doFinal(purpose.getBytes(UTF_8));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// Returns a stream that encrypts an object. Closing it writes the last chunk.
    OutputStream encrypt(String object, OutputStream out) throws IOException {
        var salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        out.write(MAGIC);
        out.write(HexFormat.of().parseHex(id()));
        out.write(salt);
        var chunks = new ChunkCipher(Cipher.ENCRYPT_MODE, derive(object, salt));
        var chunk = ByteBuffer.allocate(CHUNK_BYTES);
        return new ArrayOutput() {
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int done = 0; done < length;) {
                    int count = Math.min(length - done, chunk.remaining());
                    chunk.put(bytes, offset + done, count);
                    done += count;
                    if (!chunk.hasRemaining()) send(false);
                }
            }

            private void send(boolean isLast) throws IOException {
                out.write(chunks.next(chunk.array(), chunk.position(), isLast));
                chunk.clear();
            }

            @Override
            public void close() throws IOException {
                send(true);
            }
        };
    }

    /// Returns the content of an object.
    ///
    /// @param in is after the [#MAGIC]
    InputStream decrypt(String object, InputStream in) throws IOException {
        var id = HexFormat.of().formatHex(in.readNBytes(ID_BYTES));
        var salt = in.readNBytes(SALT_BYTES);
        if (salt.length < SALT_BYTES) throw new EOFException();
        if (!id.equals(id())) {
            throw new WrongKeyException(
                    object + " is encrypted with the key " + id + ", and the key file has " + id());
        }
        var chunks = new ChunkCipher(Cipher.DECRYPT_MODE, derive(object, salt));
        return new PieceInput() {
            private boolean isLast;

            @Override
            protected byte[] nextPiece() throws IOException {
                if (isLast) return new byte[0];
                var chunk = in.readNBytes(CHUNK_BYTES + TAG_BYTES);
                if (chunk.length < TAG_BYTES) throw new EOFException();
                isLast = chunk.length < CHUNK_BYTES + TAG_BYTES;
                return chunks.next(chunk, chunk.length, isLast);
            }
        };
    }

    /// Encrypts or decrypts the chunks of one object, in their order.
    private static final class ChunkCipher {
        private final int mode;
        private final SecretKeySpec key;
        private final Cipher cipher;
        private long number;

        ChunkCipher(int mode, byte[] key) {
            this.mode = mode;
            this.key = new SecretKeySpec(key, "AES");
            try {
                this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
            } catch (GeneralSecurityException impossible) {
                throw new IllegalStateException(impossible);
            }
        }

        byte[] next(byte[] chunk, int length, boolean isLast) throws IOException {
            var nonce = ByteBuffer.allocate(NONCE_BYTES).putLong(number++).putInt(isLast ? 1 : 0);
            try {
                cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce.array()));
                return cipher.doFinal(chunk, 0, length);
            } catch (GeneralSecurityException changed) {
                throw new IOException("chunk " + number + " fails its authentication", changed);
            }
        }
    }
}
