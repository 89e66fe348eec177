package org.bellwether.storage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// A fast hash of a key, for tables in memory. With a random seed, clients cannot choose keys with the same hash.
public final class KeyHash {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class,
            ByteOrder.LITTLE_ENDIAN);
    /// An odd number with well-mixed bits: the golden ratio.
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    private KeyHash() {}

    public static long of(long seed, byte[] bytes, int from, int end) {
        long hash = seed ^ end - from;
        int at = from;
        for (; at <= end - Long.BYTES; at += Long.BYTES)
            hash = mix(hash ^ (long) LONGS.get(bytes, at));
        long rest = 0;
        for (; at < end; at++)
            rest = rest << Byte.SIZE | bytes[at] & 0xff;
        return mix(hash ^ rest);
    }

    private static long mix(long bits) {
        return bits * MULTIPLIER ^ Math.unsignedMultiplyHigh(bits, MULTIPLIER);
    }
}
