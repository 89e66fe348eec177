package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.bellwether.disk.Disk;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;
import org.jspecify.annotations.Nullable;

/// Reads the intact entries of a log that may be corrupt, and changes nothing. No node may use the
/// result as its log, because it may lack entries that the node has acknowledged.
public final class ReadableLog {
    private final Disk disk;
    private final @Nullable BallotSlot ballot;
    private final @Nullable LogBase base;
    private final @Nullable Identity identity;

    /// Receives entries by ascending index.
    @FunctionalInterface
    public interface EntryVisitor {
        /// @return whether to continue
        boolean visit(Entry entry) throws IOException;
    }

    @FunctionalInterface
    private interface FileRead<T> {
        @Nullable
        T run() throws IOException;
    }

    public ReadableLog(Disk disk) throws IOException {
        this.disk = disk;
        this.ballot = !disk.names().contains(BallotFile.NAME) ? null : orNull(() -> {
            try (var file = BallotFile.open(disk)) {
                return file.slot();
            }
        });
        this.base = orNull(() -> LogBase.read(disk));
        var found = ballot != null ? ballot.identity() : base != null ? base.identity() : null;
        for (var name : segments()) {
            var header = found == null ? orNull(() -> headerOf(name)) : null;
            if (header != null) found = header.identity();
        }
        this.identity = found;
    }

    private static <T> @Nullable T orNull(FileRead<T> read) {
        try {
            return read.run();
        } catch (IOException corrupt) {
            return null;
        }
    }

    /// Returns null if no file says which node the log belongs to.
    public @Nullable Identity identity() {
        return identity;
    }

    /// Returns the membership in effect where a compacted log begins; null if it is unknown.
    public @Nullable Entry baseMembership() {
        return base == null ? null : base.membership();
    }

    /// Returns an index that the log is known to have reached, even if the entry cannot be read.
    public long knownCommitIndex() {
        return Math.max(ballot == null ? 0 : ballot.commitIndex(), compactedThrough());
    }

    /// Returns the last index that the log has dropped on purpose.
    public long compactedThrough() {
        return base == null ? 0 : base.position().index();
    }

    /// Passes on each intact entry, so indexes may be missing in between.
    public void read(EntryVisitor visitor) throws IOException {
        if (identity == null || base != null && base.restarting()) return;
        long end = ballot != null && ballot.isTruncating()
                ? ballot.truncation().index()
                : Long.MAX_VALUE;
        long[] last = {compactedThrough()};
        for (var name : segments()) {
            boolean continues = read(name, identity, entry -> {
                if (entry.index() >= end) return false;
                if (entry.index() <= last[0]) return true;
                last[0] = entry.index();
                return visitor.visit(entry);
            });
            if (!continues) return;
        }
    }

    private List<String> segments() throws IOException {
        return disk.names().stream().filter(SegmentHeader::isName).sorted().toList();
    }

    private boolean read(String name, Identity owner, EntryVisitor visitor) throws IOException {
        var start = orNull(() -> headerOf(name));
        if (start == null) start = orNull(() -> headerFromFirstRecord(name, owner));
        if (start == null) return true;
        try (var file = disk.open(name)) {
            var reader = new RecordReader(new RecordCodec(owner));
            long size = file.size();
            reader.select(file, new Segment(start), size);
            for (long at = SegmentHeader.BYTES; at + RecordHeader.BYTES <= size;) {
                Entry entry;
                try {
                    var header = reader.header(at);
                    entry = header != null && reader.fits(header) ? reader.entry(header) : null;
                    at += header != null
                            ? header.recordBytes()
                            : Math.max(RecordHeader.ALIGNMENT,
                                    (reader.endOfZeros(at, size) - at) & -RecordHeader.ALIGNMENT);
                } catch (IOException badSector) {
                    return true;
                }
                if (entry != null && !visitor.visit(entry)) return false;
            }
            return true;
        }
    }

    private SegmentHeader headerOf(String name) throws IOException {
        return SegmentHeader.decode(firstSector(name).flip(), name);
    }

    /// Each record states its offset in the log, from which that of its segment follows.
    private SegmentHeader headerFromFirstRecord(String name, Identity owner) throws IOException {
        long offset = firstSector(name).clear().getLong(SegmentHeader.BYTES + RecordCodec.OFFSET);
        return new SegmentHeader(owner, offset - SegmentHeader.BYTES, Position.NONE, 0, 0);
    }

    private ByteBuffer firstSector(String name) throws IOException {
        try (var file = disk.open(name)) {
            var sector = ByteBuffer.allocate(FileHeader.BYTES_MAX);
            file.read(sector, 0);
            return sector;
        }
    }
}
