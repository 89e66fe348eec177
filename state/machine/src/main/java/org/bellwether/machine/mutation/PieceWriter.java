package org.bellwether.machine.mutation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Bytes;

/// Writes fields to a series of arrays, so that a large write needs no large array and no copy.
/// [PieceReader] reads them. A field may span pieces.
final class PieceWriter {
    private static final int FIRST_BYTES = 512;

    private final int pieceBytes;
    private final List<byte[]> full = new ArrayList<>(0);
    private byte[] last;
    private int used;

    PieceWriter(int pieceBytes) {
        this.pieceBytes = pieceBytes;
        this.last = new byte[Math.min(FIRST_BYTES, pieceBytes)];
    }

    long length() {
        return (long) full.size() * pieceBytes + used;
    }

    /// Drops the bytes from this length on.
    void truncate(long length) {
        while ((long) full.size() * pieceBytes > length)
            last = full.removeLast();
        used = (int) (length - (long) full.size() * pieceBytes);
    }

    /// Returns all bytes. Only the last array can be shorter than a piece, and none is empty.
    List<byte[]> pieces() {
        var all = new ArrayList<>(full);
        if (used > 0) all.add(Arrays.copyOf(last, used));
        return all;
    }

    PieceWriter u8(int value) {
        if (used == last.length) grow(1);
        last[used++] = (byte) value;
        return this;
    }

    /// Writes seven bits in each byte, the lowest first (LEB128, unsigned).
    PieceWriter number(long value) {
        long left = value;
        for (; left >>> 7 != 0; left >>>= 7)
            u8((int) left | 0x80);
        return u8((int) left);
    }

    PieceWriter bytes(Bytes bytes) {
        return bytes(bytes.array());
    }

    PieceWriter bytes(byte[] bytes) {
        number(bytes.length);
        for (int done = 0; done < bytes.length;) {
            if (used == last.length) grow(bytes.length - done);
            int count = Math.min(bytes.length - done, last.length - used);
            System.arraycopy(bytes, done, last, used, count);
            used += count;
            done += count;
        }
        return this;
    }

    private void grow(int wanted) {
        if (last.length < pieceBytes) {
            last = Arrays.copyOf(last, (int) Math.min(pieceBytes, 4L * used + wanted));
        } else {
            full.add(last);
            last = new byte[pieceBytes];
            used = 0;
        }
    }
}
