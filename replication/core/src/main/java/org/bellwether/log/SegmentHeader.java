package org.bellwether.log;

import java.nio.ByteBuffer;
import org.bellwether.raft.Position;

/// The header of a segment file; see `docs/formats.md`. It is synced before the file gets its name,
/// and never changes. So an unreadable header is always corruption, never a torn write.
///
/// @param baseOffset       position of the first byte of this file in the whole log
/// @param previous         position of the last entry before this segment
/// @param previousChecksum checksum of that entry's header, so that the chain continues across
///     files
/// @param fileBytes        synced size of the file when it got its name: it may grow, but never
///     shrink. 0 if an earlier version of the program wrote the file
record SegmentHeader(Identity identity, long baseOffset, Position previous, int previousChecksum,
        long fileBytes) {
    static final int BYTES = 80;

    static final int MAGIC = 0x42577365; // "BWse"
    private static final int FIRST_INDEX = FileHeader.BODY;
    private static final int BASE_OFFSET = 48;
    private static final int PREVIOUS_TERM = 56;
    private static final int PREVIOUS_CHECKSUM = 64;
    private static final int FILE_BYTES = 68;
    private static final String PREFIX = "log-";
    private static final int DIGITS = 20;

    long firstIndex() {
        return previous.index() + 1;
    }

    String name() {
        return PREFIX + String.format("%0" + DIGITS + "d", firstIndex());
    }

    static boolean isName(String name) {
        return name.startsWith(PREFIX);
    }

    /// The first index of the segment with this file name.
    static long firstIndex(String name) throws CorruptLogException {
        String digits = name.substring(PREFIX.length());
        boolean wellFormed = digits.length() == DIGITS
                && digits.chars().allMatch(c -> c >= '0' && c <= '9') && digits.charAt(0) == '0';
        if (!wellFormed)
            throw new CorruptLogException(name, 0, "this is not the name of a segment");
        return Long.parseLong(digits);
    }

    ByteBuffer encode() {
        var header = FileHeader.start(MAGIC, BYTES, identity);
        header.putLong(FIRST_INDEX, firstIndex()).putLong(BASE_OFFSET, baseOffset)
                .putLong(PREVIOUS_TERM, previous.term())
                .putInt(PREVIOUS_CHECKSUM, previousChecksum).putLong(FILE_BYTES, fileBytes);
        return FileHeader.seal(header);
    }

    static SegmentHeader decode(ByteBuffer header, String name) throws CorruptLogException {
        int version = FileHeader.version(header, MAGIC);
        if (version == 0)
            throw new CorruptLogException(name, 0, "the segment's header cannot be read");
        if (version != FileHeader.VERSION || header.getShort(6) != BYTES) {
            throw new CorruptLogException(name, 0, "format version " + version
                    + "; this binary reads version " + FileHeader.VERSION);
        }
        long firstIndex = header.getLong(FIRST_INDEX);
        if (firstIndex < 1 || firstIndex != firstIndex(name)) {
            throw new CorruptLogException(name, FIRST_INDEX,
                    "the header says that the first index is " + firstIndex);
        }
        if (header.getLong(PREVIOUS_TERM) < 0)
            throw new CorruptLogException(name, PREVIOUS_TERM, "a term is negative");
        return new SegmentHeader(FileHeader.identity(header), header.getLong(BASE_OFFSET),
                new Position(header.getLong(PREVIOUS_TERM), firstIndex - 1),
                header.getInt(PREVIOUS_CHECKSUM), header.getLong(FILE_BYTES));
    }
}
