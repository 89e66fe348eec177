package org.bellwether.redis.collection;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bellwether.machine.tree.Work;

/// The tree keys of fields and members: a prefix byte, a hash of 4 bytes, and the name. The hash is the cursor of an
/// [ElementScan], so a cursor needs no state and is valid on every node.
///
/// Names with the same hash only make a page of a scan longer, so the hash needs no secret.
public final class HashOrder {
    /// Where the name begins in a key.
    public static final int NAME_AT = 1 + Integer.BYTES;

    private static final long FNV_BASIS = 0xCBF29CE484222325L;
    private static final long FNV_PRIME = 0x100000001B3L;
    /// Bytes that one step hashes.
    private static final int STEP_BYTES = 16;

    private HashOrder() {}

    /// @param prefix separates this order from others in the same tree
    public static byte[] key(byte prefix, byte[] name, Work work) {
        work.add(1 + name.length / STEP_BYTES);
        return key(prefix, hash(name), name);
    }

    static byte[] key(byte prefix, int hash, byte[] name) {
        return ByteBuffer.allocate(NAME_AT + name.length).put(prefix).putInt(hash).put(name)
                .array();
    }

    public static byte[] name(byte[] key) {
        return Arrays.copyOfRange(key, NAME_AT, key.length);
    }

    /// Returns the hash in a key, without sign.
    public static long hashIn(byte[] key) {
        return Integer.toUnsignedLong(ByteBuffer.wrap(key).getInt(1));
    }

    /// FNV-1a with 64 bits. The last multiplication spreads the last byte over the upper half.
    private static int hash(byte[] name) {
        long hash = FNV_BASIS;
        for (byte each : name)
            hash = (hash ^ (each & 0xff)) * FNV_PRIME;
        return (int) ((hash ^ hash >>> Integer.SIZE) * 0x9E3779B97F4A7C15L >>> Integer.SIZE);
    }
}
