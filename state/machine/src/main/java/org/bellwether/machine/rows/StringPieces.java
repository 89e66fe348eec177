package org.bellwether.machine.rows;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import org.bellwether.machine.tree.Element;
import org.bellwether.machine.tree.Tree;

/// The bytes of a string in a [Tree]; see `docs/formats.md`. The key of an element is the
/// number of its piece. Missing bytes and missing pieces count as zeros.
public final class StringPieces {
    /// A change of one bit rewrites a piece, so pieces are small.
    public static final int PIECE_BYTES = 16 * 1024;
    /// The index of the string's length in [CollectionRow#numbers].
    public static final int LENGTH = 0;

    /// A piece grows in such steps, so that most appends leave the shape of its block alone.
    private static final int GROWTH_BYTES = 1024;

    private StringPieces() {}

    /// Returns `length` bytes from an offset on. The caller counts the work of the new array.
    public static byte[] read(Tree tree, int offset, int length) {
        var bytes = new byte[length];
        readInto(tree, offset, ByteBuffer.wrap(bytes));
        return bytes;
    }

    /// Fills a buffer of zeros with the bytes from an offset on.
    public static void readInto(Tree tree, int offset, ByteBuffer bytes) {
        int length = bytes.limit();
        int done = 0;
        while (done < length) {
            int inPiece = (offset + done) % PIECE_BYTES;
            int count = Math.min(length - done, PIECE_BYTES - inPiece);
            var piece = tree.view(keyAt(offset + done));
            if (piece != null && piece.limit() > inPiece)
                bytes.put(done, piece, inPiece, Math.min(count, piece.limit() - inPiece));
            done += count;
        }
    }

    /// Fills an empty tree.
    public static void load(Tree tree, byte[] bytes) {
        var pieces = new ArrayList<Element>();
        for (int at = 0; at < bytes.length; at += PIECE_BYTES) {
            pieces.add(new Element(keyAt(at),
                    Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + PIECE_BYTES))));
        }
        tree.load(pieces);
    }

    /// Overwrites bytes within one piece. The caller records the change.
    public static void patch(Tree tree, int offset, byte[] bytes) {
        int inPiece = offset % PIECE_BYTES;
        int length = Math.ceilDiv(inPiece + bytes.length, GROWTH_BYTES) * GROWTH_BYTES;
        tree.overwrite(keyAt(offset), length, inPiece, bytes);
    }

    /// Returns the offset at which the next piece begins.
    public static int endOfPiece(int offset) {
        return offset - offset % PIECE_BYTES + PIECE_BYTES;
    }

    /// Overwrites the bytes from an offset on, by putting whole pieces.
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

    /// Returns the key of the piece that holds this byte.
    public static byte[] keyAt(int offset) {
        int number = offset / PIECE_BYTES;
        return new byte[]{(byte) (number >> Byte.SIZE), (byte) number};
    }
}
