package org.bellwether.log;

import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;

/// The header before each payload; see `docs/formats.md`.
///
/// @param offset       position of the record in the whole log: at any other place the record is
///     not valid
/// @param length       bytes of the payload
/// @param syncedOffset the log was known to be synced up to here when the record was written
/// @param commitIndex  known to be committed when the record was written
/// @param previous     checksum of the record before this one, so that records form a chain
/// @param payloadCrc   CRC32C of the payload
/// @param gap          zeros between the record before and this one, which then begins a block
/// @param checksum     of all the fields above
record RecordHeader(long offset, Position position, Entry.Kind kind, int length, long syncedOffset,
        long commitIndex, int previous, int payloadCrc, int gap, int checksum) {
    static final int BYTES = 64;
    static final int ALIGNMENT = 8;

    /// The size of header, payload and padding, in bytes.
    static long recordBytes(int payloadLength) {
        return (long) BYTES + payloadLength + paddingBytes(payloadLength);
    }

    static int paddingBytes(int payloadLength) {
        return -payloadLength & (ALIGNMENT - 1);
    }

    long recordBytes() {
        return recordBytes(length);
    }
}
