package org.bellwether.fields;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.Consumer;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.NodeId;

/// Writes fields, big-endian, to an array that grows as needed. [FieldReader] reads them.
public final class FieldWriter {
    private static final int MEASURED_BYTES_EXPECTED = 32;

    private ByteBuffer out;
    private boolean onlyMeasures;
    private long omittedBytes;

    /// @param bytesExpected if exact, [#toBytes] does not copy
    public FieldWriter(int bytesExpected) {
        out = ByteBuffer.allocate(bytesExpected);
    }

    /// Returns the size of the fields that the action writes. It copies no arrays.
    public static long measure(Consumer<FieldWriter> action) {
        var writer = new FieldWriter(MEASURED_BYTES_EXPECTED);
        writer.onlyMeasures = true;
        action.accept(writer);
        return writer.length() + writer.omittedBytes;
    }

    public FieldWriter u8(int value) {
        reserve(1).put((byte) value);
        return this;
    }

    public FieldWriter bool(boolean value) {
        return u8(value ? 1 : 0);
    }

    public FieldWriter u16(int value) {
        reserve(2).putShort((short) value);
        return this;
    }

    public FieldWriter i32(int value) {
        reserve(4).putInt(value);
        return this;
    }

    public FieldWriter i64(long value) {
        reserve(8).putLong(value);
        return this;
    }

    public FieldWriter uuid(UUID uuid) {
        return i64(uuid.getMostSignificantBits()).i64(uuid.getLeastSignificantBits());
    }

    public FieldWriter node(NodeId node) {
        return uuid(node.uuid());
    }

    /// Writes the length, and then the bytes.
    public FieldWriter bytes(byte[] bytes) {
        return i32(bytes.length).raw(bytes);
    }

    public FieldWriter bytes(Bytes bytes) {
        return bytes(bytes.array());
    }

    /// Writes the length and the remaining bytes of a buffer, and leaves its position.
    public FieldWriter bytes(ByteBuffer bytes) {
        i32(bytes.remaining()).reserve(bytes.remaining()).put(bytes.duplicate());
        return this;
    }

    /// Writes the bytes without a length.
    public FieldWriter raw(byte[] bytes) {
        if (onlyMeasures) {
            omittedBytes += bytes.length;
        } else {
            reserve(bytes.length).put(bytes);
        }
        return this;
    }

    public FieldWriter text(String text) {
        return bytes(text.getBytes(UTF_8));
    }

    public FieldWriter address(Address address) {
        return text(address.host()).i32(address.port());
    }

    /// Skips bytes, which are filled in later.
    public FieldWriter skip(int bytes) {
        reserve(bytes).position(out.position() + bytes);
        return this;
    }

    /// Drops what was written since the writer had this length.
    public FieldWriter truncate(int length) {
        out.position(length);
        return this;
    }

    public int length() {
        return out.position();
    }

    /// Returns the array, whose first [#length] bytes were written.
    public byte[] array() {
        return out.array();
    }

    public byte[] toBytes() {
        return out.hasRemaining() ? Arrays.copyOf(out.array(), out.position()) : out.array();
    }

    private ByteBuffer reserve(int bytes) {
        if (out.remaining() < bytes) {
            int needed = Math.addExact(out.position(), bytes);
            out = ByteBuffer.allocate(Math.max(needed, 2 * out.capacity())).put(out.flip());
        }
        return out;
    }
}
