package org.bellwether.api;

import java.util.List;

/// The effect of a deprecated `RedisCommand` on its keys.
enum KeyEffect {
    /// Reads all keys.
    READS,
    /// Writes all keys, and shows no value.
    ADDS,
    /// Like [#ADDS], and is accepted on a full disk.
    REMOVES,
    /// Reads and writes all keys.
    UPDATES,
    /// Like [#UPDATES], and is accepted on a full disk.
    TAKES,
    /// Reads and writes the first key, and writes the second.
    MOVES,
    /// Writes the first key, and reads the others.
    STORES,
    /// Reads the first key, and writes the others.
    READS_AND_STORES;

    <T> List<T> read(List<T> keys) {
        return switch (this) {
            case READS, UPDATES, TAKES -> keys;
            case ADDS, REMOVES -> List.of();
            case MOVES, READS_AND_STORES -> keys.subList(0, 1);
            case STORES -> keys.subList(1, keys.size());
        };
    }

    <T> List<T> written(List<T> keys) {
        return switch (this) {
            case READS -> List.of();
            case ADDS, REMOVES, UPDATES, TAKES, MOVES -> keys;
            case STORES -> keys.subList(0, 1);
            case READS_AND_STORES -> keys.subList(1, keys.size());
        };
    }
}
