package org.bellwether.server.directory;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/// What follows a backup in a file of `etcdctl snapshot save`: zeros up to a whole sector, and the
/// SHA-256 of all sectors.
final class SnapshotTrailer {
    private static final int SECTOR_BYTES = 512;
    private static final int HASH_BYTES = 32;
    static final int BYTES_MAX = SECTOR_BYTES - 1 + HASH_BYTES;

    private final MessageDigest digest;
    private long backupBytes;

    SnapshotTrailer() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// Whether a file of this size can have one. Others need no hashing.
    static boolean fits(long fileBytes) {
        return fileBytes % SECTOR_BYTES == HASH_BYTES;
    }

    /// Describes bytes after a backup that are not its trailer.
    static String describeCorruption(long backupBytes, byte[] rest) {
        int padding = Math.floorMod(-backupBytes, SECTOR_BYTES);
        int missing = padding + HASH_BYTES - rest.length;
        int zeros = Math.min(padding, rest.length);
        if (missing < 0 || !Arrays.equals(Arrays.copyOf(rest, zeros), new byte[zeros]))
            return "there is data after its end";
        return missing == 0
                ? "the SHA-256 at its end is wrong"
                : "it is truncated: as a snapshot of etcdctl, it needs " + missing + " more bytes";
    }

    /// Takes the next bytes of the backup.
    void update(byte[] bytes) {
        digest.update(bytes);
        backupBytes += bytes.length;
    }

    /// Whether these bytes are the trailer of the backup. Called once, at its end.
    boolean matches(byte[] rest) {
        var padding = new byte[Math.floorMod(-backupBytes, SECTOR_BYTES)];
        return Arrays.equals(rest, ByteBuffer.allocate(padding.length + HASH_BYTES).put(padding)
                .put(digest.digest(padding)).array());
    }
}
