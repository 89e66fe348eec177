package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.bellwether.disk.Disk.DiskFile;
import org.bellwether.raft.Entry;
import org.jspecify.annotations.Nullable;

/// Reads the records of one file at a time, through a window that it reads ahead. Its memory is
/// bounded by one record and by the size of the file, never by a length that was read from the
/// file.
final class RecordReader {
    private static final int WINDOW_BYTES = 64 * 1024;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(WINDOW_BYTES).asReadOnlyBuffer();

    private final RecordCodec codec;
    private ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).limit(0);
    private long windowAt;
    private @Nullable DiskFile file;
    private long baseOffset;
    private long limit;

    RecordReader(RecordCodec codec) {
        this.codec = codec;
    }

    /// Selects the bytes of a segment that come before `limit`. Forgets everything that was read
    /// before.
    void select(DiskFile file, Segment segment, long limit) {
        this.file = file;
        this.baseOffset = segment.header.baseOffset();
        this.limit = limit;
        window.limit(0);
        windowAt = 0;
    }

    /// The header at this position of the file.
    ///
    /// @return null if there is no valid header
    @Nullable
    RecordHeader header(long at) throws IOException {
        if (at + RecordHeader.BYTES > limit) return null;
        int windowPosition = load(at, RecordHeader.BYTES);
        return codec.decode(window, windowPosition, baseOffset + at);
    }

    /// The header of the record after the one that ends at this position, directly or behind a gap.
    /// A record names its gap, so the place of a lost record does not pass for one.
    ///
    /// @return null if there is no valid header
    @Nullable
    RecordHeader headerAfter(long end) throws IOException {
        var header = header(end);
        int gap = header == null ? LastBlock.missing(end) : 0;
        if (gap > 0 && (end + gap > limit || !areZeros(end, gap))) return null;
        if (gap > 0) header = header(end + gap);
        return header != null && header.gap() == gap ? header : null;
    }

    boolean areZeros(long from, int count) throws IOException {
        return endOfZeros(from, from + count) == from + count;
    }

    /// The position in the file after a record.
    long endOf(RecordHeader header) {
        return header.offset() - baseOffset + header.recordBytes();
    }

    /// Whether the record ends before the limit. Must be checked before its payload is read.
    boolean fits(RecordHeader header) {
        return endOf(header) <= limit;
    }

    /// Whether the payload matches its checksum.
    boolean payloadIsValid(RecordHeader header) throws IOException {
        int at = loadPayload(header); // may replace the window
        return codec.verify(header, window, at);
    }

    /// The entry with its verified payload; null if the payload is corrupt.
    @Nullable
    Entry entry(RecordHeader header) throws IOException {
        int at = loadPayload(header);
        if (!codec.verify(header, window, at)) return null;
        byte[] payload = new byte[header.length()];
        window.get(at, payload);
        return new Entry(header.position(), header.kind(), payload, header.payloadCrc());
    }

    /// The eight bytes at this position, which must be before the limit.
    long word(long at) throws IOException {
        int windowPosition = load(at, Long.BYTES);
        return window.getLong(windowPosition);
    }

    /// Returns the position of the first byte that is not zero, or `to`. A log ends with megabytes
    /// of zeros, so this method compares large blocks.
    long endOfZeros(long from, long to) throws IOException {
        for (long at = from; at < to;) {
            int windowPosition = load(at, 1);
            int bytes = (int) Math.min(Math.min(window.limit() - windowPosition, to - at),
                    WINDOW_BYTES);
            int zeros = window.slice(windowPosition, bytes).mismatch(ZEROS.slice(0, bytes));
            if (zeros >= 0) return at + zeros;
            at += bytes;
        }
        return to;
    }

    /// Returns the position after the last byte that is not zero, or `from`.
    long endOfContent(long from, long to) throws IOException {
        long end = from;
        for (long at = endOfZeros(from, to); at < to; at = endOfZeros(end, to)) {
            end = at;
            int windowPosition = load(at, 1);
            while (end < to && windowPosition < window.limit() && window.get(windowPosition) != 0) {
                windowPosition++;
                end++;
            }
        }
        return end;
    }

    private int loadPayload(RecordHeader header) throws IOException {
        long at = header.offset() - baseOffset + RecordHeader.BYTES;
        return load(at, (int) (header.recordBytes() - RecordHeader.BYTES));
    }

    /// Loads bytes of the file into the window and returns their position there.
    private int load(long at, int bytes) throws IOException {
        if (at < windowAt || at + bytes > windowAt + window.limit()) {
            if (file == null) throw new IllegalStateException("no file is selected");
            if (bytes > window.capacity()) window = ByteBuffer.allocate(bytes);
            window.clear().limit((int) Math.min(window.capacity(), limit - at));
            windowAt = at;
            int count = file.read(window, at);
            window.position(0).limit(count);
            if (count < bytes) {
                throw new IOException("the file now ends at " + (at + count)
                        + ", but it was longer before");
            }
        }
        return (int) (at - windowAt);
    }
}
