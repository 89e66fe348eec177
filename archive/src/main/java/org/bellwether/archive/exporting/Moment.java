package org.bellwether.archive.exporting;

import java.util.function.Predicate;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.keyspace.WrittenRows;
import org.bellwether.redis.dump.RawValue;
import org.jspecify.annotations.Nullable;

/// The data of a node at one moment.
///
/// @param written   since the moment before
/// @param functions the code of all libraries
record Moment(KeyView keys, Keyspace keyspace, WrittenRows written,
        List<Bytes> functions) implements AutoCloseable {
    /// Receives a key with its row.
    @FunctionalInterface
    interface KeyVisitor {
        void visit(int database, Bytes key, RawValue value);
    }

    Catalog catalog() {
        return keys.catalog();
    }

    /// Visits the keys of all databases, expired ones too.
    void forEach(KeyVisitor visitor) {
        for (int i = 0; i < Limits.DATABASES; i++) {
            int database = i;
            keys.scanAll(database, Bytes.EMPTY, Bytes.EMPTY, (key, row) -> {
                visitor.visit(database, key, RawValue.of(keyspace, row));
                return true;
            });
        }
    }

    /// Whether a key has such a value. It stops at the first one.
    boolean hasAny(Predicate<RawValue> test) {
        boolean[] isFound = {false};
        for (int database = 0; database < Limits.DATABASES && !isFound[0]; database++) {
            keys.scanAll(database, Bytes.EMPTY, Bytes.EMPTY,
                    (_, row) -> {
                        isFound[0] = test.test(RawValue.of(keyspace, row));
                        return !isFound[0];
                    });
        }
        return isFound[0];
    }

    /// Returns null unless the row is a key of one of the databases.
    @Nullable
    RawValue valueIn(Bytes rowKey) {
        var row = catalog().databaseOf(rowKey) == Catalog.NO_DATABASE ? null : keyspace.row(rowKey);
        return row == null ? null : RawValue.of(keyspace, row);
    }

    @Override
    public void close() {
        keys.close();
    }
}
