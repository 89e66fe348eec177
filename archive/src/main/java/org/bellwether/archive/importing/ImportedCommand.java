package org.bellwether.archive.importing;

import java.util.List;
import org.bellwether.redis.toolkit.Words;

/// A write for the cluster.
record ImportedCommand(int database, List<byte[]> words) {
    /// @param words see [Words#of]
    static ImportedCommand of(int database, Object... words) {
        return new ImportedCommand(database, Words.of(words));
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
