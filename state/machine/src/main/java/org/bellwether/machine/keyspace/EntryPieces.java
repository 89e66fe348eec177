package org.bellwether.machine.keyspace;

import java.util.Iterator;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.RowReader;
import org.jspecify.annotations.Nullable;

/// The pieces of an entry that is too large for one record of the log. Each waits in a row of its
/// own, so snapshots and checkpoints contain it. The last record takes them, and applies all their
/// mutations in one commit.
///
/// A leader appends nothing with a time between the first piece and that record. So the rows can
/// expire with the next time, which removes those of a leader that did not get to the end.
public final class EntryPieces {
    private EntryPieces() {}

    public static void add(ChangedKeyspace keyspace, int number, Bytes piece) {
        keyspace.rows().put(RowKeys.ofEntryPiece(number),
                ChangedRows.ownRow(piece, keyspace.now().deadlineIn(1)));
    }

    /// Deletes the rows of the first pieces, and returns their contents.
    ///
    /// @param tables hold the rows until the entry is committed, so only one is in memory at a time
    public static Iterator<byte[]> take(ChangedKeyspace keyspace, RowReader tables, int count) {
        for (int number = 0; number < count; number++) {
            require(keyspace.row(RowKeys.ofEntryPiece(number)), number);
            keyspace.rows().put(RowKeys.ofEntryPiece(number), null);
        }
        return IntStream.range(0, count)
                .mapToObj(number -> require(tables.get(RowKeys.ofEntryPiece(number)), number))
                .iterator();
    }

    private static byte[] require(@Nullable Versioned row, int number) {
        if (row == null)
            throw new CorruptStorageException("piece " + number + " of a large write is missing");
        return row.value().array();
    }
}
