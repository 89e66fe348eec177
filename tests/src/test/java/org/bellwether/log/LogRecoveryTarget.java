package org.bellwether.log;

import static org.bellwether.log.LogRecordTarget.IDENTITY;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bellwether.disk.Disk;
import org.bellwether.disk.HeapDisk;
import org.bellwether.raft.Ballot;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Position;
import org.bellwether.tests.fuzz.FuzzTarget;

/// `bell check` and a start, on a log in which one file is replaced. A log that starts must return its entries.
///
/// The first of eight bytes selects the file. The rest is its content, without what would only dilute the changes:
/// the zeros at the end of a segment, and the second copy of the ballot.
public final class LogRecoveryTarget implements FuzzTarget {
    private static final LogConfig CONFIG = new LogConfig(Disk.BLOCK_BYTES, 0, 1024);
    // Positions in the header of a segment and in the file `base`; see `docs/formats.md`.
    private static final int PREVIOUS_CHECKSUM = 64;
    private static final int MEMBERSHIP_LENGTH = 88;

    private record LogFile(HeapDisk directory, String name) {}

    private final List<LogFile> files = new ArrayList<>();

    public LogRecoveryTarget() {
        try {
            for (var directory : List.of(directory(false), directory(true),
                    restartingDirectory())) {
                for (var name : directory.names())
                    files.add(new LogFile(directory, name));
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /// Returns a log with two segments, or only the second one.
    private static HeapDisk directory(boolean compacted) throws IOException {
        var disk = new HeapDisk();
        SegmentedLog.create(disk, CONFIG, IDENTITY, entry(0, 1, Entry.Kind.MEMBERSHIP, 20));
        try (var log = new SegmentedLog(disk, CONFIG, IDENTITY)) {
            log.open();
            for (var entry : List.of(entry(1, 2, Entry.Kind.MEMBERSHIP, 9),
                    entry(1, 3, Entry.Kind.COMMANDS, 3_700), entry(1, 4, Entry.Kind.COMMANDS, 60),
                    entry(2, 5, Entry.Kind.MEMBERSHIP, 11), entry(2, 6, Entry.Kind.COMMANDS, 3))) {
                log.write(new Persist(new Ballot(entry.term(), IDENTITY.node()), 0, List.of(entry),
                        entry.index() - 1));
                log.sync();
            }
            if (compacted) log.compact(4, 0);
            return disk.copy();
        }
    }

    /// Returns a log whose node crashed before it replaced the segments by an empty one.
    private static HeapDisk restartingDirectory() throws IOException {
        var disk = directory(false);
        new LogBase(IDENTITY, new Position(2, 9), 4 * Disk.BLOCK_BYTES, 0,
                entry(2, 5, Entry.Kind.MEMBERSHIP, 11), entry(0, 1, Entry.Kind.MEMBERSHIP, 20),
                true)
                .write(disk);
        return disk;
    }

    /// The long payload has only zeros, so it is not a part of an input.
    private static Entry entry(long term, long index, Entry.Kind kind, int bytes) {
        var payload = new byte[bytes];
        if (bytes < 100) Arrays.fill(payload, (byte) 'v');
        return Entry.of(new Position(term, index), kind, payload);
    }

    @Override
    public List<byte[]> examples() {
        var examples = new ArrayList<byte[]>();
        for (int i = 0; i < files.size(); i++) {
            var file = files.get(i);
            var content = file.directory.get(file.name);
            int end = file.name.equals(BallotFile.NAME) ? BallotSlot.BYTES : content.length;
            while (SegmentHeader.isName(file.name) && content[end - 1] == 0)
                end--;
            examples.add(ByteBuffer.allocate(Long.BYTES + end).put((byte) i)
                    .put(Long.BYTES, content, 0, end).array());
        }
        return examples;
    }

    private LogFile selected(byte[] input) {
        return files.get(Byte.toUnsignedInt(input[0]) % files.size());
    }

    @Override
    public void repair(byte[] input) {
        if (input.length < Long.BYTES) return;
        var name = selected(input).name;
        var file = ByteBuffer.wrap(content(input));
        int headerBytes = switch (name) {
            case BallotFile.NAME -> BallotSlot.BYTES;
            case LogBase.NAME -> LogBase.BYTES;
            default -> SegmentHeader.BYTES;
        };
        if (file.limit() < headerBytes) return;
        if (name.equals(LogBase.NAME)) repairLengths(file);
        FileHeader.seal(file.slice(0, headerBytes));
        if (SegmentHeader.isName(name))
            LogRecordTarget.repairRecords(file, headerBytes, file.getInt(PREVIOUS_CHECKSUM));
        file.get(0, input, Long.BYTES, Math.min(file.limit(), input.length - Long.BYTES));
    }

    /// The two lengths must add up to the size of the file.
    private static void repairLengths(ByteBuffer base) {
        base.putInt(MEMBERSHIP_LENGTH + Long.BYTES,
                base.limit() - LogBase.BYTES - base.getInt(MEMBERSHIP_LENGTH));
    }

    private byte[] content(byte[] input) {
        var name = selected(input).name;
        var content = Arrays.copyOfRange(input, Long.BYTES, input.length);
        if (name.equals(LogBase.NAME) || content.length > Disk.BLOCK_BYTES) return content;
        if (SegmentHeader.isName(name)) return Arrays.copyOf(content, CONFIG.segmentBytes());
        return ByteBuffer.allocate(2 * BallotFile.SLOT_DISTANCE).put(0, content)
                .put(BallotFile.SLOT_DISTANCE, content).array();
    }

    @Override
    public long allocatedBytesMax(int inputBytes) {
        return (1 << 20) + 200L * inputBytes;
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        if (input.length < Long.BYTES) return false;
        var disk = selected(input).directory.copy();
        disk.put(selected(input).name, content(input));
        try {
            LogCheck.run(disk);
        } catch (IOException refused) {
            // The start is tried in either case.
        }
        try (var log = new SegmentedLog(disk, CONFIG, IDENTITY)) {
            Recovered recovered;
            try {
                recovered = log.open();
            } catch (IOException refused) {
                return false;
            }
            log.read(recovered.base().index() + 1, Integer.MAX_VALUE);
            return true;
        }
    }
}
