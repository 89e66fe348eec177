package org.bellwether.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads a file from its start to verify it, with little memory however large its records are.
public final class FileScanner {
    private static final int WINDOW_BYTES = 256 << 10;

    private final Disk.ReadableFile file;
    private final Runnable pause;
    private final ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).limit(0);
    private long position;

    /// Opens a file.
    @FunctionalInterface
    public interface Opener {
        Disk.ReadableFile open() throws IOException;
    }

    /// Reads the content of a file.
    @FunctionalInterface
    public interface Format {
        /// @throws IOException if the content is corrupt
        void verify(FileScanner in) throws IOException;
    }

    private FileScanner(Disk.ReadableFile file, Runnable pause) {
        this.file = file;
        this.pause = pause;
    }

    /// Returns why a file is corrupt, missing or unreadable; null if it is intact.
    ///
    /// @param pause runs before each read; it may block, or throw to end the scan
    /// @throws IOException if the file cannot be opened, which says nothing about its content
    public static @Nullable String findCorruption(Opener opener, Runnable pause, Format format)
            throws IOException {
        try (var file = opener.open()) {
            try {
                format.verify(new FileScanner(file, pause));
                return null;
            } catch (IOException corrupt) {
                return String.valueOf(corrupt.getMessage());
            }
        } catch (NoSuchFileException missing) {
            return "it is missing";
        }
    }

    public long position() {
        return position;
    }

    public long size() throws IOException {
        return file.size();
    }

    /// @throws IOException also if the file ends earlier
    public ByteBuffer read(int count) throws IOException {
        return ByteBuffer.wrap(readBytes(count));
    }

    /// @throws IOException also if the file ends earlier
    public byte[] readBytes(int count) throws IOException {
        if (count > WINDOW_BYTES && count > size() - position) throw truncated();
        var bytes = ByteBuffer.allocate(count);
        while (bytes.hasRemaining())
            bytes.put(next(bytes.remaining()));
        return bytes.array();
    }

    /// Adds the next bytes to a checksum, and returns its value.
    ///
    /// @throws IOException also if the file ends earlier
    public int checksum(CRC32C crc, int count) throws IOException {
        for (int left = count; left > 0;) {
            var part = next(left);
            left -= part.remaining();
            crc.update(part);
        }
        return (int) crc.getValue();
    }

    private ByteBuffer next(int countMax) throws IOException {
        if (!window.hasRemaining()) {
            pause.run();
            file.read(window.clear(), position);
            if (!window.flip().hasRemaining()) throw truncated();
        }
        var part = window.slice(window.position(), Math.min(countMax, window.remaining()));
        window.position(window.position() + part.remaining());
        position += part.remaining();
        return part;
    }

    private IOException truncated() {
        return new IOException("offset " + position + ": the file ends too early");
    }
}
