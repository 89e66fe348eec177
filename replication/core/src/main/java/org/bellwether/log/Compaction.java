package org.bellwether.log;

import java.io.IOException;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.DiskFullException;
import org.jspecify.annotations.Nullable;

/// Removes whole segments from the beginning of a log.
///
/// The new base is written into the file `base` first ([LogBase]), and then the files are deleted.
/// The next start deletes what a crash has left.
final class Compaction {
    /// Limits how long one compaction delays writes to the log.
    static final int SEGMENTS_MAX = 4;

    private final Disk disk;
    private final Identity identity;
    private final SegmentChain segments;
    private final MembershipIndex memberships;

    Compaction(Disk disk, Identity identity, SegmentChain segments, MembershipIndex memberships) {
        this.disk = disk;
        this.identity = identity;
        this.segments = segments;
        this.memberships = memberships;
    }

    /// Compacts the log; see [LogStore#compact].
    ///
    /// @return the new base; null if nothing was removed
    @Nullable
    LogBase run(long through, long keepBytes) throws IOException {
        int count = removableSegments(through, keepBytes);
        if (count == 0) return null;
        var first = segments.get(count).header;
        var base = new LogBase(identity, first.previous(), first.baseOffset(),
                first.previousChecksum(), memberships.at(first.previous().index()),
                memberships.bootstrap(), false);
        try {
            base.write(disk);
        } catch (DiskFullException full) {
            return null;
        }
        memberships.compactTo(base);
        var names = segments.removeFirst(count);
        // The directory is not synced: if a file comes back after a crash, the base tells that it is
        // obsolete.
        var present = disk.names();
        for (var name : names) {
            // The scrub has a segment compacted if its file is missing.
            if (present.contains(name)) disk.delete(name);
        }
        return base;
    }

    private int removableSegments(long through, long keepBytes) {
        long end = segments.active().endOffset();
        int max = Math.min(SEGMENTS_MAX, segments.size() - 1);
        int count = 0;
        while (count < max) {
            var next = segments.get(count + 1).header;
            if (next.firstIndex() - 1 > through || end - next.baseOffset() < keepBytes) break;
            count++;
        }
        return count;
    }
}
