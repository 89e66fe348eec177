package org.bellwether.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.bellwether.disk.Disk;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes record headers. The checksum of a header covers the node's identity and the
/// record's own offset. So only bytes that this log has written at this place are a valid record:
/// not a record of another node, and not a value that a client made to look like a record.
final class RecordCodec {
    static final int MAGIC = 0x42577263; // "BWrc"

    private static final int LENGTH = 4;
    static final int OFFSET = 8;
    private static final int INDEX = 16;
    private static final int TERM = 24;
    private static final int SYNCED = 32;
    private static final int COMMIT = 40;
    private static final int PREVIOUS = 48;
    private static final int PAYLOAD_CRC = 52;
    private static final int KIND = 56;
    private static final int CHECKSUM = 60;

    private final byte[] identity;
    private final CRC32C crc = new CRC32C();

    RecordCodec(Identity identity) {
        var bytes = ByteBuffer.allocate(32);
        FileHeader.put(bytes, identity);
        this.identity = bytes.array();
    }

    /// Writes the header of an entry at `at`.
    ///
    /// @return the header's checksum
    int encode(Entry entry, Context context, ByteBuffer into, int at) {
        into.putInt(at, MAGIC).putInt(at + LENGTH, entry.bytes())
                .putLong(at + OFFSET, context.offset)
                .putLong(at + INDEX, entry.index()).putLong(at + TERM, entry.term())
                .putLong(at + SYNCED, context.syncedOffset)
                .putLong(at + COMMIT, context.commitIndex)
                .putInt(at + PREVIOUS, context.previous)
                .putInt(at + PAYLOAD_CRC, entry.payloadCrc())
                .putInt(at + KIND, entry.kind().code() << 24 | context.gap);
        int checksum = checksum(into, at);
        into.putInt(at + CHECKSUM, checksum);
        return checksum;
    }

    /// The fields of a record beside its entry.
    record Context(long offset, long syncedOffset, long commitIndex, int previous, int gap) {}

    /// Reads the header at `at`. Checks the header only, not its place in the chain, the order of
    /// entries or the payload.
    ///
    /// @param offset position of these bytes in the whole log
    /// @return null if there is no header, or a corrupt one
    @Nullable
    RecordHeader decode(ByteBuffer from, int at, long offset) {
        if (from.getInt(at) != MAGIC || from.getLong(at + OFFSET) != offset) return null;
        int checksum = from.getInt(at + CHECKSUM);
        if (checksum != checksum(from, at)) return null;
        int length = from.getInt(at + LENGTH);
        long index = from.getLong(at + INDEX);
        long term = from.getLong(at + TERM);
        long synced = from.getLong(at + SYNCED);
        int kind = from.getInt(at + KIND);
        int gap = kind & 0xffffff;
        boolean sane = length >= 0 && index > 0 && term >= 0 && synced <= offset
                && gap < Disk.BLOCK_BYTES && kind >>> 24 <= Entry.Kind.MEMBERSHIP.code();
        if (!sane) return null;
        return new RecordHeader(offset, new Position(term, index), Entry.Kind.of(kind >>> 24),
                length, synced, from.getLong(at + COMMIT), from.getInt(at + PREVIOUS),
                from.getInt(at + PAYLOAD_CRC), gap, checksum);
    }

    /// Whether the payload at `at` matches the header, and the padding is zero.
    boolean verify(RecordHeader header, ByteBuffer from, int at) {
        crc.reset();
        crc.update(from.slice(at, header.length()));
        if ((int) crc.getValue() != header.payloadCrc()) return false;
        int end = at + header.length();
        for (int i = RecordHeader.paddingBytes(header.length()) - 1; i >= 0; i--) {
            if (from.get(end + i) != 0) return false;
        }
        return true;
    }

    private int checksum(ByteBuffer from, int at) {
        crc.reset();
        crc.update(identity, 0, identity.length);
        crc.update(from.slice(at, CHECKSUM));
        return (int) crc.getValue();
    }
}
