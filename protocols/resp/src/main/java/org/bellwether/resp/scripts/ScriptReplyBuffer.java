package org.bellwether.resp.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import org.bellwether.redis.toolkit.ReplyWriter;

/// Collects the reply to one `redis.call` at a time. The reply of a handler arrives complete, and is
/// passed on without a copy.
final class ScriptReplyBuffer extends ReplyWriter {
    private static final byte[] EMPTY = {};
    /// Room for the lines behind a string, so that a large one is not copied for them.
    private static final int SPARE_BYTES = 32;

    /// An array from [#encoded] is full, so it is never written to.
    private byte[] bytes = EMPTY;
    private int length;
    private boolean isResp3;

    void setResp3(boolean resp3) {
        isResp3 = resp3;
    }

    @Override
    public boolean isResp3() {
        return isResp3;
    }

    @Override
    public int pendingBytes() {
        return length;
    }

    /// Returns an array that begins with the reply, and that the caller must not change.
    byte[] take() {
        var taken = bytes;
        bytes = EMPTY;
        length = 0;
        return taken;
    }

    @Override
    public void encoded(byte[] reply) {
        if (length > 0) {
            append(reply);
        } else {
            bytes = reply;
            length = reply.length;
        }
    }

    @Override
    protected void line(char type, String text) {
        reserve(1);
        bytes[length++] = (byte) type;
        append(text.getBytes(ISO_8859_1));
        endLine();
    }

    @Override
    protected void line(char type, long number) {
        line(type, Long.toString(number));
    }

    @Override
    protected void blob(char type, byte[] value) {
        line(type, value.length);
        append(value);
        endLine();
    }

    private void append(byte[] more) {
        reserve(more.length);
        System.arraycopy(more, 0, bytes, length, more.length);
        length += more.length;
    }

    private void endLine() {
        reserve(2);
        bytes[length++] = '\r';
        bytes[length++] = '\n';
    }

    private void reserve(int more) {
        if (length + more > bytes.length)
            bytes = Arrays.copyOf(bytes, length + Math.max(more + SPARE_BYTES, length / 2));
    }
}
