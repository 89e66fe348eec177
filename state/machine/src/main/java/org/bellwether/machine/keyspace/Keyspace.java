package org.bellwether.machine.keyspace;

import java.util.List;
import java.util.function.LongSupplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.api.WatchEvent;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// The keys of all databases at one moment of cluster time. Expired keys are absent, whether their rows were deleted or not.
public interface Keyspace {
    @Nullable
    Versioned row(Bytes rowKey);

    Catalog catalog();

    /// Returns the version of the state machine's rules in effect.
    int rulesVersion();

    Stamp now();

    Revision revision();

    /// Returns the revision that the next change gets.
    default Revision nextRevision() {
        return revision().next();
    }

    /// Returns the number of keys in a database, as defined for [org.bellwether.api.Read.Size].
    long size(int database);

    /// Called if a result may depend on [#now] in a way that [#stored] does not show.
    default void timeSeen() {}

    /// Called if a result would be different after a deadline that no row has, such as that of a hash field.
    default void deadlineSeen(long deadline) {}

    /// Called before the pieces of a string are joined. Nothing else counts those that the same
    /// entry has written.
    default void beforeJoin(int bytes) {}

    /// Returns the row of a key, with its deadline; null if the key is absent or has expired.
    default @Nullable Versioned stored(int database, Bytes key) {
        if (database != 0 && !catalog().hasSpaces()) return null;
        var row = row(catalog().rowKey(database, key));
        return row == null || now().isPast(row.expires()) ? null : row;
    }

    /// Returns a stored row as clients see it. A collection has an empty value.
    default @Nullable Versioned shown(@Nullable Versioned row) {
        if (row == null) return null;
        return now().shown(CollectionRow.isIn(row)
                ? new Versioned(Bytes.EMPTY, row.created(), row.modified(), -row.version(),
                        row.expires())
                : row);
    }

    /// Removes the note of an earlier command and returns its content, if it is about this row of
    /// this key; otherwise null.
    default @Nullable Object takeNote(Location key, Versioned row) {
        return null;
    }

    /// Returns the estimate for the HyperLogLog in a key, or an earlier one for the same bytes.
    default long cardinality(int database, Bytes key, LongSupplier estimate) {
        return estimate.getAsLong();
    }

    /// Whether a row with this deadline has expired.
    default boolean isPast(long deadline) {
        return now().isPast(deadline);
    }

    /// Returns the oldest revision at which a range can be read; null if its history is not kept.
    default @Nullable Revision oldestRevisionOf(KeyRange range) {
        return catalog().histories().completeAfter(range);
    }

    /// Returns the changes that the history has, and that are in no [HistoryPage] yet.
    default List<WatchEvent> unstoredHistory() {
        return List.of();
    }

    /// Whether keys have changed since [#revision], because a command is under way.
    default boolean hasOpenRevision() {
        return false;
    }

    /// Returns the value of a row that another row refers to.
    default Bytes required(Bytes rowKey) {
        var row = row(rowKey);
        if (row == null) throw new CorruptStorageException("the row '" + rowKey + "' is missing");
        return row.value();
    }

    default @Nullable Versioned blockRow(long id) {
        return row(RowKeys.ofBlock(id));
    }

    /// Returns the bytes of a block, or of a row of [Garbage].
    default byte[] block(long id) {
        var row = blockRow(id);
        if (row == null) throw missingBlock(id);
        return row.value().array();
    }

    static CorruptStorageException missingBlock(long id) {
        return new CorruptStorageException("block " + id + " of a collection is missing");
    }

    /// Whether the key may have changed after a revision, although it looks as it did then. Only
    /// the keys of a write know their `HiddenChanges`.
    default boolean hasHiddenChange(Location key, Revision since) {
        return false;
    }
}
