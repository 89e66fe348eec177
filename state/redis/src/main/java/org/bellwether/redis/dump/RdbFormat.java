package org.bellwether.redis.dump;

import org.jspecify.annotations.Nullable;

/// The forms in which an RDB file can be written. Each is named after the oldest server that loads it.
public enum RdbFormat {
    /// It has no functions, and streams lack their counters.
    REDIS_6_2("redis-6.2", "REDIS0009"),
    /// Every later Redis and Valkey loads it. The fields of hashes lose their dates.
    REDIS_7_0("redis-7.0", "REDIS0010"),
    /// The first with the dates of fields.
    REDIS_7_4("redis-7.4", "REDIS0012"),
    /// With short back lengths; see [org.bellwether.redis.rdb.Listpack].
    REDIS_8_8("redis-8.8", "REDIS0014"),
    /// With Valkey's encoding of the dates of fields.
    VALKEY_9("valkey-9", "VALKEY080"),
    /// With short back lengths too.
    VALKEY_9_1_0("valkey-9.1.0", "VALKEY080");

    private final String word;
    final String header;

    RdbFormat(String word, String header) {
        this.word = word;
        this.header = header;
    }

    /// Returns null for an unknown name.
    public static @Nullable RdbFormat named(String word) {
        for (var format : values())
            if (format.word.equalsIgnoreCase(word)) return format;
        return null;
    }

    public boolean hasFieldDates() {
        return compareTo(REDIS_7_4) >= 0;
    }

    public boolean isOfValkey() {
        return this == VALKEY_9 || this == VALKEY_9_1_0;
    }

    boolean hasShortLengths() {
        return this == REDIS_8_8 || this == VALKEY_9_1_0;
    }

    /// Whether it has functions, and the counters of streams.
    public boolean isOfRedis7() {
        return this != REDIS_6_2;
    }

    @Override
    public String toString() {
        return word;
    }
}
