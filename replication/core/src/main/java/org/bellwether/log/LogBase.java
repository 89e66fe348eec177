package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.DiskFile;
import org.bellwether.disk.FileScanner;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;
import org.jspecify.annotations.Nullable;

/// The beginning of a compacted log: the file `base`, which exists only in such a log; see
/// `docs/formats.md`.
///
/// The file is always replaced as a whole, by a rename, *before* any segment is deleted. So it is
/// always correct: a segment before the base is obsolete and may or may not exist, while a missing
/// segment after the base is corruption.
///
/// @param position   the position of the last entry before the log's first one
/// @param offset     the offset in the log where the first segment begins
/// @param checksum   checksum of the record at `position`, for the chain; 0 if this log never had
///     it
/// @param membership the entry with the membership in effect at `position`
/// @param bootstrap  the first entry of the cluster's log, with which the logs of new nodes begin
/// @param restarting whether all segments must be replaced by an empty one at `offset`
record LogBase(Identity identity, Position position, long offset, int checksum, Entry membership,
        Entry bootstrap, boolean restarting) {
    static final String NAME = "base";
    static final int BYTES = 108;

    static final int MAGIC = 0x42576273; // "BWbs"
    private static final int INDEX = FileHeader.BODY;
    private static final int TERM = 48;
    private static final int OFFSET = 56;
    private static final int CHECKSUM = 64;
    private static final int RESTARTING = 68;
    private static final int MEMBERSHIP_INDEX = 72;
    private static final int MEMBERSHIP_TERM = 80;
    private static final int MEMBERSHIP_LENGTH = 88;
    private static final int MEMBERSHIP_CRC = 92;
    private static final int BOOTSTRAP_LENGTH = 96;
    private static final int BOOTSTRAP_CRC = 100;
    private static final Position BOOTSTRAP = new Position(0, 1);

    /// The memberships that the log must keep, in order.
    List<Entry> memberships() {
        return membership.index() > 1 ? List.of(bootstrap, membership) : List.of(bootstrap);
    }

    LogBase withoutRestart() {
        return new LogBase(identity, position, offset, checksum, membership, bootstrap, false);
    }

    /// Replaces the file. The new one is durable when the method returns.
    ///
    /// @throws Disk.DiskFullException if there is no space; the old file is unchanged
    void write(Disk disk) throws IOException {
        disk.replace(NAME, file -> file.write(new ByteBuffer[]{encode(),
                ByteBuffer.wrap(membership.payload()), ByteBuffer.wrap(bootstrap.payload())}, 0));
    }

    private ByteBuffer encode() {
        var header = FileHeader.start(MAGIC, BYTES, identity);
        header.putLong(INDEX, position.index()).putLong(TERM, position.term())
                .putLong(OFFSET, offset).putInt(CHECKSUM, checksum)
                .put(RESTARTING, (byte) (restarting ? 1 : 0))
                .putLong(MEMBERSHIP_INDEX, membership.index())
                .putLong(MEMBERSHIP_TERM, membership.term())
                .putInt(MEMBERSHIP_LENGTH, membership.bytes())
                .putInt(MEMBERSHIP_CRC, membership.payloadCrc())
                .putInt(BOOTSTRAP_LENGTH, bootstrap.bytes())
                .putInt(BOOTSTRAP_CRC, bootstrap.payloadCrc());
        return FileHeader.seal(header);
    }

    /// Returns why the file on the disk does not hold this base, or null.
    @Nullable
    String findCorruption(Disk disk) throws IOException {
        return FileScanner.findCorruption(() -> disk.openUncached(NAME), () -> {}, in -> {
            for (var part : List.of(encode(), ByteBuffer.wrap(membership.payload()),
                    ByteBuffer.wrap(bootstrap.payload()))) {
                if (!in.read(part.remaining()).equals(part))
                    throw new IOException("its content has changed");
            }
            if (in.position() < in.size()) throw new IOException("it has the wrong size");
        });
    }

    /// Reads the file and changes nothing.
    ///
    /// @return null if there is no such file, so the log was never compacted
    static @Nullable LogBase read(Disk disk) throws IOException {
        if (!disk.names().contains(NAME)) return null;
        try (var file = disk.open(NAME)) {
            var header = ByteBuffer.allocate(FileHeader.BYTES_MAX);
            file.read(header, 0);
            header.flip();
            int version = FileHeader.version(header, MAGIC);
            if (version == 0)
                throw corruption(0, "the file, which says where the log begins, cannot be read");
            if (version != FileHeader.VERSION || header.getShort(6) != BYTES) {
                throw corruption(0, "format version " + version + "; this binary reads version "
                        + FileHeader.VERSION);
            }
            int membershipBytes = header.getInt(MEMBERSHIP_LENGTH);
            int bootstrapBytes = header.getInt(BOOTSTRAP_LENGTH);
            // Checked before any memory is allocated.
            if (membershipBytes < 0 || bootstrapBytes < 0
                    || file.size() != (long) BYTES + membershipBytes + bootstrapBytes)
                throw corruption(file.size(), "the file has the wrong size");
            var membership = entry(file, BYTES, membershipBytes,
                    position(header, MEMBERSHIP_TERM, MEMBERSHIP_INDEX));
            var bootstrap = entry(file, BYTES + membershipBytes, bootstrapBytes, BOOTSTRAP);
            if (membership.payloadCrc() != header.getInt(MEMBERSHIP_CRC)
                    || bootstrap.payloadCrc() != header.getInt(BOOTSTRAP_CRC))
                throw corruption(BYTES, "a membership cannot be read");
            return new LogBase(FileHeader.identity(header), position(header, TERM, INDEX),
                    header.getLong(OFFSET), header.getInt(CHECKSUM), membership, bootstrap,
                    header.get(RESTARTING) == 1);
        }
    }

    private static Position position(ByteBuffer header, int termAt, int indexAt)
            throws CorruptLogException {
        if (header.getLong(termAt) < 0) throw corruption(termAt, "a term is negative");
        if (header.getLong(indexAt) < 0) throw corruption(indexAt, "an index is negative");
        return new Position(header.getLong(termAt), header.getLong(indexAt));
    }

    private static Entry entry(DiskFile file, long at, int bytes, Position position)
            throws IOException {
        var payload = ByteBuffer.allocate(bytes);
        file.read(payload, at);
        return Entry.of(position, Entry.Kind.MEMBERSHIP, payload.array());
    }

    private static CorruptLogException corruption(long offset, String what) {
        return new CorruptLogException(NAME, offset, what);
    }
}
