package org.bellwether.log;

import java.io.IOException;
import org.bellwether.disk.Disk;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;

/// Replaces a log by an empty one that begins after a snapshot.
///
/// The plan is written into the file `base` first ([LogBase]), and then the old segments are
/// deleted. The next start finishes what a crash has interrupted.
final class LogRestart {
    private final Disk disk;
    private final int segmentBytes;
    private final SpareSegment spare;

    LogRestart(Disk disk, int segmentBytes, SpareSegment spare) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.spare = spare;
    }

    static void check(Position at, Entry membership, long commitIndex) {
        if (at.index() <= commitIndex) {
            throw new IllegalArgumentException(
                    "cannot restart at %s, which the log does not hold: it is committed through %d"
                            .formatted(at, commitIndex));
        }
        if (membership.kind() != Entry.Kind.MEMBERSHIP || membership.index() > at.index()
                || membership.term() > at.term()) {
            throw new IllegalArgumentException(
                    membership + " is not the membership in effect at " + at);
        }
    }

    /// Does what remains after the plan was written.
    ///
    /// @param plan as it stands in the file `base`
    /// @return the empty segment with which the log begins
    Segment finish(LogBase plan) throws IOException {
        for (var name : disk.names()) {
            if (SegmentHeader.isName(name)) disk.delete(name);
        }
        disk.deleteUnfinished(LogBase.NAME);
        // An old segment may have had the name of the new one.
        disk.syncNames();
        var first = new Segment(new SegmentHeader(plan.identity(), plan.offset(), plan.position(),
                plan.checksum(), segmentBytes));
        spare.turnInto(first.header);
        plan.withoutRestart().write(disk);
        return first;
    }
}
