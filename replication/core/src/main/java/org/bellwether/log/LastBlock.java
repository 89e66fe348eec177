package org.bellwether.log;

import static org.bellwether.disk.Disk.BLOCK_BYTES;

import java.io.IOException;
import java.nio.ByteBuffer;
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

    /// The bytes of the block before `at`. They are read from the file, unless the last
    /// [appended][#append] record ends there.
    ByteBuffer before(DiskFile file, long at) throws IOException {
        int count = (int) (at & (BLOCK_BYTES - 1));
        if (!file.equals(this.file) || at != end) {
            this.file = null;
            if (file.read(bytes.clear().limit(count), at - count) < count)
                throw new IOException("the file is shorter than its records, which end at " + at);
            bytes.clear();
            this.file = file;
            end = at;
        }
        return bytes.slice(0, count);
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
