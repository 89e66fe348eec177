package org.bellwether.storage;

import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// Divides the rows of a view into the slices of a snapshot, for a [SliceDecoder].
///
/// *Threads.* One at a time. It reads the view, and may block.
public final class SliceEncoder {
    /// From this version of the state machine's rules on, a row may be longer than a frame. A value
    /// that is longer than a slice then follows its key in slices of its own.
    static final int LARGE_VALUES_VERSION = 5;

    private final View view;
    private final int sliceBytes;
    private final View.Visitor visitor;
    /// The rows that were read last.
    private @Nullable Slice current;
    /// How much of their large value was returned.
    private int valueAt;

    /// @param keys the number of rows that begin in these bytes
    @SuppressWarnings("ArrayRecordComponent")
    public record Encoded(byte[] bytes, int keys, boolean isLast) {}

    /// @param sliceBytes the size to aim at; the last row of a slice may exceed it
    /// @param visitor    gets each row once; its return value is ignored
    public SliceEncoder(View view, int sliceBytes, View.Visitor visitor) {
        this.view = view;
        this.sliceBytes = sliceBytes;
        this.visitor = visitor;
    }

    /// @throws IllegalStateException after the last slice
    public Encoded next() {
        if (current != null && valueAt < current.largeValue().length()) {
            var part = current.partOfValue(valueAt, sliceBytes);
            valueAt += part.length;
            return encoded(current, part, 0);
        }
        var from = current == null ? Bytes.EMPTY : current.next();
        if (from == null) throw new IllegalStateException("all rows were encoded");
        var slice = Slice.read(view, from, sliceBytes, visitor);
        boolean divides = view.metadata().version() >= LARGE_VALUES_VERSION;
        current = slice;
        valueAt = divides ? 0 : slice.largeValue().length();
        return encoded(slice, divides ? slice.rows() : slice.whole(), slice.keys());
    }

    private Encoded encoded(Slice of, byte[] bytes, int keys) {
        return new Encoded(bytes, keys, of.next() == null && valueAt == of.largeValue().length());
    }
}
