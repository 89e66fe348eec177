package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.DiskFile;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;
import org.jspecify.annotations.Nullable;

/// The segments of an open log, in order, with their open files. The last segment is the *active*
/// one, which takes new records.
final class SegmentChain {
    private final Disk disk;
    private final RecordReader reader;
    private final List<Segment> segments = new ArrayList<>();
    private @Nullable Opened active;
    /// An older segment, which stays open because the next read probably needs it too.
    private @Nullable Opened older;

    /// To the active segment.
    private final List<Disk.Lane> lanes = new ArrayList<>();

    private static final int REWRITE_BYTES = 1 << 20;

    private record Opened(Segment segment, DiskFile file) {}

    SegmentChain(Disk disk, RecordReader reader) {
        this.disk = disk;
        this.reader = reader;
    }

    Segment active() {
        return segments.getLast();
    }

    DiskFile activeFile() throws IOException {
        if (active == null) active = new Opened(active(), disk.open(active().name));
        return active.file;
    }

    /// Returns [Runway#LANES] lanes to the active segment, or null if they cannot be opened.
    @Nullable
    List<Disk.Lane> lanes() throws IOException {
        while (lanes.size() < Runway.LANES) {
            var lane = disk.openLane(active().name);
            if (lane == null) return null;
            lanes.add(lane);
        }
        return List.copyOf(lanes);
    }

    /// Writes the records after this position of the active segment again, and syncs them. They may
    /// have been read from the kernel's cache, which also keeps what a failed sync did not write, and
    /// a second sync would not write that either.
    void makeDurable(long from) throws IOException {
        var file = activeFile();
        long end = active().end() + LastBlock.missing(active().end());
        var bytes = ByteBuffer.allocate((int) Math.min(REWRITE_BYTES, end));
        long first = from < active().end() ? from & -Disk.BLOCK_BYTES : end;
        for (long at = first; at < end;) {
            bytes.clear().limit((int) Math.min(bytes.capacity(), end - at));
            int count = file.read(bytes, at);
            if (count == 0) break;
            file.write(new ByteBuffer[]{bytes.flip()}, at);
            at += count;
        }
        file.sync();
    }

    Segment get(int number) {
        return segments.get(number);
    }

    int size() {
        return segments.size();
    }

    /// Adds a segment, which becomes the active one.
    void add(Segment next) throws IOException {
        closeActive();
        segments.add(next);
    }

    /// Replaces all segments.
    void reset(List<Segment> all) throws IOException {
        close();
        segments.clear();
        segments.addAll(all);
    }

    /// Removes the first segments and leaves their files.
    ///
    /// @return the names of their files, in order
    List<String> removeFirst(int count) throws IOException {
        var removed = segments.subList(0, count);
        if (older != null && removed.contains(older.segment)) closeOlder();
        return remove(removed);
    }

    /// Removes the segments after this one and leaves their files.
    ///
    /// @return the names of their files, in order
    List<String> removeAfter(Segment last) throws IOException {
        var removed = segments.subList(segments.indexOf(last) + 1, segments.size());
        if (!removed.isEmpty()) close();
        return remove(removed);
    }

    private static List<String> remove(List<Segment> removed) {
        var names = removed.stream().map(each -> each.name).toList();
        removed.clear();
        return names;
    }

    boolean contains(long index) {
        return index >= segments.getFirst().firstIndex() && index < active().nextIndex();
    }

    boolean holds(Position position) throws IOException {
        return contains(position.index()) && header(position.index()).position().equals(position);
    }

    /// The segment with the record of this index, which the log must contain.
    Segment segmentOf(long index) {
        int low = 0;
        int high = segments.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (segments.get(middle).firstIndex() <= index)
                low = middle;
            else
                high = middle - 1;
        }
        return segments.get(low);
    }

    /// The header of the record with this index, which the log must contain.
    RecordHeader header(long index) throws IOException {
        var segment = segmentOf(index);
        reader.select(fileOf(segment), segment, segment.end());
        return header(segment, index, find(segment, index));
    }

    /// Reads consecutive entries; see [LogStore#read].
    List<Entry> read(long fromIndex, int bytesMax) throws IOException {
        var entries = new ArrayList<Entry>();
        if (!contains(fromIndex)) return entries;
        long bytes = 0;
        long index = fromIndex;
        while (contains(index)) {
            var segment = segmentOf(index);
            reader.select(fileOf(segment), segment, segment.end());
            long at = find(segment, index);
            for (; index < segment.nextIndex(); index++) {
                var header = header(segment, index, at);
                bytes += header.length();
                if (!entries.isEmpty() && bytes > bytesMax) return entries;
                var entry = reader.entry(header);
                if (entry == null) throw unreadable(segment, index, at);
                entries.add(entry);
                at = reader.endOf(header);
            }
        }
        return entries;
    }

    /// The position of a record in the file of its segment, which the reader must have selected.
    private long find(Segment segment, long index) throws IOException {
        long at = segment.markedPosition(index);
        for (long i = segment.markedIndex(index); i < index; i++) {
            at = reader.endOf(header(segment, i, at));
        }
        return at;
    }

    private RecordHeader header(Segment segment, long index, long at) throws IOException {
        var header = reader.headerAfter(at);
        if (header == null || header.position().index() != index || !reader.fits(header))
            throw unreadable(segment, index, at);
        return header;
    }

    private static CorruptLogException unreadable(Segment segment, long index, long at) {
        return new CorruptLogException(segment.name, at,
                "the record of index %d cannot be read back".formatted(index));
    }

    private DiskFile fileOf(Segment segment) throws IOException {
        if (segment == active()) return activeFile();
        if (older == null || older.segment != segment) {
            closeOlder();
            older = new Opened(segment, disk.open(segment.name));
        }
        return older.file;
    }

    /// Closes the files. They are opened again when they are needed.
    void close() throws IOException {
        closeOlder();
        closeActive();
    }

    private void closeActive() throws IOException {
        while (!lanes.isEmpty())
            lanes.removeLast().close();
        if (active != null) {
            var closing = active;
            active = null;
            closing.file.close();
        }
    }

    private void closeOlder() throws IOException {
        if (older != null) {
            var closing = older;
            older = null;
            closing.file.close();
        }
    }
}
