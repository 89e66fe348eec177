package org.bellwether.redis.hyperloglog;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Austin Appleby's MurmurHash64A, with the seed that Redis uses for HyperLogLogs.
final class MurmurHash {
    private static final long SEED = 0xADC83B19L;
    private static final long FACTOR = 0xC6A4A7935BD1E995L;
    private static final int SHIFT = 47;

    private MurmurHash() {}

    static long of(byte[] bytes) {
        var words = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        long hash = SEED ^ (bytes.length * FACTOR);
        while (words.remaining() >= Long.BYTES)
            hash = (hash ^ (mix(words.getLong() * FACTOR) * FACTOR)) * FACTOR;
        if (words.hasRemaining()) {
            for (int shift = 0; words.hasRemaining(); shift += Byte.SIZE)
                hash ^= Byte.toUnsignedLong(words.get()) << shift;
            hash *= FACTOR;
        }
        return mix(mix(hash) * FACTOR);
    }

    private static long mix(long bits) {
        return bits ^ (bits >>> SHIFT);
    }
}
