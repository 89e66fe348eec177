package org.bellwether.redis.rdb;

import static org.bellwether.redis.rdb.RdbFormatException.require;

import java.util.function.Consumer;

/// The ways in which Redis packs a sequence into one string.
public enum Packing {
    /// See [Listpack].
    LISTPACK,
    /// Lists, hashes and sorted sets up to Redis 6.2.
    ZIPLIST,
    /// Hashes up to Redis 2.4.
    ZIPMAP,
    /// Sets of integers.
    INTSET;

    /// In a ziplist or a zipmap, a length of 4 bytes follows this byte.
    private static final int LONG_LENGTH = 0xfe;

    /// Passes on each item; an integer as its digits.
    ///
    /// @param acceptsShortLengths see [Listpack]
    /// @throws RdbFormatException if the bytes are not packed in this way
    public void read(byte[] packed, boolean acceptsShortLengths, Consumer<byte[]> action) {
        var in = new ByteInput(packed, packed.length);
        switch (this) {
            case LISTPACK -> Listpack.read(packed, acceptsShortLengths, action);
            case ZIPLIST -> readZiplist(in, action);
            case ZIPMAP -> readZipmap(in, action);
            case INTSET -> readIntset(in, action);
        }
    }

    /// The header has the length, the position of the last item, and the number of items. Each item
    /// begins with the length of the previous one.
    private static void readZiplist(ByteInput in, Consumer<byte[]> action) {
        int length = in.remaining();
        require(in.littleEndian(Integer.BYTES) == length);
        long lastAt = in.littleEndian(Integer.BYTES);
        long announced = in.littleEndian(Short.BYTES);
        int previousAt = in.position();
        int found = 0;
        for (int first = in.unsignedByte(); first != Listpack.END; first = in.unsignedByte()) {
            int at = in.position() - 1;
            require(length(first, in) == at - previousAt);
            action.accept(readZiplistItem(in));
            previousAt = at;
            found++;
        }
        require(in.remaining() == 0 && lastAt == previousAt
                && (announced == found || announced == Listpack.COUNT_UNKNOWN));
    }

    private static byte[] readZiplistItem(ByteInput in) {
        int type = in.unsignedByte();
        if (type < 0x40) return in.bytes(type);
        if (type < 0x80) return in.bytes(((type - 0x40) << Byte.SIZE) | in.unsignedByte());
        if (type < 0xc0) return in.bytes(in.bigEndian(Integer.BYTES));
        // The numbers from 0 to 12 are a part of the type.
        if (type >= 0xf1 && type <= 0xfd) return RdbReader.digits(type - 0xf1);
        return RdbReader.digits(in.signedLittleEndian(switch (type) {
            case 0xfe -> 1;
            case 0xc0 -> 2;
            case 0xf0 -> 3;
            case 0xd0 -> 4;
            case 0xe0 -> 8;
            default -> throw new RdbFormatException();
        }));
    }

    /// The first byte is the number of pairs. The length of a value is followed by that of the
    /// unused bytes after it.
    private static void readZipmap(ByteInput in, Consumer<byte[]> action) {
        int announced = in.unsignedByte();
        int found = 0;
        for (int first = in.unsignedByte(); first != Listpack.END; first = in.unsignedByte()) {
            action.accept(in.bytes(length(first, in)));
            long valueBytes = length(in.unsignedByte(), in);
            int unusedBytes = in.unsignedByte();
            action.accept(in.bytes(valueBytes));
            in.skip(unusedBytes);
            found++;
        }
        require(in.remaining() == 0 && (announced == found || announced == LONG_LENGTH));
    }

    private static long length(int first, ByteInput in) {
        require(first <= LONG_LENGTH);
        return first < LONG_LENGTH ? first : in.littleEndian(Integer.BYTES);
    }

    /// The header has the size of each integer and their number. They follow in ascending order.
    private static void readIntset(ByteInput in, Consumer<byte[]> action) {
        long size = in.littleEndian(Integer.BYTES);
        long count = in.littleEndian(Integer.BYTES);
        require(size == Short.BYTES || size == Integer.BYTES || size == Long.BYTES);
        require(size * count == in.remaining());
        long previous = 0;
        for (int i = 0; i < count; i++) {
            long number = in.signedLittleEndian((int) size);
            require(i == 0 || number > previous);
            action.accept(RdbReader.digits(number));
            previous = number;
        }
    }
}
