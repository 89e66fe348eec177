package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.bellwether.disk.Disk.DiskFile;
import org.bellwether.raft.Entry;

/// Turns entries into one write of [whole blocks][LastBlock]. Payloads are not copied.
final class RecordEncoder {
    private static final int BUFFERS_PER_RECORD = 3;

    /// Must be at the end of the segment before each call.
    final LastBlock lastBlock = new LastBlock();
    private final RecordCodec codec;

    RecordEncoder(Identity identity) {
        this.codec = new RecordCodec(identity);
    }

    /// The log's state that each record stores beside its entry.
    ///
    /// @param lastChecksum checksum of the record before the first one
    record Known(long syncedOffset, long commitIndex, int lastChecksum) {}

    /// Bytes for a position in a segment's file.
    static final class Blocks {
        final long at;
        /// Of the last record.
        final int checksum;
        private final ByteBuffer[] buffers;

        private Blocks(ByteBuffer[] buffers, long at, int checksum) {
            this.buffers = buffers;
            this.at = at;
            this.checksum = checksum;
        }

        /// Returns the same bytes for each attempt to write them.
        ByteBuffer[] buffers() {
            for (var buffer : buffers)
                buffer.rewind();
            return buffers;
        }
    }

    /// Adds entries to the index of a segment, and returns what must be written for them.
    ///
    /// @param gap 0, or the rest of the last block, which is then left alone
    Blocks append(Segment segment, List<Entry> entries, Known known, int gap) {
        lastBlock.append(Zeros.padding(gap));
        var before = lastBlock.content();
        long at = segment.end() + gap - before.remaining();
        var buffers = new ByteBuffer[BUFFERS_PER_RECORD * entries.size() + 2];
        var headers = ByteBuffer.allocate(entries.size() * RecordHeader.BYTES);
        int checksum = known.lastChecksum;
        int used = 0;
        buffers[used++] = before;
        for (int i = 0; i < entries.size(); i++) {
            var entry = entries.get(i);
            int skipped = i == 0 ? gap : 0;
            var context = new RecordCodec.Context(segment.endOffset() + skipped,
                    known.syncedOffset, known.commitIndex, checksum, skipped);
            int headerAt = i * RecordHeader.BYTES;
            checksum = codec.encode(entry, context, headers, headerAt);
            buffers[used++] = headers.slice(headerAt, RecordHeader.BYTES);
            buffers[used++] = ByteBuffer.wrap(entry.payload());
            buffers[used++] = Zeros.padding(RecordHeader.paddingBytes(entry.bytes()));
            segment.append(skipped + RecordHeader.recordBytes(entry.bytes()));
        }
        buffers[used] = Zeros.padding(LastBlock.missing(segment.end()));
        for (int i = 1; i < used; i++) {
            lastBlock.append(buffers[i]);
        }
        return new Blocks(buffers, at, checksum);
    }

    /// Writes entries at the end of a segment.
    ///
    /// @return checksum of the last record
    int write(DiskFile file, Segment segment, List<Entry> entries, Known known)
            throws IOException {
        lastBlock.seek(file, segment.end());
        var blocks = append(segment, entries, known, 0);
        file.write(blocks.buffers(), blocks.at);
        return blocks.checksum;
    }
}
