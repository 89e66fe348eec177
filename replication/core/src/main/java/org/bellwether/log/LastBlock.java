package org.bellwether.log;

import static org.bellwether.disk.Disk.BLOCK_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.DiskFile;
import org.jspecify.annotations.Nullable;

/// The content of the block in which a file's records end. Every write repeats it and ends with
/// zeros, so it consists of whole blocks, which are the fastest for a [disk][Disk].
///
/// The repeated bytes are the same as on the disk, so a torn write does not change them in any
/// sector.
final class LastBlock {
    private final ByteBuffer bytes = ByteBuffer.allocate(BLOCK_BYTES);
    private @Nullable DiskFile file;
    private long end;

    /// The number of bytes from `end` to the end of its block.
    static int missing(long end) {
        return (int) (-end & (BLOCK_BYTES - 1));
    }

    /// Moves to this end of a file's records. The block is read, unless the last [appended][#append]
    /// record ends there.
    void seek(DiskFile file, long at) throws IOException {
        if (file.equals(this.file) && at == end) return;
        int count = (int) (at & (BLOCK_BYTES - 1));
        this.file = null;
        if (file.read(bytes.clear().limit(count), at - count) < count)
            throw new IOException("the file is shorter than its records, which end at " + at);
        bytes.clear();
        this.file = file;
        end = at;
    }

    /// Returns a copy of the block's bytes before the end.
    ByteBuffer content() {
        return ByteBuffer.wrap(Arrays.copyOf(bytes.array(), (int) (end & (BLOCK_BYTES - 1))));
    }

    void copyFrom(LastBlock other) {
        bytes.put(0, other.bytes.array());
        file = other.file;
        end = other.end;
    }

    /// Remembers what was written at the end.
    void append(ByteBuffer written) {
        int count = written.limit();
        int at = (int) (end & (BLOCK_BYTES - 1));
        int kept = at + count < BLOCK_BYTES ? count : at + count & (BLOCK_BYTES - 1);
        bytes.put(at + count < BLOCK_BYTES ? at : 0, written, count - kept, kept);
        end += count;
    }
}
