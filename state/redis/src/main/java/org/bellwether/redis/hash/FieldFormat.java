package org.bellwether.redis.hash;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bellwether.redis.collection.HashOrder;

/// The elements in the tree of a hash; see `docs/formats.md`. All fields come first, in [HashOrder]. Each field that expires
/// has a second element behind them, in the order of the dates.
///
/// The *stored value* of a field begins with a byte of flags, so the user's bytes never decide what it means.
final class FieldFormat {
    static final byte FIELDS = 0;

    static final byte DATES = 1;
    private static final int DATE_KEY_NAME_AT = 1 + Long.BYTES;
    /// The flag for a date, and the bits for the length of the sequence number.
    private static final int HAS_DATE = 0x10;
    private static final int SEQUENCE_BYTES = 0x0f;

    private FieldFormat() {}

    /// @param sequence the place in the order of insertion; 0 in a large hash
    static byte[] encode(HashField field, long sequence) {
        int sequenceBytes = Long.BYTES - Long.numberOfLeadingZeros(sequence) / Byte.SIZE;
        int flags = sequenceBytes | (field.expires() ? HAS_DATE : 0);
        var out = ByteBuffer.allocate(valueAt(flags) + field.value().length).put((byte) flags);
        if (field.expires()) out.putLong(field.expiresMillis());
        for (int i = sequenceBytes - 1; i >= 0; i--)
            out.put((byte) (sequence >>> Byte.SIZE * i));
        return out.put(field.value()).array();
    }

    static HashField decode(byte[] name, byte[] stored) {
        return new HashField(name, Arrays.copyOfRange(stored, valueAt(stored[0]), stored.length),
                expiresMillis(stored));
    }

    static long expiresMillis(byte[] stored) {
        return (stored[0] & HAS_DATE) == 0 ? HashField.NEVER : ByteBuffer.wrap(stored).getLong(1);
    }

    static long sequence(byte[] stored) {
        int end = valueAt(stored[0]);
        long sequence = 0;
        for (int i = end - (stored[0] & SEQUENCE_BYTES); i < end; i++)
            sequence = sequence << Byte.SIZE | (stored[i] & 0xff);
        return sequence;
    }

    private static int valueAt(int flags) {
        return 1 + ((flags & HAS_DATE) == 0 ? 0 : Long.BYTES) + (flags & SEQUENCE_BYTES);
    }

    static byte[] dateKey(long millis, byte[] name) {
        return ByteBuffer.allocate(DATE_KEY_NAME_AT + name.length).put(DATES).putLong(millis)
                .put(name).array();
    }

    static long millisIn(byte[] dateKey) {
        return ByteBuffer.wrap(dateKey).getLong(1);
    }

    static byte[] nameIn(byte[] dateKey) {
        return Arrays.copyOfRange(dateKey, DATE_KEY_NAME_AT, dateKey.length);
    }
}
