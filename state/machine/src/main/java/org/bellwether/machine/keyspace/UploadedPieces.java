package org.bellwether.machine.keyspace;

import java.util.UUID;
import org.bellwether.api.Bytes;
import org.bellwether.api.Revision;
import org.bellwether.api.Upload;
import org.bellwether.api.Versioned;
import org.bellwether.machine.rows.RowKeys;
import org.jspecify.annotations.Nullable;

/// The pieces of a large string that no key has yet. They form the same tree as under a key, in a
/// row of their own. That row expires, so the cluster removes the pieces of a writer that has died.
public final class UploadedPieces {
    /// An unfinished upload expires this long after its last piece.
    private static final long KEPT_MILLIS = 30_000;
    private static final long COLLECTION_VERSION = -1;

    private UploadedPieces() {}

    /// @return false if earlier pieces are missing
    public static boolean add(ChangedKeyspace keyspace, Upload.Piece piece) {
        var rowKey = RowKeys.ofUpload(piece.id());
        var before = keyspace.row(rowKey);
        int length = before == null ? 0 : LargeStrings.length(before);
        if (piece.offset() > length) return false;
        var row = LargeStrings.write(keyspace, before, piece.offset(), piece.content());
        keyspace.rows().put(rowKey, new Versioned(row, Revision.NONE, Revision.NONE,
                COLLECTION_VERSION, keyspace.now().deadlineIn(KEPT_MILLIS)));
        return true;
    }

    /// Whether the pieces have this length together.
    public static boolean areComplete(Keyspace keyspace, UUID id, int length) {
        return LargeStrings.length(keyspace.row(RowKeys.ofUpload(id))) == length;
    }

    /// Deletes the row, and returns its `CollectionRow` for a key; null if there is no row.
    public static @Nullable Bytes take(ChangedKeyspace keyspace, UUID id) {
        var rowKey = RowKeys.ofUpload(id);
        var row = keyspace.row(rowKey);
        if (row == null) return null;
        keyspace.rows().put(rowKey, null);
        return row.value();
    }

    public static void discard(ChangedKeyspace keyspace, UUID id) {
        keyspace.release(keyspace.row(RowKeys.ofUpload(id)));
        take(keyspace, id);
    }
}
