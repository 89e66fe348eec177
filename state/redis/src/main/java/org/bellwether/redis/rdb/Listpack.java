package org.bellwether.redis.rdb;

import static org.bellwether.redis.rdb.RdbFormatException.require;

import java.util.function.Consumer;

/// A sequence of strings and integers in one string, as Redis 5 and later pack it. An instance
/// builds one.
///
/// The header has the length (4 bytes) and the number of items (2 bytes). Each item has a type, its
/// data, and the length of both for reading backwards. Numbers are little-endian.
///
/// That *back length* has 7 bits in each byte. For 2^14 - 1, 2^21 - 1 and 2^28 - 1, most servers add a
/// leading zero. Redis 8.8.0 to 8.8.4, 8.10.0 to 8.10.3 and Valkey 9.1.0 write the *short* form without
/// it. Those servers and all earlier ones read only their own form, and such a string has no other
/// encoding.
public final class Listpack {
    private static final int HEADER_BYTES = 6;
    /// The number of items in the header if there are this many or more.
    static final int COUNT_UNKNOWN = 0xffff;
    static final int END = 0xff;

    // The first byte of an item. Smaller ones are integers of 7 bits.
    private static final int STRING_6 = 0x80;
    private static final int INTEGER_13 = 0xc0;
    private static final int STRING_12 = 0xe0;
    private static final int STRING_32 = 0xf0;
    /// The next values stand for integers of 3, 4 and 8 bytes.
    private static final int INTEGER_16 = 0xf1;
    private static final int INTEGER_64 = 0xf4;

    private final ByteOutput items = new ByteOutput();
    private final boolean hasShortLengths;
    private int count;

    public Listpack() {
        this(false);
    }

    public Listpack(boolean hasShortLengths) {
        this.hasShortLengths = hasShortLengths;
    }

    /// Whether servers disagree on the back length of this string.
    public static boolean isAmbiguous(byte[] string) {
        return hasTwoForms(1L + Integer.BYTES + string.length);
    }

    /// Passes on each item; an integer as its digits.
    ///
    /// @throws RdbFormatException if the bytes are no listpack
    public static void read(byte[] packed, boolean acceptsShortLengths, Consumer<byte[]> action) {
        var in = new ByteInput(packed, packed.length);
        require(in.littleEndian(Integer.BYTES) == packed.length);
        long announced = in.littleEndian(Short.BYTES);
        int found = 0;
        for (int first = in.unsignedByte(); first != END; first = in.unsignedByte()) {
            int start = in.position() - 1;
            var item = readItem(first, in);
            int length = in.position() - start;
            long backLength = in.unsignedByte() & 0x7f;
            boolean isShort = acceptsShortLengths && backLength != 0;
            for (int i = backLengthBytes(length, isShort); i > 1; i--)
                backLength = (backLength << 7) | (in.unsignedByte() & 0x7f);
            require(backLength == length);
            action.accept(item);
            found++;
        }
        require(in.remaining() == 0 && (announced == found || announced == COUNT_UNKNOWN));
    }

    private static byte[] readItem(int first, ByteInput in) {
        if (first < STRING_6) return RdbReader.digits(first);
        if (first < INTEGER_13) return in.bytes(first - STRING_6);
        if (first < STRING_12) {
            int bits = ((first - INTEGER_13) << Byte.SIZE) | in.unsignedByte();
            return RdbReader.digits(bits < 1 << 12 ? bits : bits - (1 << 13));
        }
        if (first < STRING_32)
            return in.bytes(((first - STRING_12) << Byte.SIZE) | in.unsignedByte());
        if (first == STRING_32) return in.bytes(in.littleEndian(Integer.BYTES));
        require(first <= INTEGER_64);
        return RdbReader.digits(in.signedLittleEndian(
                first == INTEGER_64 ? Long.BYTES : Short.BYTES + first - INTEGER_16));
    }

    private static int backLengthBytes(int length, boolean isShort) {
        int bytes = Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(length), 7);
        return hasTwoForms(length) && !isShort ? bytes + 1 : bytes;
    }

    private static boolean hasTwoForms(long length) {
        return length == (1 << 14) - 1 || length == (1 << 21) - 1 || length == (1 << 28) - 1;
    }

    public void add(long number) {
        int start = items.length();
        if (number >= 0 && number < STRING_6) {
            items.add(number);
        } else if (number == (short) number) {
            items.add(INTEGER_16);
            items.littleEndian(number, Short.BYTES);
        } else {
            items.add(INTEGER_64);
            items.littleEndian(number, Long.BYTES);
        }
        endItem(start);
    }

    public void add(byte[] string) {
        int start = items.length();
        if (string.length < 1 << 6) {
            items.add(STRING_6 + string.length);
        } else if (string.length < 1 << 12) {
            items.bigEndian((STRING_12 << Byte.SIZE) + string.length, Short.BYTES);
        } else {
            items.add(STRING_32);
            items.littleEndian(string.length, Integer.BYTES);
        }
        items.add(string);
        endItem(start);
    }

    private void endItem(int start) {
        int length = items.length() - start;
        int bytes = backLengthBytes(length, hasShortLengths);
        for (int i = bytes - 1; i >= 0; i--)
            items.add(((length >>> (7 * i)) & 0x7f) | (i == bytes - 1 ? 0 : 0x80));
        count++;
    }

    public byte[] toArray() {
        var out = new ByteOutput();
        out.littleEndian(HEADER_BYTES + items.length() + 1L, Integer.BYTES);
        out.littleEndian(Math.min(count, COUNT_UNKNOWN), Short.BYTES);
        out.add(items.toArray());
        out.add(END);
        return out.toArray();
    }
}
