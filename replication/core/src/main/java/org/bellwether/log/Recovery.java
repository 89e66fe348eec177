package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.disk.Disk;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;
import org.jspecify.annotations.Nullable;

/// Reads a complete log and checks it, without changing a byte.
///
/// A crash may leave the last writes in any state: complete, in part, in any order. This is a *torn
/// tail*, and it is truncated. *Corruption* means that bytes cannot be read that were once synced. A
/// truncation there could remove entries that this node has acknowledged, so the log is refused.
/// Both look the same in the file. The difference follows from other places, which prove that
/// everything before an offset was synced:
///
/// * the synced offset in any later record, known when that record was written
/// * the beginning of any later segment, because a segment is synced before the next one is created
/// * the synced offset in the ballot file, which is written at every vote, truncation, start, clean
///   stop and new segment, and sometimes when the disk is idle
///
/// An unreadable record before such an offset is corruption; otherwise it is torn.
final class Recovery {
    private final Disk disk;
    private final Identity expected;
    private final BallotSlot slot;
    private final @Nullable LogBase base;
    private final RecordReader reader;

    private final List<Segment> segments = new ArrayList<>();
    private final List<String> truncated = new ArrayList<>();
    private final List<String> compacted = new ArrayList<>();
    private final List<Position> termStarts = new ArrayList<>();
    private final List<Long> membershipIndexes = new ArrayList<>();
    private Position last = Position.NONE;
    private int lastChecksum;
    private long commitIndex;
    private long nextBaseOffset;
    private @Nullable TornTail tornTail;

    /// @param base the beginning of the log; null if it was never compacted
    Recovery(Disk disk, BallotSlot slot, @Nullable LogBase base, Identity expected,
            RecordReader reader) {
        this.disk = disk;
        this.slot = slot;
        this.base = base;
        this.expected = expected;
        this.reader = reader;
    }

    /// The content of the log. If a truncation is not finished, the caller must finish it before it
    /// uses the log.
    ///
    /// @param segments     in order; the last one may be empty. None if the log must restart at its
    ///     base
    /// @param truncated    names of the segments after an unfinished truncation, in order
    /// @param compacted    names of the segments before the base
    /// @param lastChecksum checksum of the last record, for the chain
    /// @param tornTail     null if there are only zeros after the last record
    record Found(List<Segment> segments, List<String> truncated, List<String> compacted,
            List<Position> termStarts, List<Long> membershipIndexes, Position last,
            int lastChecksum,
            long commitIndex, @Nullable TornTail tornTail) {}

    Found run() throws IOException {
        requireExpected(BallotFile.NAME, slot.identity());
        if (base != null) beginAt(base);
        if (base == null || !base.restarting()) readSegments();
        if (last.term() > slot.ballot().term()) {
            throw new CorruptLogException(BallotFile.NAME, 0,
                    "the ballot is of term %d, older than the log, which ends at %s"
                            .formatted(slot.ballot().term(), last));
        }
        return new Found(segments, truncated, compacted, termStarts, membershipIndexes, last,
                lastChecksum,
                Math.min(Math.max(commitIndex, slot.commitIndex()), last.index()), tornTail);
    }

    private void beginAt(LogBase from) throws IOException {
        requireExpected(LogBase.NAME, from.identity());
        if (from.restarting() && slot.isTruncating()) {
            throw new CorruptLogException(LogBase.NAME, 0,
                    "the log must restart, but the ballot file has an unfinished truncation;"
                            + " the two files are from different times");
        }
        last = from.position();
        lastChecksum = from.checksum();
        nextBaseOffset = from.offset();
        commitIndex = last.index();
        termStarts.add(last);
    }

    private void readSegments() throws IOException {
        for (var name : disk.names().stream().filter(SegmentHeader::isName).sorted().toList()) {
            long firstIndex = SegmentHeader.firstIndex(name);
            if (slot.isTruncating() && firstIndex > slot.truncation().index())
                truncated.add(name);
            else if (firstIndex <= last.index())
                compacted.add(name);
            else
                segments.add(new Segment(readHeader(name)));
        }
        if (segments.isEmpty())
            throw new CorruptLogException(BallotFile.NAME, 0,
                    "there is a file 'ballot' but no log");
        for (int i = 0; i < segments.size(); i++) {
            boolean isLast = i == segments.size() - 1;
            scan(segments.get(i), isLast ? null : segments.get(i + 1));
        }
    }

    private SegmentHeader readHeader(String name) throws IOException {
        try (var file = disk.open(name)) {
            var sector = ByteBuffer.allocate(FileHeader.BYTES_MAX);
            file.read(sector, 0);
            var header = SegmentHeader.decode(sector.flip(), name);
            requireExpected(name, header.identity());
            return header;
        }
    }

    private void requireExpected(String file, Identity found) throws IOException {
        if (!found.cluster().equals(expected.cluster())) {
            throw new IOException("%s belongs to cluster %s; this node belongs to cluster %s"
                    .formatted(file, found.cluster(), expected.cluster()));
        }
        if (!found.node().equals(expected.node())) {
            throw new IOException("%s belongs to node %s; this is node %s"
                    .formatted(file, found.node(), expected.node()));
        }
    }

    private void scan(Segment segment, @Nullable Segment next) throws IOException {
        checkStart(segment);
        try (var file = disk.open(segment.name)) {
            long size = file.size();
            if (next == null) requireFullSize(segment, size);
            long end = next == null
                    ? endOfLast(segment, size)
                    : next.header.baseOffset() - segment.header.baseOffset();
            if (end < SegmentHeader.BYTES || end > size) {
                throw new CorruptLogException(segment.name, size,
                        "the file ends here; its records were known to reach to " + end);
            }
            reader.select(file, segment, end);
            readRecords(segment, end);
            boolean complete = segment.end() == end && (next != null || slot.isTruncating());
            if (!complete) judgeEnd(segment, next, end);
        }
    }

    /// Only the zeros after the last segment's records show where they end, so a shorter file may
    /// have lost records.
    private static void requireFullSize(Segment segment, long size) throws CorruptLogException {
        long made = segment.header.fileBytes();
        if (size < made) {
            throw new CorruptLogException(segment.name, size, ("the file ends here, and it had %d"
                    + " bytes when it was created: it was truncated, and it is unknown"
                    + " which entries are missing").formatted(made));
        }
    }

    /// The last possible end of the last segment's records. After an unfinished truncation there
    /// are only removed records, which prove nothing.
    private long endOfLast(Segment segment, long size) {
        return slot.isTruncating()
                ? slot.truncation().offset() - segment.header.baseOffset()
                : size;
    }

    private void checkStart(Segment segment) throws CorruptLogException {
        var header = segment.header;
        if (header.firstIndex() != last.index() + 1) {
            String orBase = base == null && last.equals(Position.NONE)
                    ? ", or the file 'base', which says where a compacted log begins"
                    : "";
            throw new CorruptLogException(segment.name, 0,
                    "the log has a gap: a segment with index %d is missing%s"
                            .formatted(last.index() + 1, orBase));
        }
        boolean follows = header.previous().equals(last)
                && header.previousChecksum() == lastChecksum
                && header.baseOffset() == nextBaseOffset;
        if (!follows) {
            throw new CorruptLogException(segment.name, 0,
                    "this segment does not continue the one before, which ends at " + last);
        }
    }

    /// Accepts all records up to the first one that is not valid.
    private void readRecords(Segment segment, long end) throws IOException {
        while (segment.end() < end) {
            var header = reader.headerAfter(segment.end());
            if (header == null || !reader.fits(header)) break;
            if (header.previous() != lastChecksum || header.position().index() != last.index() + 1
                    || header.position().term() < last.term()) {
                // The record's own checksum is correct: this log wrote it here, but not after the
                // record before it.
                throw new CorruptLogException(segment.name, segment.end(),
                        "record %s does not continue the log, which ends at %s before it"
                                .formatted(header.position(), last));
            }
            if (!reader.payloadIsValid(header)) break;
            accept(segment, header);
        }
        nextBaseOffset = segment.endOffset();
    }

    private void accept(Segment segment, RecordHeader header) {
        var position = header.position();
        if (termStarts.isEmpty() || position.term() > last.term()) termStarts.add(position);
        if (header.kind() == Entry.Kind.MEMBERSHIP) membershipIndexes.add(position.index());
        last = position;
        lastChecksum = header.checksum();
        commitIndex = Math.max(commitIndex, header.commitIndex());
        segment.append(header.gap() + header.recordBytes());
    }

    /// The records end too early, or the last segment does not tell where they should end: torn or
    /// corrupt?
    private void judgeEnd(Segment segment, @Nullable Segment next, long end)
            throws IOException {
        long synced = next != null
                ? next.header.baseOffset()
                : Math.max(slot.syncedOffset(), syncedOffsetAfter(segment, end));
        if (synced > segment.endOffset()) {
            throw new CorruptLogException(segment.name, segment.end(),
                    "the record of index %d cannot be read%s, but the log was known to be synced up to"
                            .formatted(segment.nextIndex(), next == null
                                    ? ", or a segment with it is missing"
                                    : "")
                            + " offset " + (synced - segment.header.baseOffset())
                            + " of this file; nothing was changed");
        }
        long bytes = reader.endOfContent(segment.end(), end) - segment.end();
        if (bytes > 0) tornTail = new TornTail(segment.name, segment.end(), bytes);
    }

    /// The highest synced offset in any record after the end; 0 if there is no record.
    private long syncedOffsetAfter(Segment segment, long end) throws IOException {
        long claim = 0;
        var first = segment.end() < end ? reader.headerAfter(segment.end()) : null;
        // If only the payload is corrupt, a record inside this payload does not count.
        long at = first == null ? segment.end() : reader.endOf(first);
        while (at + RecordHeader.BYTES <= end) {
            long word = reader.word(at);
            var header = (int) (word >>> 32) == RecordCodec.MAGIC ? reader.header(at) : null;
            if (header != null) {
                claim = Math.max(claim, header.syncedOffset());
                at += header.recordBytes();
            } else if (word == 0) {
                at += reader.endOfZeros(at, end) - at & -RecordHeader.ALIGNMENT;
            } else {
                at += RecordHeader.ALIGNMENT;
            }
        }
        return claim;
    }
}
