package org.bellwether.transport;

import java.util.List;

/// An encoded message: a header and then the payloads, which are not copied. See `docs/formats.md`.
public final class Frame {
    private final byte[] head;
    private final int headBytes;
    private final List<byte[]> payloads;
    private final int bytes;

    Frame(byte[] head, int headBytes, List<byte[]> payloads, int bytes) {
        this.head = head;
        this.headBytes = headBytes;
        this.payloads = payloads;
        this.bytes = bytes;
    }

    /// Returns the array with the header in its first [#headBytes] bytes.
    public byte[] head() {
        return head;
    }

    /// Returns the size of length, checksum and fields together.
    public int headBytes() {
        return headBytes;
    }

    /// Returns the payloads after the header, in order. They must not be modified.
    public List<byte[]> payloads() {
        return payloads;
    }

    /// Returns the size of the whole frame, including its length field.
    public int bytes() {
        return bytes;
    }

    /// Returns a copy of the whole frame in one array.
    public byte[] toBytes() {
        return copy(0, bytes);
    }

    /// Returns a copy of the bytes from one offset of the frame to before another.
    public byte[] copy(int from, int to) {
        byte[] copy = new byte[to - from];
        copyOverlap(head, headBytes, -from, copy);
        int at = headBytes - from;
        for (byte[] payload : payloads) {
            copyOverlap(payload, payload.length, at, copy);
            at += payload.length;
        }
        return copy;
    }

    /// @param at where the part begins, counted from the start of the copy
    private static void copyOverlap(byte[] part, int length, int at, byte[] copy) {
        int start = Math.max(0, at);
        int end = Math.min(copy.length, at + length);
        if (start < end) System.arraycopy(part, start - at, copy, start, end - start);
    }
}
