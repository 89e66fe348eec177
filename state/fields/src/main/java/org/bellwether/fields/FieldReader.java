package org.bellwether.fields;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.LazyList;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Revision;

/// Reads fields, big-endian, from untrusted bytes. Malformed data causes an [IllegalArgumentException]. Every count and
/// length is checked against the remaining bytes before memory is allocated.
public final class FieldReader {
    private final ByteBuffer in;
    private final boolean mayKeepInput;
    private IntConsumer beforeList = _ -> {};

    /// @param in must not change afterwards, because a [#lazyList] keeps it
    public FieldReader(byte[] in) {
        this.in = ByteBuffer.wrap(in);
        this.mayKeepInput = true;
    }

    /// @param in big-endian; read from its position to its limit
    public FieldReader(ByteBuffer in) {
        this.in = in;
        this.mayKeepInput = false;
    }

    /// @param listener gets the length of each list before its elements are read, and may throw
    public FieldReader beforeEachList(IntConsumer listener) {
        beforeList = listener;
        return this;
    }

    public int u8() {
        return need(1).get() & 0xff;
    }

    public boolean bool() {
        int value = u8();
        if (value > 1) throw new IllegalArgumentException("not a boolean: " + value);
        return value == 1;
    }

    public int u16() {
        return need(2).getShort() & 0xffff;
    }

    public int i32() {
        return need(4).getInt();
    }

    public long i64() {
        return need(8).getLong();
    }

    /// Reads a number that must not be negative, such as a term or an index.
    public long natural() {
        long number = i64();
        if (number < 0) throw new IllegalArgumentException("a number is negative: " + number);
        return number;
    }

    public Revision revision() {
        return new Revision(i64());
    }

    public UUID uuid() {
        return new UUID(i64(), i64());
    }

    public NodeId node() {
        return new NodeId(uuid());
    }

    /// Reads a count, and as many elements.
    ///
    /// @param bytesEach minimum size of an element, to check whether so many can follow
    public <T> List<T> list(int bytesEach, String what, Supplier<T> read) {
        int count = count(bytesEach, what);
        beforeList.accept(count);
        var all = new ArrayList<T>(count);
        for (int i = 0; i < count; i++)
            all.add(read.get());
        return all;
    }

    /// Like [#list], but very many elements are only checked, and stay encoded in a [LazyList].
    /// A reader of a buffer decodes them all, because the caller may reuse the buffer.
    public <T> List<T> lazyList(int bytesEach, String what, Function<FieldReader, T> read) {
        if (!mayKeepInput || need(Integer.BYTES).getInt(in.position()) <= Limits.RESP_ARGUMENTS_MAX)
            return list(bytesEach, what, () -> read.apply(this));
        int count = count(bytesEach, what);
        beforeList.accept(count);
        var offsets = new int[count];
        for (int i = 0; i < count; i++) {
            offsets[i] = in.position();
            var _ = read.apply(this);
        }
        int end = in.position();
        return LazyList.of(count,
                i -> read.apply(new FieldReader(in.slice(offsets[i], end - offsets[i]))));
    }

    public Bytes bytes() {
        return Bytes.wrap(raw(count(1, "bytes")));
    }

    /// Reads bytes that have no length field.
    public byte[] raw(int length) {
        need(length);
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    /// Returns a reader for the next bytes, which have a length field.
    public FieldReader part() {
        return new FieldReader(view());
    }

    /// Like [#bytes], without a copy.
    public ByteBuffer view() {
        int length = count(1, "bytes");
        var view = in.slice(in.position(), length);
        in.position(in.position() + length);
        return view;
    }

    /// Reads one byte, and returns the choice at that position.
    public <T> T oneOf(List<T> choices) {
        int code = u8();
        if (code >= choices.size())
            throw new IllegalArgumentException("no choice has code " + code);
        return choices.get(code);
    }

    public String text() {
        return new String(raw(count(1, "bytes")), UTF_8);
    }

    public Address address() {
        return new Address(text(), i32());
    }

    public int remaining() {
        return in.remaining();
    }

    public boolean isAtEnd() {
        return !in.hasRemaining();
    }

    /// Checks that all bytes were read.
    ///
    /// @param what what ends here
    public void end(String what) {
        if (!isAtEnd())
            throw new IllegalArgumentException(in.remaining() + " extra bytes after " + what);
    }

    private int count(int bytesEach, String what) {
        int count = i32();
        if (count < 0 || count > in.remaining() / bytesEach) {
            throw new IllegalArgumentException("%d %s do not fit into the %d bytes left"
                    .formatted(Integer.toUnsignedLong(count), what, in.remaining()));
        }
        return count;
    }

    private ByteBuffer need(int bytes) {
        if (bytes < 0 || bytes > in.remaining()) {
            throw new IllegalArgumentException("cut short: %d bytes are left for a field of %d"
                    .formatted(in.remaining(), bytes));
        }
        return in;
    }
}
