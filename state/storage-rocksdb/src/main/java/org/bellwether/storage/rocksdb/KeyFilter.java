package org.bellwether.storage.rocksdb;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import org.bellwether.api.Bytes;
import org.bellwether.storage.KeyHash;

/// A Bloom filter of keys. All bits of a key are in one word, so a lookup costs one cache miss.
/// Up to its capacity, about one absent key in a hundred passes. Any thread may use it.
final class KeyFilter {
    static final int BYTES_PER_KEY = 2;
    private static final int BITS_SET = 4;

    private final AtomicLongArray words;
    /// Random, so that clients cannot choose keys that always pass.
    private final long seed = ThreadLocalRandom.current().nextLong();

    KeyFilter(int capacity) {
        this.words = new AtomicLongArray(Math.ceilDiv(capacity, Long.BYTES / BYTES_PER_KEY));
    }

    long bytes() {
        return (long) words.length() * Long.BYTES;
    }

    void add(Bytes key) {
        long hash = hash(key);
        int at = wordOf(hash);
        long bits = bitsOf(hash);
        if ((words.get(at) & bits) != bits) words.accumulateAndGet(at, bits, (a, b) -> a | b);
    }

    /// Returns false only if the key was never added.
    boolean mayContain(Bytes key) {
        long hash = hash(key);
        long bits = bitsOf(hash);
        return (words.get(wordOf(hash)) & bits) == bits;
    }

    private long hash(Bytes key) {
        return KeyHash.of(seed, key.array(), 0, key.length());
    }

    private int wordOf(long hash) {
        return (int) Math.unsignedMultiplyHigh(hash, words.length());
    }

    private static long bitsOf(long hash) {
        long bits = 0;
        for (int i = 0; i < BITS_SET; i++)
            bits |= 1L << (hash >>> 6 * i & Long.SIZE - 1);
        return bits;
    }
}
