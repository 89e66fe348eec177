package org.bellwether.machine.scope;

import java.util.Arrays;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.machine.keyspace.SplitStrings;
import org.bellwether.machine.rows.StringPieces;
import org.bellwether.machine.rows.ValueType;
import org.jspecify.annotations.Nullable;

/// The string of one key, as one command sees and changes it. It is one row, or a tree of
/// [StringPieces] if it exceeds [Limits#valueBytesMax] or is [split][SplitStrings]. All methods
/// count their work. The caller announces its changes.
///
/// After a change through one object, other objects for the same key must not be used.
public final class StringValue {
    private final CommandScope scope;
    private final Bytes key;
    /// Null if the string is one row.
    private @Nullable StoredCollection pieces;
    private byte[] row;
    /// Whether this object has made the array, and so may change it.
    private boolean ownsRow;

    private StringValue(CommandScope scope, Bytes key, @Nullable StoredCollection pieces,
            byte[] row) {
        this.scope = scope;
        this.key = key;
        this.pieces = pieces;
        this.row = row;
    }

    /// Returns the string of a key in the selected database; null if the key is absent.
    ///
    /// @throws RefusalException if the key holds another type
    public static @Nullable StringValue find(CommandScope scope, Bytes key) {
        var pieces = scope.keys().find(key, ValueType.STRING);
        var row = pieces == null ? scope.keys().string(key) : Bytes.EMPTY;
        return row == null ? null : new StringValue(scope, key, pieces, row.array());
    }

    /// Like [#find], but an absent key gets an empty string.
    public static StringValue findOrCreate(CommandScope scope, Bytes key) {
        var found = find(scope, key);
        return found != null ? found : replace(scope, key, Bytes.EMPTY.array());
    }

    /// Replaces whatever the key holds, and keeps its expiry time.
    ///
    /// @param bytes must not be changed afterwards
    /// @throws RefusalException if they exceed [Limits#STRING_BYTES_MAX]
    public static StringValue replace(CommandScope scope, Bytes key, byte[] bytes) {
        checkLength(bytes.length);
        scope.work().addBytes(bytes.length);
        scope.keys().setString(key, Bytes.wrap(bytes));
        var value = new StringValue(scope, key, null, bytes);
        if (bytes.length > scope.limits().valueBytesMax()) value.putIntoPieces();
        return value;
    }

    /// @throws RefusalException if no string can be this long
    public static void checkLength(long length) {
        var refusal = Limits.checkString(length);
        if (refusal != null) throw new RefusalException(refusal);
    }

    /// Whether a change of a part leaves a string of this length in one row.
    public static boolean staysRow(long length, Limits limits, int rulesVersion) {
        return length <= limits.valueBytesMax()
                && (length <= StringPieces.PIECE_BYTES || !SplitStrings.existUnder(rulesVersion));
    }

    /// Splits a long string before its key moves, so that the log does not get its bytes.
    public static void prepareMove(CommandScope scope, Bytes key) {
        if (!SplitStrings.existUnder(scope.rulesVersion())
                || scope.keys().type(key) != ValueType.STRING)
            return;
        var value = findOrCreate(scope, key);
        if (value.length() > SplitStrings.REWRITTEN_BYTES_MAX) value.markChanged();
    }

    public int length() {
        return pieces == null ? row.length : (int) pieces.number(StringPieces.LENGTH);
    }

    /// Returns a new array with `length` bytes from an offset on. Bytes behind the string's end are
    /// zeros. Each read counts at least one piece as work, so a loop should read
    /// [StringPieces#PIECE_BYTES] at a time.
    public byte[] read(long offset, int length) {
        Objects.checkIndex(offset, Long.MAX_VALUE);
        scope.work().addBytes(length);
        if (offset >= length()) return new byte[length];
        return pieces == null
                ? Arrays.copyOfRange(row, (int) offset, (int) offset + length)
                : StringPieces.read(pieces.tree(), (int) offset, length);
    }

    /// Returns the whole string, which must not be changed.
    public byte[] readAll() {
        return pieces == null && !ownsRow ? row : scope.work().held(read(0, length()));
    }

    /// Overwrites the string from an offset on. A gap before the offset is filled with zeros.
    ///
    /// @throws RefusalException if the string would exceed [Limits#STRING_BYTES_MAX]
    public void write(long offset, byte[] bytes) {
        checkLength(Objects.checkIndex(offset, Long.MAX_VALUE));
        if (isPatchedAt(Math.max(length(), offset + bytes.length))) {
            checkLength(offset + bytes.length);
            patch((int) offset, bytes);
            return;
        }
        growTo(offset + bytes.length);
        scope.work().addBytes(bytes.length);
        if (pieces != null) {
            StringPieces.write(pieces.tree(), (int) offset, bytes);
            return;
        }
        if (!ownsRow) copyRow(row.length);
        System.arraycopy(bytes, 0, row, (int) offset, bytes.length);
    }

    /// See [StoredCollection#markChanged].
    public void markChanged() {
        if (pieces != null)
            pieces.markChanged();
        else if (isPatchedAt(row.length))
            patch(0, Bytes.EMPTY.array());
        else
            copyRow(row.length);
    }

    /// Appends zeros if the string is shorter than this. In a large string they take no space.
    ///
    /// @throws RefusalException if the length exceeds [Limits#STRING_BYTES_MAX]
    public void growTo(long length) {
        checkLength(length);
        if (length <= length()) return;
        if (isPatchedAt(length)) {
            patch((int) length, Bytes.EMPTY.array());
        } else if (pieces == null && length <= scope.limits().valueBytesMax()) {
            copyRow((int) length);
        } else {
            (pieces == null ? putIntoPieces() : pieces).setNumber(StringPieces.LENGTH, length);
        }
    }

    private boolean isPatchedAt(long length) {
        int version = scope.rulesVersion();
        return SplitStrings.existUnder(version)
                && (pieces != null || !staysRow(length, scope.limits(), version));
    }

    /// Writes into pieces, and records only these bytes.
    private void patch(int offset, byte[] bytes) {
        int before = length();
        int end = offset + bytes.length;
        boolean isSplit = Math.max(before, end) <= scope.limits().valueBytesMax();
        if (pieces == null) pieces = scope.keys().split(key, Bytes.wrap(row));
        row = Bytes.EMPTY.array();
        pieces.setNumber(StringPieces.LENGTH, Math.max(before, end));
        pieces.setNumber(SplitStrings.MARK, isSplit ? 1 : 0);
        // A zero at the end of a piece brings the zeros before it.
        for (int at = before; isSplit && at < offset; at = StringPieces.endOfPiece(at))
            scope.keys().patch(key, Math.min(offset, StringPieces.endOfPiece(at)) - 1, new byte[1]);
        scope.work().addBytes(bytes.length);
        for (int at = offset; at < end; at = StringPieces.endOfPiece(at)) {
            int to = Math.min(end, StringPieces.endOfPiece(at));
            scope.keys().patch(key, at, Arrays.copyOfRange(bytes, at - offset, to - offset));
        }
    }

    private void copyRow(int length) {
        scope.work().addBytes(length);
        row = Arrays.copyOf(row, length);
        ownsRow = true;
        scope.keys().setString(key, Bytes.wrap(row));
    }

    private StoredCollection putIntoPieces() {
        var made = scope.keys().replaceKeepingExpiry(key, ValueType.STRING);
        StringPieces.write(made.tree(), 0, row);
        made.setNumber(StringPieces.LENGTH, row.length);
        pieces = made;
        row = Bytes.EMPTY.array();
        return made;
    }
}
