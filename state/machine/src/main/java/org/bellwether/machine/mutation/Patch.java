package org.bellwether.machine.mutation;

import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Versioned;
import org.bellwether.machine.rows.CollectionRow;
import org.jspecify.annotations.Nullable;

/// A change of a string: it is cut or filled with zeros to `length`, and gets `bytes` at `offset`.
public record Patch(int length, int offset, Bytes bytes) {
    /// The JDK compares with vector instructions, but only forwards, so it gets short runs.
    private static final int COMPARED_BYTES = 256;

    public Patch {
        if (offset < 0 || (long) offset + bytes.length() > length
                || length > Limits.STRING_BYTES_MAX)
            throw new IllegalArgumentException("a patch does not fit into " + length + " bytes");
    }

    /// Returns the patch that makes this value of any other.
    public static Patch whole(Bytes value) {
        return new Patch(value.length(), 0, value);
    }

    /// Returns the shortest patch that makes one value of the other.
    public static Patch between(Bytes before, Bytes after) {
        var made = after.array();
        var old = before.length() == made.length
                ? before.array()
                : Arrays.copyOf(before.array(), made.length);
        int from = Arrays.mismatch(old, made);
        if (from < 0) return new Patch(made.length, 0, Bytes.EMPTY);
        int to = made.length;
        while (to - from > COMPARED_BYTES
                && Arrays.equals(old, to - COMPARED_BYTES, to, made, to - COMPARED_BYTES, to))
            to -= COMPARED_BYTES;
        while (old[to - 1] == made[to - 1])
            to--;
        return new Patch(made.length, from, Bytes.wrap(Arrays.copyOfRange(made, from, to)));
    }

    /// Returns the plain value in a row, which is what a patch changes; empty if it has none.
    public static Bytes baseIn(@Nullable Versioned row) {
        return row == null || CollectionRow.isIn(row) ? Bytes.EMPTY : row.value();
    }

    public Bytes applyTo(Bytes before) {
        if (bytes.length() == length) return bytes;
        var made = Arrays.copyOf(before.array(), length);
        System.arraycopy(bytes.array(), 0, made, offset, bytes.length());
        return Bytes.wrap(made);
    }
}
