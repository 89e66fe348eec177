package org.bellwether.storage;

import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Versioned;
import org.bellwether.fields.FieldWriter;
import org.jspecify.annotations.Nullable;

/// A range of rows, in order, in the format for snapshots and saved tables; see `docs/formats.md`.
/// A value that is longer than a slice stays apart, so that it is never copied as a whole.
///
/// @param rows       the encoded rows, up to where `largeValue` begins
/// @param largeValue the value of the last row if it is large; otherwise empty
/// @param keys       number of rows
/// @param next       first key of the next slice; null if this slice contains the last row
record Slice(byte[] rows, Bytes largeValue, int keys, @Nullable Bytes next) {
    /// More than any value: a row holds at most what one write has changed.
    static final int VALUE_BYTES_MAX = Limits.WRITE_BYTES_MAX + (1 << 20);
    private static final int NUMBERS_BYTES = 4 + 4 + 4 * 8;

    /// Reads rows from a view, starting at `from`: at least one if there is one, and as many as
    /// `bytesMin` requires.
    ///
    /// @param visitor gets each of these rows too; its return value is ignored
    static Slice read(View view, Bytes from, int bytesMin, View.Visitor visitor) {
        var rows = new FieldWriter(bytesMin + bytesMin / 8);
        int[] keys = {0};
        Bytes[] largeValue = {Bytes.EMPTY};
        var next = view.scan(from, (key, row) -> {
            rows.raw(numbers(key, row)).raw(key.array());
            visitor.visit(key, row);
            keys[0]++;
            if (row.value().length() > bytesMin) {
                largeValue[0] = row.value();
                return false;
            }
            return rows.raw(row.value().array()).length() < bytesMin;
        });
        return new Slice(rows.toBytes(), largeValue[0], keys[0], next);
    }

    /// Returns the header of a row, which precedes the key and the value.
    static byte[] numbers(Bytes key, Versioned value) {
        return new FieldWriter(NUMBERS_BYTES).i32(key.length()).i32(value.value().length())
                .i64(value.created().number()).i64(value.modified().number())
                .i64(value.version()).i64(value.expires()).toBytes();
    }

    /// Returns up to `bytesMax` bytes of the large value, from an offset on.
    byte[] partOfValue(int from, int bytesMax) {
        int count = Math.min(bytesMax, largeValue.length() - from);
        return Arrays.copyOfRange(largeValue.array(), from, from + count);
    }

    /// Returns the rows with the large value in its place.
    byte[] whole() {
        if (largeValue.isEmpty()) return rows;
        return new FieldWriter(rows.length + largeValue.length()).raw(rows).raw(largeValue.array())
                .toBytes();
    }
}
