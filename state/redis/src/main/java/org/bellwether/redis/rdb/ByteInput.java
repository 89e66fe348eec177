package org.bellwether.redis.rdb;

import static org.bellwether.redis.rdb.RdbFormatException.require;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads bytes in order. Each method throws [RdbFormatException] if too few are left.
final class ByteInput {
    private static final int BUFFER_BYTES = 64 * 1024;

    private final byte[] bytes;
    /// Null if the array has all bytes.
    private final @Nullable RdbSource source;
    private final long bytesMax;
    private int end;
    private int position;
    /// The bytes that were read and have left the array, and their checksum.
    private long passed;
    private long passedChecksum;
    private boolean hasEnded;

    ByteInput(byte[] bytes, int end) {
        this.bytes = bytes;
        this.source = null;
        this.bytesMax = end;
        this.end = end;
    }

    ByteInput(RdbSource source, long bytesMax) {
        this.bytes = new byte[Math.clamp(bytesMax, 1, BUFFER_BYTES)];
        this.source = source;
        this.bytesMax = bytesMax;
    }

    /// Returns the index in the array.
    int position() {
        return position;
    }

    long offset() {
        return passed + position;
    }

    /// Returns the checksum of the bytes that were read.
    long checksum() {
        return Crc64.of(passedChecksum, bytes, position);
    }

    int remaining() {
        return (int) Math.min(Integer.MAX_VALUE, bytesMax - offset());
    }

    /// Whether a read has failed because too few bytes were left.
    boolean hasEnded() {
        return hasEnded;
    }

    void requireRemaining(long count) {
        hasEnded = count > remaining();
        require(count >= 0 && !hasEnded);
    }

    void skip(long count) {
        requireRemaining(count);
        for (long left = count; left > 0;) {
            int part = available(left);
            position += part;
            left -= part;
        }
    }

    /// Returns how many of the wanted bytes are in the array, which is one at least.
    private int available(long wanted) {
        if (position == end) {
            requireRemaining(1);
            passedChecksum = checksum();
            passed += position;
            position = 0;
            end = Math.max(0, Objects.requireNonNull(source).read(bytes, 0,
                    Math.min(bytes.length, remaining())));
            hasEnded = end == 0;
            require(!hasEnded);
        }
        return (int) Math.min(wanted, end - position);
    }

    int unsignedByte() {
        if (position == end) available(1);
        return Byte.toUnsignedInt(bytes[position++]);
    }

    byte[] bytes(long count) {
        requireRemaining(count);
        var copy = new byte[(int) count];
        copyTo(copy, 0, copy.length);
        return copy;
    }

    void copyTo(byte[] target, int at, int count) {
        require(count <= target.length - at);
        requireRemaining(count);
        for (int done = 0; done < count;) {
            int part = available(count - done);
            System.arraycopy(bytes, position, target, at + done, part);
            position += part;
            done += part;
        }
    }

    /// Reads an unsigned number of up to 8 bytes.
    long bigEndian(int count) {
        long number = 0;
        for (int i = 0; i < count; i++)
            number = (number << Byte.SIZE) | unsignedByte();
        return number;
    }

    /// Reads an unsigned number of 1 to 8 bytes.
    long littleEndian(int count) {
        return Long.reverseBytes(bigEndian(count)) >>> (Long.SIZE - Byte.SIZE * count);
    }

    long signedLittleEndian(int count) {
        return Long.reverseBytes(bigEndian(count)) >> (Long.SIZE - Byte.SIZE * count);
    }
}
