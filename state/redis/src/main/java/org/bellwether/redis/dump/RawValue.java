package org.bellwether.redis.dump;

import java.util.Objects;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.keyspace.LargeStrings;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.tree.Block;
import org.bellwether.machine.tree.TreeReader;
import org.bellwether.redis.hash.HashField;
import org.bellwether.redis.hash.StoredHash;
import org.bellwether.redis.stream.RawStream;
import org.jspecify.annotations.Nullable;

/// The value of a key as its row has it, whatever has expired, for readers of a whole view.
///
/// @param row        of the key
/// @param collection null for a string that is one row
public record RawValue(Keyspace keyspace, Versioned row, @Nullable CollectionRow collection) {
    public static RawValue of(Keyspace keyspace, Versioned row) {
        return new RawValue(keyspace, row,
                CollectionRow.isIn(row) ? CollectionRow.decode(row.value()) : null);
    }

    ValueType type() {
        return collection == null ? ValueType.STRING : collection.type();
    }

    byte[] string() {
        return (collection == null ? row.value() : LargeStrings.read(keyspace, row)).array();
    }

    TreeReader tree() {
        return new TreeReader(Objects.requireNonNull(collection).root(),
                id -> new Block(keyspace.block(id)));
    }

    RawStream stream() {
        return new RawStream(tree(), Objects.requireNonNull(collection).numbers());
    }

    boolean expires() {
        return row.expires() != Versioned.NEVER;
    }

    long expiresMillis() {
        return keyspace.now().expiryOf(row.expires());
    }

    /// Whether it is a stream that no RDB file can bring to all servers. This reads its entries.
    public boolean isAmbiguousStream() {
        if (type() != ValueType.STREAM) return false;
        boolean[] isFound = {false};
        stream().forEachEntry(entry -> isFound[0] |= StreamDumper.isAmbiguous(entry));
        return isFound[0];
    }

    /// Whether it is a hash with a field that expires.
    public boolean hasFieldDates() {
        return type() == ValueType.HASH && StoredHash.earliestDate(tree()) != HashField.NEVER;
    }
}
