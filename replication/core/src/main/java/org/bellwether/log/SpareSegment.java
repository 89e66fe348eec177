package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.DiskFile;
import org.bellwether.disk.Disk.DiskFullException;
import org.bellwether.log.LogStore.LogSpace.Level;
import org.jspecify.annotations.Nullable;

/// The next segment, prepared ahead of time: it has its full size, contains zeros and is synced. So
/// a sync never changes a file size, which makes it about twice as fast. And a full disk shows
/// here, where no entry is lost, and not in the middle of a group.
///
/// The spare segment is also the reserve for a full disk. The disk counts as full when less than
/// the floor is free, but the spare may still use half of the floor. The other half is for the
/// tables: when they are durable, the log can be compacted.
final class SpareSegment {
    static final String NAME = "spare";
    /// A check of the free space takes as long as writing a few entries. While the spare is
    /// complete, the log uses no new space, so not every call needs a check.
    static final int CALLS_PER_SPACE_CHECK = 16;
    /// The disk has little space if less than this number of floors is free.
    private static final int LOW_FLOORS = 4;
    /// With a quota, free space is not visible, and the spare would take it at once.
    private static final int CALLS_AFTER_RELEASE = 4;

    private final Disk disk;
    private final LogConfig config;
    private @Nullable DiskFile file;
    /// Zeros that this process has written and synced. The file of an earlier process is
    /// overwritten, because it may contain anything, but this takes no new space.
    private long filled;
    private Level known = Level.PREPARING;
    private int calls;
    private int callsToSkip;
    /// Null until the first slice is written.
    private @Nullable Boolean gainsFromLanes;

    SpareSegment(Disk disk, LogConfig config) {
        this.disk = disk;
        this.config = config;
    }

    /// Does one step. Called after every sync.
    ///
    /// @throws IOException for every failure except a full disk
    Level prepare() throws IOException {
        boolean hadSpace = known == Level.READY || known == Level.LOW;
        if (!hadSpace || !isReady() || ++calls % CALLS_PER_SPACE_CHECK == 0) known = extend();
        return known;
    }

    private Level extend() throws IOException {
        if (callsToSkip > 0) {
            callsToSkip--;
            return Level.FULL;
        }
        try {
            var spare = open();
            long missing = config.segmentBytes() - Math.max(filled, spare.size());
            long left = disk.usableBytes() - missing;
            boolean full = left < config.freeFloorBytes();
            if (missing > 0 && left < config.freeFloorBytes() / 2) return Level.FULL;
            if (!isReady())
                fill(spare, Math.min(config.segmentBytes(), filled + config.prepareSliceBytes()));
            if (gainsFromLanes == null) gainsFromLanes = disk.gainsFromLanes(NAME);
            boolean low = left < LOW_FLOORS * config.freeFloorBytes();
            if (isReady()) return full ? Level.FULL : low ? Level.LOW : Level.READY;
            return full ? Level.FULL_PREPARING : low ? Level.LOW_PREPARING : Level.PREPARING;
        } catch (DiskFullException full) {
            return Level.FULL;
        }
    }

    /// See [Disk#gainsFromLanes]. The spare is the one file on which that can be tried.
    boolean gainsFromLanes() {
        return gainsFromLanes != null && gainsFromLanes;
    }

    boolean isReady() {
        return filled >= config.segmentBytes();
    }

    /// Turns the spare into a segment, which is durable under its name. Completes it first if
    /// necessary.
    ///
    /// @throws DiskFullException if the disk is full; the spare is kept for another attempt
    void turnInto(SegmentHeader header) throws IOException {
        var spare = open();
        if (!isReady()) fill(spare, config.segmentBytes());
        spare.write(new ByteBuffer[]{header.encode()}, 0);
        spare.sync();
        close();
        disk.rename(NAME, header.name());
        try {
            disk.syncNames();
        } catch (DiskFullException full) {
            disk.rename(header.name(), NAME);
            throw full;
        }
    }

    /// Deletes the spare, so that other files can have its space. It is prepared again after a while.
    ///
    /// @return false if there was none
    boolean release() throws IOException {
        if (!disk.names().contains(NAME)) return false;
        close();
        disk.delete(NAME);
        callsToSkip = CALLS_AFTER_RELEASE;
        return true;
    }

    void close() throws IOException {
        filled = 0;
        if (file != null) {
            var closing = file;
            file = null;
            closing.close();
        }
    }

    private DiskFile open() throws IOException {
        if (file == null) {
            var opened = disk.open(NAME);
            if (opened.size() > config.segmentBytes()) { // from a start with larger segments
                opened.close();
                disk.delete(NAME);
                opened = disk.open(NAME);
            }
            file = opened;
            filled = 0;
        }
        return file;
    }

    private void fill(DiskFile spare, long to) throws IOException {
        Zeros.write(spare, filled, to);
        spare.sync();
        filled = to;
    }
}
