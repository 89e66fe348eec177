package org.bellwether.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A real directory. Only its owner can read the files. While this object is open, the locked file
/// `lock` keeps other processes out.
///
/// *Threads.* One at a time, except for lanes. It must not be interrupted, because Java closes a file whose reader or
/// writer is interrupted.
public final class DirectoryDisk implements Disk, AutoCloseable {
    private static final String LOCK = "lock";
    private static final int STAGE_BYTES = 1 << 20;
    private static final Set<OpenOption> READ_WRITE = Set.of(StandardOpenOption.READ,
            StandardOpenOption.WRITE, StandardOpenOption.CREATE);

    private final Path directory;
    private final FileChannel lockFile;
    private @Nullable FileLock exclusiveLock;
    /// Every write goes through this buffer. Java copies each heap buffer into native memory
    /// anyway, and keeps that memory per thread and buffer. With one buffer, a whole group is one
    /// system call, and the memory is bounded.
    private final ByteBuffer stage = ByteBuffer.allocateDirect(STAGE_BYTES + BLOCK_BYTES)
            .alignedSlice(BLOCK_BYTES).slice(0, STAGE_BYTES);

    /// Opens a directory. Creates it and its parents if necessary.
    ///
    /// @throws IOException if another process uses the directory, or it cannot be written
    public DirectoryDisk(Path directory) throws IOException {
        this.directory = directory.toAbsolutePath();
        Directories.create(directory);
        this.lockFile = openChannel(this.directory.resolve(LOCK));
        try {
            if (tryLock(lockFile) == null) {
                throw new IOException("directory " + directory + " is in use by another process");
            }
        } catch (IOException refused) {
            lockFile.close();
            throw refused;
        }
    }

    public Path path() {
        return directory;
    }

    @Override
    public List<String> names() throws IOException {
        var names = new ArrayList<String>();
        try (var files = Files.newDirectoryStream(directory)) {
            for (var file : files) {
                String name = file.getFileName().toString();
                if (!name.equals(LOCK)) names.add(name);
            }
        }
        names.sort(null);
        return names;
    }

    @Override
    public DiskFile open(String name) throws IOException {
        try {
            var path = directory.resolve(name);
            return new DirectoryFile(path, openChannel(path));
        } catch (IOException failed) {
            throw explain(failed, directory.resolve(name));
        }
    }

    @Override
    public ReadableFile openUncached(String name) throws IOException {
        return UncachedFile.open(directory.resolve(name));
    }

    @Override
    public @Nullable Lane openLane(String name) throws IOException {
        var path = directory.resolve(name);
        var channel = DirectIo.openToWrite(path);
        return channel == null ? null : new DirectLane(channel, failed -> explain(failed, path));
    }

    @Override
    public boolean gainsFromLanes(String scratch) throws IOException {
        return Files.size(directory.resolve(scratch)) >= LaneProbe.FILE_BYTES
                && LaneProbe.run(this, scratch);
    }

    /// An operator may delete the empty file `lock` without noticing any harm, but not this file.
    /// So it is locked as well.
    @Override
    public DiskFile openExclusively(String name) throws IOException {
        var path = directory.resolve(name);
        var channel = openChannel(path);
        try {
            exclusiveLock = tryLock(channel);
            if (exclusiveLock == null) {
                throw new IOException("directory " + directory
                        + " is in use by another process, which"
                        + " holds its file " + name + "; its file " + LOCK + " is not the one that"
                        + " this process made");
            }
            return new DirectoryFile(path, channel);
        } catch (IOException refused) {
            channel.close();
            throw refused;
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        try {
            Files.move(directory.resolve(from), directory.resolve(to),
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (AtomicMoveNotSupportedException unfit) {
            throw new IOException("directory " + directory + " cannot rename files atomically",
                    unfit);
        } catch (IOException failed) {
            throw explain(failed, directory.resolve(to));
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            Files.delete(directory.resolve(name));
        } catch (IOException failed) {
            throw explain(failed, directory.resolve(name));
        }
    }

    @Override
    public void syncNames() throws IOException {
        try {
            Directories.sync(directory);
        } catch (IOException failed) {
            throw explain(failed, directory);
        }
    }

    @Override
    public long usableBytes() throws IOException {
        // Does not use the FileStore, which reads the table of mounts every time; in some
        // containers the mount is missing there.
        long bytes = directory.toFile().getUsableSpace();
        // The result is also 0 if the directory does not exist.
        if (bytes == 0 && !Files.isDirectory(directory))
            throw new NoSuchFileException(directory.toString(), null, "the directory is gone");
        return bytes;
    }

    /// Unlocks the directory.
    @Override
    public void close() throws IOException {
        try (lockFile) {
            // After a failure, files may still be open.
            if (exclusiveLock != null && exclusiveLock.isValid()) exclusiveLock.release();
        }
    }

    @Override
    public String toString() {
        return directory.toString();
    }

    private static FileChannel openChannel(Path file) throws IOException {
        return FileChannel.open(file, READ_WRITE, Directories.forNewFile(file));
    }

    /// @return null if another process has it
    private static @Nullable FileLock tryLock(FileChannel file) throws IOException {
        try {
            return file.tryLock();
        } catch (OverlappingFileLockException lockedByThisProcess) {
            return null;
        }
    }

    /// Recognizes a full disk, and adds the file name.
    private IOException explain(IOException failed, Path file) {
        String message = String.valueOf(failed.getMessage());
        if (!SystemError.isDiskFull(message)) {
            return failed instanceof FileSystemException
                    ? failed
                    : new IOException(file + ": " + message, failed);
        }
        var translated = new DiskFullException("directory " + directory + ": " + message);
        translated.initCause(failed);
        return translated;
    }

    private final class DirectoryFile implements DiskFile {
        private final Path path;
        private final FileChannel channel;
        /// For whole blocks; opened by the first write that consists of them.
        private @Nullable FileChannel blocks;

        DirectoryFile(Path path, FileChannel channel) {
            this.path = path;
            this.channel = channel;
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public int read(ByteBuffer into, long at) throws IOException {
            int total = 0;
            while (into.hasRemaining()) {
                int count = channel.read(into, at + total);
                if (count < 0) break;
                total += count;
            }
            return total;
        }

        @Override
        public void write(ByteBuffer[] from, long at) throws IOException {
            var through = channelFor(from, at);
            long to = at;
            stage.clear();
            for (var buffer : from) {
                while (buffer.hasRemaining()) {
                    int count = Math.min(buffer.remaining(), stage.remaining());
                    stage.put(stage.position(), buffer, buffer.position(), count);
                    stage.position(stage.position() + count);
                    buffer.position(buffer.position() + count);
                    if (!stage.hasRemaining()) to += flush(through, to);
                }
            }
            flush(through, to);
        }

        /// Writes that are not whole blocks go through the page cache.
        private FileChannel channelFor(ByteBuffer[] from, long at) throws IOException {
            long end = at;
            for (var buffer : from) {
                end += buffer.remaining();
            }
            if (!DirectIo.areWholeBlocks(at, end)) return channel;
            if (blocks == null) {
                var direct = DirectIo.openToWrite(path);
                blocks = direct == null ? channel : direct;
            }
            return blocks;
        }

        private int flush(FileChannel through, long at) throws IOException {
            stage.flip();
            int total = stage.remaining();
            try {
                while (stage.hasRemaining()) {
                    through.write(stage, at + stage.position());
                }
            } catch (IOException failed) {
                throw explain(failed, path);
            }
            stage.clear();
            return total;
        }

        /// Uses `fdatasync`: it does not write the file's times, but it does write a changed size.
        @Override
        public void sync() throws IOException {
            try {
                channel.force(false);
            } catch (IOException failed) {
                throw explain(failed, path);
            }
        }

        @Override
        public void close() throws IOException {
            try (channel) {
                if (blocks != null) blocks.close();
            }
        }
    }
}
