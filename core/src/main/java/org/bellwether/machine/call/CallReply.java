package org.bellwether.machine.call;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.machine.keyspace.LongStrings;
import org.bellwether.machine.tree.Work;
import org.bellwether.machine.tree.WorkLimitException;
import org.jspecify.annotations.Nullable;

/// Writes the reply to one command in version 2 or 3 of Redis's protocol. Version 2 has fewer types; as in Redis, a map is
/// then a flat array, for example.
public final class CallReply {
    private static final int INITIAL_BYTES = 16;
    /// A type, a number of 20 characters, and a line end.
    private static final int LINE_BYTES_MAX = 23;

    private final boolean isResp3;
    private final Work work;
    private final int bytesMax;
    private byte[] bytes = new byte[INITIAL_BYTES + LINE_BYTES_MAX];
    private int length;

    /// @param bytesMax the last string may exceed it
    CallReply(boolean isResp3, Work work, int bytesMax) {
        this.isResp3 = isResp3;
        this.work = work;
        this.bytesMax = bytesMax;
    }

    public boolean isResp3() {
        return isResp3;
    }

    public void ok() {
        status("OK");
    }

    /// @param text without line ends
    public void status(String text) {
        line('+', text);
    }

    public void integer(long value) {
        line(':', value);
    }

    /// Writes 1 or 0.
    public void flag(boolean value) {
        integer(value ? 1 : 0);
    }

    /// Writes a string, or the reply for a missing one.
    public void string(byte @Nullable [] value) {
        if (value == null) {
            nullString();
            return;
        }
        checkRoom(0);
        requireRoom(value.length);
        work.addBytes(value.length);
        line('$', value.length);
        append(value);
    }

    /// Stops the command if one string of this length is too long for the reply. A read then runs in the background.
    public void requireRoom(int stringBytes) {
        if (stringBytes > bytesMax)
            throw new WorkLimitException(LongStrings.RETURNED, stringBytes, bytesMax, "bytes");
    }

    /// @param text each char is one byte
    public void string(String text) {
        string(text.getBytes(ISO_8859_1));
    }

    /// Writes a floating-point number, which is a string in version 2.
    public void fraction(String digits) {
        if (isResp3) {
            line(',', digits);
        } else {
            string(digits);
        }
    }

    public void nullString() {
        line(isResp3 ? '_' : '$', isResp3 ? "" : "-1");
    }

    public void nullArray() {
        line(isResp3 ? '_' : '*', isResp3 ? "" : "-1");
    }

    /// Begins an array. The caller then writes `count` elements.
    public void array(long count) {
        line('*', count);
    }

    /// Begins a map. The caller then writes each key and its value.
    public void map(long pairs) {
        line(isResp3 ? '%' : '*', isResp3 ? pairs : 2 * pairs);
    }

    public void set(long count) {
        line(isResp3 ? '~' : '*', count);
    }

    /// Fails if the reply would be full after this many more bytes, for a string that is built in
    /// steps.
    public void checkRoom(int more) {
        long total = (long) length + more;
        if (total > bytesMax) throw new WorkLimitException("reply", total, bytesMax, "bytes");
    }

    /// Returns the current place, for [#insertArray].
    public int mark() {
        return length;
    }

    /// Begins an array at an earlier place, when the number of its elements is known.
    public void insertArray(int mark, long count) {
        int end = length;
        array(count);
        moveBack(end, mark);
    }

    /// Moves what was written since the place `end` to the earlier place `mark`.
    public void moveBack(int end, int mark) {
        var header = Arrays.copyOfRange(bytes, end, length);
        System.arraycopy(bytes, mark, bytes, mark + header.length, end - mark);
        System.arraycopy(header, 0, bytes, mark, header.length);
    }

    boolean isEmpty() {
        return length == 0;
    }

    Bytes toBytes() {
        return Bytes.wrap(Arrays.copyOf(bytes, length));
    }

    private void line(char type, String text) {
        begin(type);
        append(text.getBytes(ISO_8859_1));
    }

    private void line(char type, long number) {
        if (number < 0) {
            line(type, Long.toString(number));
            return;
        }
        begin(type);
        for (long left = number; left >= 10; left /= 10)
            length++;
        int at = length++;
        long left = number;
        do {
            bytes[at--] = (byte) ('0' + left % 10);
            left /= 10;
        } while (left > 0);
        endLine();
    }

    private void begin(char type) {
        work.add(1);
        reserve(LINE_BYTES_MAX);
        bytes[length++] = (byte) type;
    }

    private void append(byte[] text) {
        reserve(text.length + 2);
        System.arraycopy(text, 0, bytes, length, text.length);
        length += text.length;
        endLine();
    }

    private void endLine() {
        bytes[length++] = '\r';
        bytes[length++] = '\n';
    }

    private void reserve(int more) {
        if (length + more <= bytes.length) return;
        int fullBytes = bytesMax + LINE_BYTES_MAX;
        int capacity = Math.max(length + more, bytes.length < fullBytes
                ? Math.min(2 * bytes.length, fullBytes)
                : bytes.length + bytes.length / 8);
        // The reply exists twice while it is copied.
        work.hold(0, 2L * (capacity - bytes.length));
        bytes = Arrays.copyOf(bytes, capacity);
    }
}
