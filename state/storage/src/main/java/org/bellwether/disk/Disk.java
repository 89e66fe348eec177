package org.bellwether.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One directory of files without subdirectories. [DirectoryDisk] is a real one; the simulation uses one that
/// loses, tears, fails and hangs.
///
/// The creation, renaming or deletion of a file survives a power failure once [#syncNames] has
/// returned; its bytes survive once [DiskFile#sync] has returned.
public interface Disk {
    /// One page of memory, one block of most file systems, and eight sectors.
    int BLOCK_BYTES = 4096;
    /// Before the name of a file that is being written by [#replace].
    String UNFINISHED = "new-";

    List<String> names() throws IOException;

    /// Opens a file, and creates it if it does not exist.
    DiskFile open(String name) throws IOException;

    /// Opens an important file and locks it against other processes, until the file or the directory
    /// is closed. If this process opens and closes the file a second time, the lock is lost.
    default DiskFile openExclusively(String name) throws IOException {
        return open(name);
    }

    /// Opens an existing file to read what the device has, past the page cache where the file system
    /// allows that. A [DirectoryDisk] allows this on any thread.
    ///
    /// @throws NoSuchFileException if the file does not exist
    default ReadableFile openUncached(String name) throws IOException {
        if (!names().contains(name)) throw new NoSuchFileException(name);
        return open(name);
    }

    /// Opens a [Lane] to an existing file.
    ///
    /// @return null if the file system cannot write past the page cache
    default @Nullable Lane openLane(String name) throws IOException {
        return null;
    }

    /// Measures whether this disk is slow, and yet as fast for several [lanes][Lane] as for one.
    ///
    /// @param scratch a synced file, in which any bytes may become zeros
    default boolean gainsFromLanes(String scratch) throws IOException {
        return false;
    }

    /// Renames a file and replaces `to` if it exists. Neither file may be open.
    void rename(String from, String to) throws IOException;

    void delete(String name) throws IOException;

    void syncNames() throws IOException;

    /// Replaces a whole file, or creates it. The new file is durable when the method returns. A
    /// crash leaves the old file or the new one, and perhaps an [unfinished][#deleteUnfinished] one
    /// beside it.
    ///
    /// @throws DiskFullException if there is no space; the old file is unchanged
    default void replace(String name, FileWriter content) throws IOException {
        var unfinished = UNFINISHED + name;
        try {
            try (var file = open(unfinished)) {
                content.write(file);
                file.sync();
            }
            rename(unfinished, name);
        } catch (DiskFullException full) {
            deleteUnfinished(name);
            throw full;
        }
        syncNames();
    }

    /// Deletes what an interrupted [#replace] has left. Must be called before the first one, because
    /// the old bytes might be longer than the new file.
    default void deleteUnfinished(String name) throws IOException {
        if (names().contains(UNFINISHED + name)) delete(UNFINISHED + name);
    }

    long usableBytes() throws IOException;

    /// Writes the content of an empty file.
    @FunctionalInterface
    interface FileWriter {
        void write(DiskFile file) throws IOException;
    }

    /// A file of this directory. Positions are absolute.
    interface ReadableFile extends AutoCloseable {
        long size() throws IOException;

        /// Reads bytes into the buffer, starting at `at`.
        ///
        /// @return the number of bytes, which is less than requested only at the end of the file
        int read(ByteBuffer into, long at) throws IOException;

        @Override
        void close() throws IOException;
    }

    /// A file that can be written too. A write after the end extends it.
    interface DiskFile extends ReadableFile {
        /// Writes the content of all buffers. Whole blocks are the fastest: from one multiple of
        /// [#BLOCK_BYTES] to another.
        ///
        /// @throws DiskFullException if there is no space; some of the bytes may have been written
        void write(ByteBuffer[] from, long at) throws IOException;

        void sync() throws IOException;
    }

    /// Lets a thread write and sync a file while others do so too. Writes that are under way together
    /// must share no block.
    ///
    /// Each lane opens the file for itself. Linux reports a failed write-back once for each open file,
    /// so no lane can take that error from another.
    interface Lane extends AutoCloseable {
        int BYTES_MAX = 256 << 10;

        /// Writes whole blocks, with at most [#BYTES_MAX].
        ///
        /// @throws DiskFullException if there is no space; some of the bytes may have been written
        void write(ByteBuffer[] from, long at) throws IOException;

        /// Makes the writes of this lane durable.
        void sync() throws IOException;

        @Override
        void close() throws IOException;
    }

    /// The disk has no free space. The only failure after which a disk can still be trusted.
    final class DiskFullException extends IOException {
        private static final long serialVersionUID = 1L;

        public DiskFullException(String message) {
            super(message);
        }
    }
}
