package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.bellwether.disk.Disk;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;

/// Creates a log in an empty directory.
///
/// All files are written and synced under temporary names. Then the ballot gets its final name, and
/// then the log. After a crash there is either no log or the file `new-log`. This file proves that
/// this node has not voted yet, so the log may be created again. A log without a ballot, or a
/// ballot without a log and without `new-log`, cannot be the result of such a crash, and is
/// refused.
final class NewLog {
    private static final String NEW_LOG = "new-log";
    private static final String NEW_BALLOT = "new-ballot";

    private NewLog() {}

    static boolean exists(List<String> names) {
        boolean hasLog = names.stream().anyMatch(SegmentHeader::isName)
                || names.contains(LogBase.NAME);
        return hasLog || (names.contains(BallotFile.NAME) && !names.contains(NEW_LOG));
    }

    static void create(Disk disk, LogConfig config, Identity identity, List<Entry> entries)
            throws IOException {
        var bootstrap = entries.getFirst();
        if (!bootstrap.position().equals(new Position(0, 1)))
            throw new IllegalArgumentException("not a bootstrap entry: " + bootstrap);
        if (exists(disk.names())) throw new IOException("there is already a log in this directory");
        deleteUnfinished(disk);
        var header = new SegmentHeader(identity, 0, Position.NONE, 0,
                config.segmentBytes());
        var segment = new Segment(header);
        try (var file = disk.open(NEW_LOG)) {
            Zeros.write(file, 0, config.segmentBytes());
            file.write(new ByteBuffer[]{header.encode()}, 0);
            new RecordEncoder(identity).write(file, segment, entries,
                    new RecordEncoder.Known(segment.endOffset(), 0, 0));
            file.sync();
        }
        var committed = entries.size() == 1 ? Position.NONE : entries.getLast().position();
        BallotFile.create(disk, NEW_BALLOT,
                BallotSlot.initial(identity, segment.endOffset(), committed));
        disk.syncNames();
        disk.rename(NEW_BALLOT, BallotFile.NAME);
        disk.syncNames();
        disk.rename(NEW_LOG, header.name());
        disk.syncNames();
    }

    /// Removes the files of an earlier attempt. `new-log` is deleted last, because it explains the
    /// others.
    private static void deleteUnfinished(Disk disk) throws IOException {
        for (var name : List.of(BallotFile.NAME, NEW_BALLOT, SpareSegment.NAME, NEW_LOG)) {
            if (disk.names().contains(name)) {
                disk.delete(name);
                disk.syncNames();
            }
        }
    }
}
