package org.bellwether.machine.keyspace;

import java.util.Arrays;
import org.bellwether.machine.tree.Tree;

/// The bytes of a large string in a [Tree]; see `docs/formats.md`. The key of an element is the
/// number of its piece. Missing bytes and missing pieces count as zeros.
public final class StringPieces {
    /// A change of one bit rewrites a piece, so pieces are small.
    public static final int PIECE_BYTES = 16 * 1024;
    /// The index of the string's length in [CollectionRow#numbers].
    public static final int LENGTH = 0;

    private StringPieces() {}

    /// Returns `length` bytes from an offset on. The caller counts the work of the new array.
    public static byte[] read(Tree tree, int offset, int length) {
        var bytes = new byte[length];
        int done = 0;
        while (done < length) {
            int inPiece = (offset + done) % PIECE_BYTES;
            int count = Math.min(length - done, PIECE_BYTES - inPiece);
            var piece = tree.get(keyAt(offset + done));
            if (piece != null && piece.length > inPiece) {
                System.arraycopy(piece, inPiece, bytes, done,
                        Math.min(count, piece.length - inPiece));
            }
            done += count;
        }
        return bytes;
    }

    /// Overwrites the bytes from an offset on.
    public static void write(Tree tree, int offset, byte[] bytes) {
        int done = 0;
        while (done < bytes.length) {
            int inPiece = (offset + done) % PIECE_BYTES;
            int count = Math.min(bytes.length - done, PIECE_BYTES - inPiece);
            var key = keyAt(offset + done);
            var piece = count == PIECE_BYTES ? null : tree.get(key);
            if (piece == null) {
                piece = new byte[inPiece + count];
            } else if (piece.length < inPiece + count) {
                piece = Arrays.copyOf(piece, inPiece + count);
            }
            System.arraycopy(bytes, done, piece, inPiece, count);
            tree.put(key, piece);
            done += count;
        }
    }

    private static byte[] keyAt(int offset) {
        int number = offset / PIECE_BYTES;
        return new byte[]{(byte) (number >> Byte.SIZE), (byte) number};
    }
}
