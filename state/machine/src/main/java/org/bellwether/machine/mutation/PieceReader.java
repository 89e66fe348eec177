package org.bellwether.machine.mutation;

import java.util.Collections;
import java.util.Iterator;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;

/// Reads what a [PieceWriter] has written. Malformed data causes an [IllegalArgumentException].
/// Every length is checked against the remaining bytes before memory is allocated.
public final class PieceReader {
    private final Iterator<byte[]> next;
    private byte[] piece;
    private int at;
    /// Bytes in the pieces that follow.
    private long later;

    /// Reads one array from an offset on.
    public PieceReader(byte[] bytes, int offset) {
        this.next = Collections.emptyIterator();
        this.piece = bytes;
        this.at = offset;
    }

    /// @param pieces are fetched when they are needed
    /// @param length of all pieces together
    public PieceReader(Iterator<byte[]> pieces, long length) {
        this.next = pieces;
        this.piece = new byte[0];
        this.later = length;
    }

    long remaining() {
        return later + piece.length - at;
    }

    int u8() {
        if (at == piece.length) nextPiece();
        return piece[at++] & 0xff;
    }

    long number() {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int part = u8();
            value |= (part & 0x7fL) << shift;
            if (part < 0x80) return value;
        }
        throw new IllegalArgumentException("a number has more than 64 bits");
    }

    /// Reads a number from 0 to `max`.
    long upTo(long max) {
        long value = number();
        if (value < 0 || value > max) {
            throw new IllegalArgumentException(
                    "a number is " + Long.toUnsignedString(value) + ", and at most " + max);
        }
        return value;
    }

    /// Reads the number of things that follow, each of which takes at least a byte.
    int count() {
        return (int) upTo(Math.min(remaining() - 1, Limits.WRITE_BYTES_MAX));
    }

    Bytes bytes() {
        return Bytes.wrap(array());
    }

    byte[] array() {
        var bytes = new byte[count()];
        for (int done = 0; done < bytes.length;) {
            if (at == piece.length) nextPiece();
            int count = Math.min(bytes.length - done, piece.length - at);
            System.arraycopy(piece, at, bytes, done, count);
            at += count;
            done += count;
        }
        return bytes;
    }

    private void nextPiece() {
        if (!next.hasNext()) throw new IllegalArgumentException("a mutation is cut short");
        piece = next.next();
        at = 0;
        later -= piece.length;
        if (piece.length == 0 || later < 0)
            throw new IllegalArgumentException(
                    "a piece of " + piece.length + " bytes does not fit");
    }
}
