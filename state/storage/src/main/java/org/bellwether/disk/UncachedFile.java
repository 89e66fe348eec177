package org.bellwether.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// Reads a file from the device, because the page cache may have a good copy of a block that has
/// gone bad there. It uses the cache only if the file system has no [DirectIo].
public final class UncachedFile implements Disk.ReadableFile {
    private static final int READ_BYTES_MAX = 256 << 10;

    private final FileChannel channel;

    private UncachedFile(FileChannel channel) {
        this.channel = channel;
    }

    /// @throws java.nio.file.NoSuchFileException if the file does not exist
    public static UncachedFile open(Path path) throws IOException {
        var direct = DirectIo.openToRead(path);
        return new UncachedFile(direct == null ? FileChannel.open(path) : direct);
    }

    /// Whether this file exists, and can be read past the page cache.
    public static boolean bypassesCache(Path path) throws IOException {
        try (var direct = DirectIo.openToRead(path)) {
            return direct != null;
        }
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public int read(ByteBuffer into, long at) throws IOException {
        try (var arena = Arena.ofConfined()) {
            int bytes = (int) Math.min(READ_BYTES_MAX, at % Disk.BLOCK_BYTES + into.remaining());
            var blocks = DirectIo.blocksFor(bytes, arena);
            int total = 0;
            while (into.hasRemaining()) {
                int skipped = (int) ((at + total) % Disk.BLOCK_BYTES);
                int count = Math.min(channel.read(blocks.clear(), at + total - skipped) - skipped,
                        into.remaining());
                if (count <= 0) break;
                into.put(blocks.slice(skipped, count));
                total += count;
            }
            return total;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
