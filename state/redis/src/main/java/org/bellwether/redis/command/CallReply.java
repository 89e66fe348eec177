package org.bellwether.redis.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import org.bellwether.api.Bytes;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.machine.scope.RefusalException;
import org.bellwether.machine.tree.Work;
import org.bellwether.machine.tree.WorkLimitException;
import org.bellwether.redis.toolkit.ReplyWriter;

/// The reply of a [Handler]. Writing it counts as the command's work, and its size has a limit.
public final class CallReply extends ReplyWriter {
    private static final int INITIAL_BYTES = 16;
    /// A type, a number of 20 characters, and a line end.
    private static final int LINE_BYTES_MAX = 23;
    /// The first longer string of a reply does not count as [held][Work#hold].
    private static final int LARGE_STRING_BYTES = 4 << 20;

    private final boolean isResp3;
    private final Work work;
    private final int bytesMax;
    private byte[] bytes = new byte[INITIAL_BYTES + LINE_BYTES_MAX];
    private int length;
    private boolean hasLargeString;

    /// @param bytesMax the last string may exceed it
    CallReply(boolean isResp3, Work work, int bytesMax) {
        this.isResp3 = isResp3;
        this.work = work;
        this.bytesMax = bytesMax;
    }

    @Override
    public boolean isResp3() {
        return isResp3;
    }

    @Override
    protected void blob(char type, byte[] value) {
        checkRoom(0);
        requireRoom(value.length);
        work.addBytes(value.length);
        line(type, value.length);
        if (value.length > LARGE_STRING_BYTES && !hasLargeString) {
            // One element of any length must fit into a reply, on the smallest heap too.
            hasLargeString = true;
            work.holdBlocks(value.length);
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length, length + value.length + 2));
        }
        append(value);
    }

    @Override
    public void encoded(byte[] reply) {
        checkRoom(reply.length);
        work.addBytes(reply.length);
        append(Arrays.copyOf(reply, reply.length - 2));
    }

    /// Stops the command if one string of this length is too long for the reply. A read then runs in the background.
    public void requireRoom(int stringBytes) {
        if (stringBytes > bytesMax) {
            throw new RefusalException(
                    new Refusal.OverLimit(Subject.RETURNED_VALUE, stringBytes, bytesMax, "bytes"));
        }
    }

    /// Fails if the reply would be full after this many more bytes, for a string that is built in
    /// steps.
    public void checkRoom(int more) {
        long total = (long) length + more;
        if (total > bytesMax) throw new WorkLimitException("reply", total, bytesMax, "bytes");
    }

    /// The result is also the current place, for [#insertArray].
    @Override
    public int pendingBytes() {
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
        return Bytes.wrap(length == bytes.length ? bytes : Arrays.copyOf(bytes, length));
    }

    @Override
    protected void line(char type, String text) {
        begin(type);
        append(text.getBytes(ISO_8859_1));
    }

    @Override
    protected void line(char type, long number) {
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
        int capacity = Math.max(length + more, bytes.length < fullBytes && !hasLargeString
                ? Math.min(2 * bytes.length, fullBytes)
                : bytes.length + bytes.length / 8);
        // The reply exists twice while it is copied.
        work.hold(0, 2L * (capacity - bytes.length));
        bytes = Arrays.copyOf(bytes, capacity);
    }
}
