package org.bellwether.log;

import java.nio.ByteBuffer;
import org.bellwether.api.NodeId;
import org.bellwether.raft.Ballot;
import org.bellwether.raft.Position;
import org.jspecify.annotations.Nullable;

/// One copy of the content of the ballot file; see `docs/formats.md`.
///
/// @param sequence     rises with every write; the valid copy with the higher one is the newer
/// @param syncedOffset the log was known to be synced up to here
/// @param commitIndex  known to be committed
/// @param truncation   a truncation that may not be finished
/// @param allowsGaps   whether records may have [gaps][RecordHeader#gap]
record BallotSlot(Identity identity, long sequence, Ballot ballot, long syncedOffset,
        long commitIndex, PendingTruncation truncation, boolean allowsGaps) {
    /// The format of a log with gaps. A release that would take one for the end refuses it.
    static final int VERSION_WITH_GAPS = 2;
    static final int BYTES = 120;
    static final int MAGIC = 0x42576261; // "BWba"

    private static final int SEQUENCE = FileHeader.BODY;
    private static final int TERM = 48;
    private static final int VOTED = 56;
    private static final int VOTE = 64;
    private static final int SYNCED = 80;
    private static final int COMMIT = 88;
    private static final int TRUNCATION_INDEX = 96;
    private static final int TRUNCATION_OFFSET = 104;

    /// The record at `index`, which starts at `offset`, and all later ones must be removed.
    record PendingTruncation(long index, long offset) {
        static final PendingTruncation NONE = new PendingTruncation(0, 0);
    }

    static BallotSlot initial(Identity identity, long syncedOffset, Position committed) {
        return new BallotSlot(identity, 1, new Ballot(committed.term(), null), syncedOffset,
                committed.index(), PendingTruncation.NONE, false);
    }

    /// The slot that replaces this one.
    BallotSlot next(Ballot ballot, long syncedOffset, long commitIndex,
            PendingTruncation truncation) {
        return new BallotSlot(identity, sequence + 1, ballot, syncedOffset, commitIndex,
                truncation, allowsGaps);
    }

    BallotSlot nextWithGaps() {
        return new BallotSlot(identity, sequence + 1, ballot, syncedOffset, commitIndex, truncation,
                true);
    }

    boolean isTruncating() {
        return truncation.index != 0;
    }

    ByteBuffer encode() {
        var header = FileHeader.start(MAGIC, allowsGaps ? VERSION_WITH_GAPS : FileHeader.VERSION,
                BYTES, identity);
        header.putLong(SEQUENCE, sequence).putLong(TERM, ballot.term());
        NodeId vote = ballot.vote();
        if (vote != null) {
            header.put(VOTED, (byte) 1);
            FileHeader.put(header.position(VOTE), vote.uuid());
        }
        header.putLong(SYNCED, syncedOffset).putLong(COMMIT, commitIndex);
        header.putLong(TRUNCATION_INDEX, truncation.index).putLong(TRUNCATION_OFFSET,
                truncation.offset);
        return FileHeader.seal(header);
    }

    /// @return null if these bytes are not a slot in a version that this program reads
    static @Nullable BallotSlot decode(ByteBuffer header) {
        int version = FileHeader.version(header, MAGIC);
        if (!isKnown(version) || header.getShort(6) != BYTES) return null;
        NodeId vote = header.get(VOTED) == 1 ? new NodeId(FileHeader.uuid(header, VOTE)) : null;
        return new BallotSlot(FileHeader.identity(header), header.getLong(SEQUENCE),
                new Ballot(header.getLong(TERM), vote), header.getLong(SYNCED),
                header.getLong(COMMIT),
                new PendingTruncation(header.getLong(TRUNCATION_INDEX),
                        header.getLong(TRUNCATION_OFFSET)),
                version == VERSION_WITH_GAPS);
    }

    static boolean isKnown(int version) {
        return version == FileHeader.VERSION || version == VERSION_WITH_GAPS;
    }
}
