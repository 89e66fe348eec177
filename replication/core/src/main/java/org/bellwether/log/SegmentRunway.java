package org.bellwether.log;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.DiskFile;
import org.bellwether.disk.Disk.Lane;
import org.bellwether.log.RecordEncoder.Blocks;
import org.bellwether.log.Runway.Flight;
import org.bellwether.raft.Ballot;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Position;
import org.bellwether.raft.Synced;
import org.jspecify.annotations.Nullable;

/// The [Runway] of a [SegmentedLog]: the rest of its active segment. It works on copies, and shares
/// no state with the log.
final class SegmentRunway implements Runway {
    final RecordEncoder encoder;
    private final Segment segment;
    private final List<Lane> lanes;
    private final Ballot ballot;
    private final long endMax;
    private final BiConsumer<SegmentRunway, @Nullable Throwable> onReturn;
    /// The flights that have not landed, in order.
    private final Deque<LaneFlight> flights = new ArrayDeque<>();
    private End begun;
    private End landed;

    /// The log up to a record.
    ///
    /// @param checksum of that record
    /// @param position in the file, after it
    record End(Position last, int checksum, long position, long commitIndex) {}

    /// The log when it is lent out.
    ///
    /// @param endMax the size of a segment
    record Start(Segment segment, LastBlock lastBlock, End end, Ballot ballot, long endMax) {}

    private record LaneFlight(Lane lane, Blocks blocks, int gapBytes, End end) implements Flight {
        @Override
        public long lastIndex() {
            return end.last.index();
        }

        @Override
        public void write() throws IOException {
            lane.write(blocks.buffers(), blocks.at);
        }

        @Override
        public void sync() throws IOException {
            lane.sync();
        }
    }

    SegmentRunway(Start start, List<Lane> lanes,
            BiConsumer<SegmentRunway, @Nullable Throwable> onReturn) {
        this.segment = new Segment(start.segment.header);
        segment.copyFrom(start.segment);
        this.encoder = new RecordEncoder(segment.header.identity());
        encoder.lastBlock.copyFrom(start.lastBlock);
        this.lanes = lanes;
        this.ballot = start.ballot;
        this.endMax = start.endMax;
        this.onReturn = onReturn;
        this.begun = start.end;
        this.landed = start.end;
    }

    @Override
    public @Nullable Flight begin(List<Persist> groups, int lane, boolean isAlone) {
        var entries = new ArrayList<Entry>();
        long commitIndex = begun.commitIndex;
        for (var group : groups) {
            if (group.ballot() != null || group.restart() != null || group.truncateFrom() != 0)
                return null;
            entries.addAll(group.entries());
            commitIndex = Math.max(commitIndex, group.commitIndex());
        }
        int gap = isAlone ? 0 : LastBlock.missing(segment.end());
        if (entries.isEmpty() || !fit(entries, gap)) return null;
        SegmentedLog.requireContinues(begun.last, entries, ballot);
        long syncedOffset = segment.header.baseOffset() + landed.position;
        var blocks = encoder.append(segment, entries,
                new RecordEncoder.Known(syncedOffset, commitIndex, begun.checksum), gap);
        begun = new End(entries.getLast().position(), blocks.checksum, segment.end(), commitIndex);
        flights.add(new LaneFlight(lanes.get(lane), blocks, gap, begun));
        return flights.getLast();
    }

    private boolean fit(List<Entry> entries, int gap) {
        long bytes = 0;
        for (var entry : entries) {
            if (entry.kind() == Entry.Kind.MEMBERSHIP) return false;
            bytes += RecordHeader.recordBytes(entry.bytes());
        }
        return bytes + Disk.BLOCK_BYTES <= Lane.BYTES_MAX && segment.end() + gap + bytes <= endMax;
    }

    @Override
    public Synced land(Flight flight) {
        while (!flights.isEmpty() && flights.getFirst().lastIndex() <= flight.lastIndex())
            landed = flights.removeFirst().end;
        return new Synced(landed.last, ballot);
    }

    @Override
    public void handBack(@Nullable Throwable failure) {
        onReturn.accept(this, failure);
    }

    /// Adds the records that have landed to the log's index of the segment, and returns their end.
    End copyLandedTo(Segment ofLog) {
        ofLog.copyFrom(segment);
        ofLog.truncate(landed.last.index() + 1, landed.position);
        return landed;
    }

    boolean hasLandedAll() {
        return flights.isEmpty();
    }

    /// Writes the other flights again, and lands them. Each byte is the same as before, so no crash can
    /// leave a mix of two versions.
    void repeatOthers(DiskFile file) throws IOException {
        for (var flight : flights)
            file.write(flight.blocks.buffers(), flight.blocks.at);
        file.sync();
        land(flights.getLast());
    }
}
