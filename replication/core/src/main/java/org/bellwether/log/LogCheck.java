package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.disk.Disk;
import org.jspecify.annotations.Nullable;

/// Reads the log of a stopped node, changes nothing, and reports all corruption. A start would stop at
/// the first one.
public final class LogCheck {
    private final Disk disk;
    private final List<Finding> findings = new ArrayList<>();
    private long entries;
    private long bytes;

    /// @param offset position in the file
    public record Finding(String file, long offset, String what) {
        @Override
        public String toString() {
            return file + ", offset " + offset + ": " + what;
        }
    }

    /// @param identity the node and the cluster that the log belongs to
    /// @param base     the index after which the log begins
    /// @param last     the last index, if the log is not corrupt
    /// @param entries  readable entries; those after a corruption may be useless
    /// @param torn     unreadable bytes after the last record, as after a power failure; a start
    ///     truncates them. Null if there are none
    /// @param findings empty if a start would find no corruption
    public record Report(Identity identity, long base, long last, long entries, long bytes,
            @Nullable TornTail torn, List<Finding> findings) {}

    private LogCheck(Disk disk) {
        this.disk = disk;
    }

    /// @throws IOException if there is no log, its identity cannot be read, or the disk fails
    public static Report run(Disk disk) throws IOException {
        return new LogCheck(disk).check(SegmentedLog.identify(disk));
    }

    /// Checks the records of a log whose ballot cannot be read. Its end is then unknown.
    public static Report withoutBallot(Disk disk, Identity identity, CorruptLogException ballot)
            throws IOException {
        var check = new LogCheck(disk);
        check.findings.add(new Finding(ballot.file(), ballot.offset(), ballot.what()));
        for (var name : check.segments())
            check.scan(name, new RecordCodec(identity));
        return new Report(identity, 0, 0, check.entries, check.bytes, null,
                List.copyOf(check.findings));
    }

    private Report check(Identity identity) throws IOException {
        long base = 0;
        long last = 0;
        TornTail torn = null;
        BallotSlot slot;
        try (var ballot = BallotFile.open(disk)) {
            slot = ballot.slot();
            if (ballot.staleCopyAt() >= 0) {
                findings.add(new Finding(BallotFile.NAME, ballot.staleCopyAt(),
                        "this copy is older than the other, or corrupt; the next start repairs it"));
            }
            if (ballot.unexpectedByteAt() >= 0) {
                findings.add(new Finding(BallotFile.NAME, ballot.unexpectedByteAt(),
                        BallotFile.UNEXPECTED_BYTES));
            }
        }
        var codec = new RecordCodec(identity);
        for (var name : segments())
            scan(name, codec);
        try {
            var from = LogBase.read(disk);
            if (from != null) base = from.position().index();
            var found = new Recovery(disk, slot, from, identity, new RecordReader(codec)).run();
            last = found.last().index();
            torn = found.tornTail();
            findings.removeIf(finding -> isHarmless(finding, found));
        } catch (CorruptLogException corrupt) {
            var finding = new Finding(corrupt.file(), corrupt.offset(), corrupt.what());
            boolean known = findings.stream().anyMatch(other -> other.file().equals(finding.file())
                    && other.offset() == finding.offset());
            if (!known) findings.add(finding);
        }
        return new Report(identity, base, last, entries, bytes, torn, List.copyOf(findings));
    }

    /// A finding is harmless in a compacted segment or in the torn tail.
    private static boolean isHarmless(Finding finding, Recovery.Found found) {
        if (finding.file().equals(BallotFile.NAME)) return false;
        return isInTail(finding, found) || found.segments().stream()
                .noneMatch(segment -> segment.name.equals(finding.file()));
    }

    private static boolean isInTail(Finding finding, Recovery.Found found) {
        // A log that must restart at its base has no segments.
        if (found.segments().isEmpty()) return false;
        var last = found.segments().getLast();
        return last.name.equals(finding.file()) && finding.offset() >= last.end();
    }

    private List<String> segments() throws IOException {
        return disk.names().stream().filter(SegmentHeader::isName).sorted().toList();
    }

    /// Checks every record of one file. After an unreadable record it looks for the next valid one.
    /// The bytes after the last valid record are a torn tail, or were never written.
    private void scan(String name, RecordCodec codec) throws IOException {
        try (var file = disk.open(name)) {
            var sector = ByteBuffer.allocate(FileHeader.BYTES_MAX);
            file.read(sector, 0);
            var segment = new Segment(SegmentHeader.decode(sector.flip(), name));
            var reader = new RecordReader(codec);
            long size = file.size();
            reader.select(file, segment, size);
            long bad = -1;
            long at = SegmentHeader.BYTES;
            while (at + RecordHeader.BYTES <= size) {
                var header = (int) (reader.word(at) >>> 32) == RecordCodec.MAGIC
                        ? reader.header(at)
                        : null;
                if (header == null || !reader.fits(header)) {
                    if (bad < 0) bad = at;
                    at += RecordHeader.ALIGNMENT;
                    continue;
                }
                if (bad >= 0 && !(at - bad == header.gap() && reader.areZeros(bad, header.gap()))) {
                    findings.add(new Finding(name, bad, "%d bytes before the record of index %d"
                            .formatted(at - bad, header.position().index())
                            + " cannot be read"));
                }
                bad = -1;
                if (!reader.payloadIsValid(header)) {
                    findings.add(new Finding(name, at, "the payload of the record of index "
                            + header.position().index() + " fails its checksum"));
                }
                entries++;
                bytes += header.recordBytes();
                at += header.recordBytes();
            }
        } catch (CorruptLogException corrupt) {
            findings.add(new Finding(corrupt.file(), corrupt.offset(), corrupt.what()));
        }
    }
}
