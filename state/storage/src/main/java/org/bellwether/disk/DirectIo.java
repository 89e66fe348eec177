package org.bellwether.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/// `O_DIRECT`: whole blocks go from the program's memory to the device. Without it, each byte is
/// first copied into a page of the kernel's cache that no process will read. Under load this copy
/// took a seventh of a cluster's processor time.
final class DirectIo {
    private static final @Nullable OpenOption OPTION = option();

    private DirectIo() {}

    static boolean areWholeBlocks(long from, long to) {
        return ((from | to) & (Disk.BLOCK_BYTES - 1)) == 0;
    }

    /// Returns whole, aligned blocks. A buffer on the heap would work too, but Java 25 then copies
    /// through native memory that it never frees.
    static ByteBuffer blocksFor(int bytes, Arena arena) {
        return arena.allocate((long) Math.ceilDiv(bytes, Disk.BLOCK_BYTES) * Disk.BLOCK_BYTES,
                Disk.BLOCK_BYTES).asByteBuffer();
    }

    /// Opens an existing file to write whole blocks.
    ///
    /// @return null if the file system does not support it, or needs larger blocks
    static @Nullable FileChannel openToWrite(Path path) throws IOException {
        return openWith(path, StandardOpenOption.WRITE);
    }

    /// Like [#openToWrite], to read.
    static @Nullable FileChannel openToRead(Path path) throws IOException {
        return openWith(path, StandardOpenOption.READ);
    }

    private static @Nullable FileChannel openWith(Path path, OpenOption mode) throws IOException {
        if (OPTION == null) return null;
        FileChannel opened = null;
        try (var arena = Arena.ofConfined()) {
            opened = FileChannel.open(path, StandardOpenOption.READ, mode, OPTION);
            // The file system reports its requirements only when the channel is used. The read is
            // behind the end, so that a bad sector cannot fail it.
            opened.read(blocksFor(1, arena),
                    (opened.size() & -Disk.BLOCK_BYTES) + Disk.BLOCK_BYTES);
            return opened;
        } catch (IOException | UnsupportedOperationException unfit) {
            if (opened != null) opened.close();
            return null;
        }
    }

    /// By reflection, because the compiler treats it as internal, although the module
    /// `jdk.unsupported` exports it.
    private static @Nullable OpenOption option() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT").get(null);
        } catch (ReflectiveOperationException absent) {
            return null;
        }
    }
}
