package org.bellwether.redis.stream;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The ID of an entry in a stream. Both numbers are unsigned.
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {
    public static final StreamId MIN = new StreamId(0, 0);
    public static final StreamId MAX = new StreamId(-1, -1);

    static final int BYTES = 2 * Long.BYTES;

    static StreamId read(ByteBuffer from) {
        return new StreamId(from.getLong(), from.getLong());
    }

    /// Returns the ID at the end of an element's key.
    static StreamId atEndOf(byte[] key) {
        return read(ByteBuffer.wrap(key, key.length - BYTES, BYTES));
    }

    ByteBuffer write(ByteBuffer to) {
        return to.putLong(millis).putLong(sequence);
    }

    /// Returns the next greater ID; null for [#MAX].
    @Nullable
    StreamId next() {
        if (sequence != -1) return new StreamId(millis, sequence + 1);
        return millis == -1 ? null : new StreamId(millis + 1, 0);
    }

    /// Returns the next smaller ID; null for [#MIN].
    @Nullable
    StreamId previous() {
        if (sequence != 0) return new StreamId(millis, sequence - 1);
        return millis == 0 ? null : new StreamId(millis - 1, -1);
    }

    boolean isAfter(StreamId other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(StreamId other) {
        int order = Long.compareUnsigned(millis, other.millis);
        return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
    }
}
