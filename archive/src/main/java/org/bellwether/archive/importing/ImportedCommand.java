package org.bellwether.archive.importing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bellwether.redis.toolkit.Words;

/// A write for the cluster.
record ImportedCommand(int database, List<byte[]> words) {
    static final int PART_BYTES = 8 << 20;

    /// @param words see [Words#of]
    static ImportedCommand of(int database, Object... words) {
        return new ImportedCommand(database, Words.of(words));
    }

    /// Returns a `SET` as it is, or with its value in parts that nodes of any size take.
    static List<List<byte[]>> inParts(List<byte[]> set) {
        var value = set.get(2);
        if (value.length <= PART_BYTES) return List.of(set);
        var first = new ArrayList<>(set);
        first.set(2, Arrays.copyOf(value, PART_BYTES));
        var parts = new ArrayList<List<byte[]>>(List.of(first));
        for (int at = PART_BYTES; at < value.length; at += PART_BYTES) {
            parts.add(Words.of("APPEND", set.get(1),
                    Arrays.copyOfRange(value, at, Math.min(value.length, at + PART_BYTES))));
        }
        return parts;
    }

    /// Estimates its memory.
    long bytes() {
        return Words.bytesOf(words) + 32L * words.size();
    }

    @Override
    public String toString() {
        return Words.shown(words.getFirst())
                + (words.size() > 1 ? " on " + Words.shown(words.get(1)) : "") + " in database "
                + database;
    }
}
