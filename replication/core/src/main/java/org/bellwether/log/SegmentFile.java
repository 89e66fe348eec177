package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.bellwether.disk.Disk;
import org.bellwether.disk.FileScanner;
import org.jspecify.annotations.Nullable;

/// The synced part of a segment at one moment. Any thread can verify it while the log is in use.
public final class SegmentFile {
    private final Disk disk;
    private final SegmentHeader header;
    private final long end;

    SegmentFile(Disk disk, SegmentHeader header, long end) {
        this.disk = disk;
        this.header = header;
        this.end = end;
    }

    public String name() {
        return header.name();
    }

    /// Returns why the file is corrupt on the disk, or null. The log may have truncated or deleted
    /// it meanwhile, so the caller confirms a finding with a newer object.
    ///
    /// @param pause runs between slices of the work; it may block, or throw to end it
    public @Nullable String findCorruption(Runnable pause) throws IOException {
        return FileScanner.findCorruption(() -> disk.openUncached(name()), pause, this::verify);
    }

    private void verify(FileScanner in) throws IOException {
        if (!SegmentHeader.decode(in.read(SegmentHeader.BYTES), name()).equals(header))
            throw new IOException("its header has changed");
        if (in.size() < header.fileBytes()) throw new IOException("it was truncated");
        var codec = new RecordCodec(header.identity());
        var crc = new CRC32C();
        for (int previous = header.previousChecksum(); in.position() < end;) {
            long at = in.position();
            var bytes = readHeader(in);
            long begin = in.position() - RecordHeader.BYTES;
            var record = codec.decode(bytes, 0, header.baseOffset() + begin);
            crc.reset();
            if (record == null || record.previous() != previous || record.gap() != begin - at
                    || in.checksum(crc, record.length()) != record.payloadCrc()
                    || !isZero(in.read(RecordHeader.paddingBytes(record.length()))))
                throw new IOException("offset " + at + ": a record fails its checksum");
            previous = record.checksum();
        }
    }

    /// Skips a gap, which shows because no header begins with zeros.
    private static ByteBuffer readHeader(FileScanner in) throws IOException {
        var first = in.read(RecordHeader.ALIGNMENT);
        if (first.getLong(0) == 0 && isZero(in.read(LastBlock.missing(in.position()))))
            return in.read(RecordHeader.BYTES);
        return ByteBuffer.allocate(RecordHeader.BYTES).put(first)
                .put(in.read(RecordHeader.BYTES - RecordHeader.ALIGNMENT));
    }

    private static boolean isZero(ByteBuffer padding) {
        while (padding.hasRemaining()) {
            if (padding.get() != 0) return false;
        }
        return true;
    }
}
