package org.bellwether.storage;

import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.fields.FieldReader;
import org.jspecify.annotations.Nullable;

/// Decodes the slices of a [SliceEncoder], and passes their rows to a visitor, in order. Corrupt
/// slices cause an [IllegalArgumentException].
public final class SliceDecoder {
    /// The array for a large value is allocated when this part of it has arrived, so that a wrong
    /// length takes little memory.
    private static final int TRUSTED_SHARE = 8;

    private final View.Visitor visitor;
    /// The row whose value is still arriving.
    private @Nullable Header unfinished;
    private byte[] value = Bytes.EMPTY.array();
    private int valueAt;

    /// All of a row but its value.
    private record Header(Bytes key, int valueBytes, Revision created, Revision modified,
            long version, long expires) {

        static Header read(FieldReader in) {
            int keyBytes = in.i32();
            int valueBytes = in.i32();
            var created = in.revision();
            var modified = in.revision();
            long version = in.i64();
            long expires = in.i64();
            if (valueBytes < 0 || valueBytes > Slice.VALUE_BYTES_MAX)
                throw new IllegalArgumentException("a value of " + valueBytes + " bytes");
            return new Header(Bytes.wrap(in.raw(keyBytes)), valueBytes, created, modified, version,
                    expires);
        }
    }

    /// @param visitor its return value is ignored
    public SliceDecoder(View.Visitor visitor) {
        this.visitor = visitor;
    }

    public void decode(byte[] slice) {
        if (unfinished != null) {
            continueValue(unfinished, slice);
            return;
        }
        for (var in = new FieldReader(slice); !in.isAtEnd();) {
            var header = Header.read(in);
            if (in.isAtEnd() && header.valueBytes > 0) {
                unfinished = header;
            } else {
                visit(header, in.raw(header.valueBytes));
            }
        }
    }

    private void continueValue(Header header, byte[] part) {
        if (part.length > header.valueBytes - valueAt)
            throw new IllegalArgumentException("a value is longer than its row says");
        int end = valueAt + part.length;
        if (end > value.length) {
            boolean isTrusted = end >= header.valueBytes / TRUSTED_SHARE;
            value = Arrays.copyOf(value, isTrusted ? header.valueBytes : 2 * end);
        }
        System.arraycopy(part, 0, value, valueAt, part.length);
        valueAt = end;
        if (end < header.valueBytes) return;
        var whole = value;
        unfinished = null;
        value = Bytes.EMPTY.array();
        valueAt = 0;
        visit(header, whole);
    }

    private void visit(Header header, byte[] bytes) {
        visitor.visit(header.key, new Versioned(Bytes.wrap(bytes), header.created, header.modified,
                header.version, header.expires));
    }

    /// Checks that the last row is complete.
    public void end() {
        if (unfinished != null) {
            throw new IllegalArgumentException("truncated: %d bytes are there of a value of %d"
                    .formatted(valueAt, unfinished.valueBytes));
        }
    }
}
