package org.bellwether.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// Reads the intact blocks of a file in the [TableFormat].
public final class ReadableTableFile implements ReadableRows {
    private static final int HEADER_BYTES = TableFormat.BLOCK_HEADER_BYTES;
    private static final int WINDOW_BYTES = 64 * 1024;

    private final Path file;

    public ReadableTableFile(Path file) {
        this.file = file;
    }

    @Override
    public Label label() {
        try (var in = Files.newInputStream(file)) {
            var head = TableFormat.readHead(in::readNBytes);
            return new Label(head.metadata(), true, head.origin());
        } catch (IOException | StorageException corrupt) {
            return Label.UNREADABLE;
        }
    }

    @Override
    public void read(RowSink rows, Consumer<KeyRange> gaps) throws IOException {
        try (var in = FileChannel.open(file)) {
            var from = Bytes.EMPTY;
            long at = endOfHead(in);
            boolean isAfterGap = at == 0;
            while (at < in.size()) {
                var block = blockAt(in, at);
                if (block != null && block.length == 0 && at + HEADER_BYTES == in.size()) {
                    if (!isAfterGap) return;
                    break;
                }
                var decoded = block == null ? null : decode(block, from);
                if (block == null || decoded == null) {
                    isAfterGap = true;
                    at = nextBlock(in, at);
                    continue;
                }
                if (isAfterGap) gaps.accept(new KeyRange(from, decoded.firstKey()));
                isAfterGap = false;
                decoded.forEach((key, row) -> rows.accept(key, row, Freshness.CURRENT));
                from = View.after(decoded.lastKey());
                at += HEADER_BYTES + block.length;
            }
            gaps.accept(new KeyRange(from, null));
        }
    }

    /// Returns 0 if the header is corrupt.
    private static long endOfHead(FileChannel in) {
        try {
            TableFormat.readHead(Channels.newInputStream(in)::readNBytes);
            return in.position();
        } catch (IOException | StorageException corrupt) {
            return 0;
        }
    }

    /// Returns null unless the block has rows, and all come at or after a key.
    private static @Nullable NavigableMap<Bytes, Versioned> decode(byte[] block, Bytes from) {
        var rows = new TreeMap<Bytes, Versioned>();
        var decoder = new SliceDecoder((key, row) -> rows.put(key, row) == null);
        try {
            decoder.decode(block);
            decoder.end();
        } catch (IllegalArgumentException corrupt) {
            return null;
        }
        return rows.isEmpty() || rows.firstKey().compareTo(from) < 0 ? null : rows;
    }

    /// Returns null if the block fails its checksum.
    private static byte @Nullable [] blockAt(FileChannel in, long at) throws IOException {
        long end = endOfBlock(in, at);
        if (end < 0) return null;
        var header = bytesAt(in, at, HEADER_BYTES);
        var rows = bytesAt(in, at + HEADER_BYTES, (int) (end - at - HEADER_BYTES)).array();
        var crc = new CRC32C();
        crc.update(rows);
        return (int) crc.getValue() == header.getInt(Integer.BYTES) ? rows : null;
    }

    /// Returns -1 if no block with the length that is stored here fits into the file.
    private static long endOfBlock(FileChannel in, long at) throws IOException {
        int length = bytesAt(in, at, Integer.BYTES).getInt(0);
        long end = at + HEADER_BYTES + length;
        return length < 0 || length > TableFormat.BLOCK_BYTES_MAX || end > in.size() ? -1 : end;
    }

    /// Returns where the block after a corrupt one begins, or the size of the file.
    private static long nextBlock(FileChannel in, long corrupt) throws IOException {
        long stated = endOfBlock(in, corrupt);
        if (stated > corrupt + HEADER_BYTES && blockAt(in, stated) != null) return stated;
        long size = in.size();
        for (long start = corrupt + 1; start < size; start += WINDOW_BYTES) {
            var window = bytesAt(in, start, WINDOW_BYTES + Integer.BYTES);
            for (int i = 0; i < WINDOW_BYTES; i++) {
                int length = window.getInt(i);
                if (length > 0 && length < size - start - i && leadsToEnd(in, start + i)
                        && blockAt(in, start + i) != null)
                    return start + i;
            }
        }
        return size;
    }

    /// A client's value may hold blocks too, but their lengths do not lead to the end of the file.
    private static boolean leadsToEnd(FileChannel in, long block) throws IOException {
        long at = block;
        for (long end = endOfBlock(in, at); end > at + HEADER_BYTES; end = endOfBlock(in, at))
            at = end;
        return at + HEADER_BYTES == in.size();
    }

    /// Bytes beyond the end of the file, and those of a bad sector, are returned as zeros.
    private static ByteBuffer bytesAt(FileChannel in, long at, int count) {
        var bytes = ByteBuffer.allocate(count);
        try {
            while (bytes.hasRemaining()) {
                if (in.read(bytes, at + bytes.position()) < 0) break;
            }
        } catch (IOException badSector) {
            // The block then fails its checksum.
        }
        return bytes;
    }
}
