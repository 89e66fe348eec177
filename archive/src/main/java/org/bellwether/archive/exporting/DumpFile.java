package org.bellwether.archive.exporting;

import java.io.IOException;
import java.nio.file.Path;
import org.bellwether.redis.dump.RdbFormat;
import org.jspecify.annotations.Nullable;

/// The RDB file that `SAVE` and `BGSAVE` replace.
public interface DumpFile {
    /// @param seconds since 1970, when the file was written; 0 if there is none
    /// @param mark    null unless a node has saved the file
    record State(long seconds, @Nullable SaveMark mark) {}

    /// Whether the node's start has come far enough to use the file.
    boolean isOpen();

    Path path();

    /// Does no I/O, and can be called on any thread.
    State state();

    /// Blocks until the new file is durable. Readers see either the old or the new file.
    ///
    /// @param format    is replaced by a newer one if it would lose functions or TTLs
    /// @param dataBytes the size of the node's data, which says how much free space the node needs
    void replace(RdbSnapshot snapshot, SaveMark mark, RdbFormat format, long dataBytes)
            throws IOException;
}
