package org.bellwether.redis.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.bellwether.redis.rdb.RdbFormatException.require;

/// Reads the fields of a payload. Each method throws [RdbFormatException] if its field is corrupt.
public final class RdbReader {
    /// The reply of Redis if [#hasValidFooter] is false.
    public static final String INVALID_FOOTER = "ERR DUMP payload version or checksum are wrong";

    /// The versions from this one on are Valkey's. Its newer codes have other meanings than Redis's.
    public static final int VALKEY_VERSION = 80;
    /// A new encoding gets a new type, so a newer version is no reason to refuse a payload.
    public static final int VERSION_MAX = 99;

    // The first byte of a length or a string. Smaller ones begin a length of 6 or 14 bits.
    static final int LENGTH_14 = 0x40;
    static final int LENGTH_32 = 0x80;
    static final int LENGTH_64 = 0x81;
    /// A string that is an integer of 1 byte. The next two values stand for 2 and 4 bytes.
    static final int INTEGER_8 = 0xc0;
    private static final int COMPRESSED = 0xc3;

    /// In LZF, 3 bytes stand for at most 264.
    private static final int EXPANSION_MAX = 88;
    private static final int LITERALS_MAX = 32;

    private final ByteInput in;
    private final StringGuard guard;

    /// Limits memory and work by throwing an exception.
    @FunctionalInterface
    public interface StringGuard {
        /// Is called before a string of this length is allocated.
        void check(int length, boolean isCompressed);

        /// Whether a string of this length is left out, and read as an empty one.
        default boolean skips(int length) {
            return false;
        }
    }

    /// @param payload has a valid footer
    public RdbReader(byte[] payload, StringGuard guard) {
        this.in = new ByteInput(payload, payload.length - RdbWriter.FOOTER_BYTES);
        this.guard = guard;
    }

    /// Reads a file, or a payload that is too large for memory.
    ///
    /// @param bytesMax no more are taken from the source
    public RdbReader(RdbSource source, long bytesMax, StringGuard guard) {
        this.in = new ByteInput(source, bytesMax);
        this.guard = guard;
    }

    /// Returns the version in a valid footer.
    public static int versionOf(byte[] payload) {
        var footer = new ByteInput(payload, payload.length);
        footer.skip(payload.length - RdbWriter.FOOTER_BYTES);
        return (int) footer.littleEndian(Short.BYTES);
    }

    /// Whether the payload ends with a version up to this one, and with its checksum.
    public static boolean hasValidFooter(byte[] payload, int versionMax) {
        if (payload.length < RdbWriter.FOOTER_BYTES) return false;
        var footer = new ByteInput(payload, payload.length);
        footer.skip(payload.length - RdbWriter.FOOTER_BYTES);
        return footer.littleEndian(Short.BYTES) <= versionMax && footer
                .littleEndian(Long.BYTES) == Crc64.of(payload, payload.length - Long.BYTES);
    }

    /// Returns the number of bytes that were read.
    public long offset() {
        return in.offset();
    }

    /// Returns the checksum of the bytes that were read.
    public long checksum() {
        return in.checksum();
    }

    /// Whether a read has failed because too few bytes were left.
    public boolean hasEnded() {
        return in.hasEnded();
    }

    public void skipRemaining() {
        in.skip(in.remaining());
    }

    public boolean hasRemaining() {
        return in.remaining() > 0;
    }

    public int readByte() {
        return in.unsignedByte();
    }

    public byte[] readBytes(int count) {
        return in.bytes(count);
    }

    /// Reads 8 bytes, little-endian: a time or the bits of a `double`.
    public long readFixed() {
        return in.littleEndian(Long.BYTES);
    }

    /// Reads an unsigned number of up to 64 bits.
    public long readNumber() {
        return number(in.unsignedByte());
    }

    /// Reads the number of the items that follow, each of which has at least one byte.
    public int readCount() {
        return count(readNumber());
    }

    public byte[] readString() {
        int first = in.unsignedByte();
        if (first == COMPRESSED) return readCompressed();
        if (first >= INTEGER_8 && first < COMPRESSED) {
            var digits = digits(in.signedLittleEndian(1 << (first - INTEGER_8)));
            guard.check(digits.length, false);
            return digits;
        }
        int length = count(number(first));
        if (guard.skips(length)) return skipped(length);
        guard.check(length, false);
        return in.bytes(length);
    }

    private byte[] skipped(int storedBytes) {
        in.skip(storedBytes);
        return new byte[0];
    }

    static byte[] digits(long number) {
        return Long.toString(number).getBytes(ISO_8859_1);
    }

    private long number(int first) {
        if (first < LENGTH_14) return first;
        if (first < LENGTH_32)
            return (((long) first - LENGTH_14) << Byte.SIZE) | in.unsignedByte();
        require(first <= LENGTH_64);
        return in.bigEndian(first == LENGTH_32 ? Integer.BYTES : Long.BYTES);
    }

    private int count(long number) {
        in.requireRemaining(number);
        return (int) number;
    }

    private byte[] readCompressed() {
        int storedBytes = readCount();
        long length = readNumber();
        require(length >= 0 && length <= Integer.MAX_VALUE);
        if (guard.skips(Math.max((int) length, storedBytes))) return skipped(storedBytes);
        guard.check((int) length, true);
        require(length <= (long) EXPANSION_MAX * storedBytes);
        var text = new byte[(int) length];
        decompress(new ByteInput(in.bytes(storedBytes), storedBytes), text);
        return text;
    }

    /// In LZF, a control byte below 32 announces literal bytes. Any other has the length of a
    /// repetition in its upper three bits, and the upper bits of its distance in the rest.
    private static void decompress(ByteInput stored, byte[] text) {
        int at = 0;
        while (stored.remaining() > 0) {
            int control = stored.unsignedByte();
            if (control < LITERALS_MAX) {
                stored.copyTo(text, at, control + 1);
                at += control + 1;
                continue;
            }
            int length = 2 + (control >> 5) + (control >> 5 == 7 ? stored.unsignedByte() : 0);
            int distance = 1 + (((control & 31) << Byte.SIZE) | stored.unsignedByte());
            require(distance <= at && length <= text.length - at);
            // A repetition may overlap itself, so each copy takes only the bytes that are there.
            for (int from = at - distance, end = at + length; at < end;) {
                int count = Math.min(at - from, end - at);
                System.arraycopy(text, from, text, at, count);
                at += count;
            }
        }
        require(at == text.length);
    }
}
