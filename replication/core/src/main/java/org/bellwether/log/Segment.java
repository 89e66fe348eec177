package org.bellwether.log;

import java.util.Arrays;

/// The index of one segment file: its header, the end of its records, and the position of every
/// 64th record.
final class Segment {
    /// A lookup reads at most one less than this many headers before it finds its record.
    static final int MARK_DISTANCE = 64;

    final SegmentHeader header;
    final String name;

    private long nextIndex;
    private long end = SegmentHeader.BYTES;
    private long[] marks = new long[4];

    Segment(SegmentHeader header) {
        this.header = header;
        this.name = header.name();
        this.nextIndex = header.firstIndex();
    }

    long firstIndex() {
        return header.firstIndex();
    }

    /// The index of the next record to append.
    long nextIndex() {
        return nextIndex;
    }

    boolean isEmpty() {
        return nextIndex == firstIndex();
    }

    /// The position of the next record in the file.
    long end() {
        return end;
    }

    /// The same position in the whole log.
    long endOffset() {
        return header.baseOffset() + end;
    }

    /// Takes the records of another index of the same file.
    void copyFrom(Segment other) {
        nextIndex = other.nextIndex;
        end = other.end;
        marks = other.marks.clone();
    }

    /// Adds a record at the end. The gap before a record counts as its beginning.
    void append(long recordBytes) {
        long ordinal = nextIndex - firstIndex();
        if (ordinal % MARK_DISTANCE == 0) {
            int mark = (int) (ordinal / MARK_DISTANCE);
            if (mark == marks.length) marks = Arrays.copyOf(marks, 2 * mark);
            marks[mark] = end;
        }
        nextIndex++;
        end += recordBytes;
    }

    /// Forgets the record at `index`, which starts at `position` in the file, and all later ones.
    void truncate(long index, long position) {
        nextIndex = index;
        end = position;
    }

    /// The index of the last marked record at or before `index`.
    long markedIndex(long index) {
        return index - (index - firstIndex()) % MARK_DISTANCE;
    }

    /// The position of that record in the file.
    long markedPosition(long index) {
        return marks[(int) ((index - firstIndex()) / MARK_DISTANCE)];
    }
}
