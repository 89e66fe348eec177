package org.bellwether.machine.keyspace;

import java.util.function.Function;
import org.bellwether.api.Bytes;
import org.bellwether.api.Traits;
import org.bellwether.api.Versioned;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.ItemFields;
import org.bellwether.machine.rows.RowKeys;
import org.jspecify.annotations.Nullable;

/// The [Traits] of one key, in a row beside the key's own.
///
/// @param serial of its [LeaseRow]; 0 without one
/// @param number of the key among those of its lease
public record TraitsRow(Traits traits, long serial, int number) {
    /// Looks for no row in a cluster that has no traits.
    private static @Nullable TraitsRow find(Keyspace keyspace, Bytes rowKey) {
        if (keyspace.catalog().coordination.traits() == 0) return null;
        return decodeIfAny(keyspace.row(RowKeys.ofTraits(rowKey)));
    }

    /// Returns whether a key of database 0 has a lease. It may block.
    public static boolean isLeased(Catalog catalog, Function<Bytes, @Nullable Versioned> rows,
            Bytes key) {
        if (catalog.coordination.leases() == 0) return false;
        var row = decodeIfAny(rows.apply(RowKeys.ofTraits(catalog.rowKey(0, key))));
        return row != null && row.serial != 0;
    }

    /// Returns the lease of a key; null if it has none.
    public static @Nullable LeaseRow leaseOf(Keyspace keyspace, int database, Bytes key) {
        if (keyspace.catalog().coordination.leases() == 0) return null;
        var row = find(keyspace, keyspace.catalog().rowKey(database, key));
        return row == null || row.serial == 0 ? null : LeaseRow.find(keyspace, row.traits.lease());
    }

    private static @Nullable TraitsRow decodeIfAny(@Nullable Versioned row) {
        return row == null ? null : decode(row);
    }

    FieldWriter encode() {
        return ItemFields.write(new FieldWriter(64), traits).i64(serial).i32(number);
    }

    static TraitsRow decode(Versioned row) {
        var in = new FieldReader(row.value().array());
        return new TraitsRow(ItemFields.readTraits(in), in.i64(), in.i32());
    }

    static Traits traitsOf(Keyspace keyspace, Bytes rowKey) {
        var row = find(keyspace, rowKey);
        return row == null ? Traits.NONE : row.traits;
    }

    static void remove(ChangedKeyspace keyspace, Bytes rowKey) {
        var row = find(keyspace, rowKey);
        if (row == null) return;
        if (row.serial != 0) row.detach(keyspace, rowKey);
        keyspace.rows().put(RowKeys.ofTraits(rowKey), null);
        count(keyspace, -1);
    }

    private void detach(ChangedKeyspace keyspace, Bytes rowKey) {
        var lease = LeaseRow.find(keyspace, traits.lease());
        int freed = number;
        // A key of a flushed database can outlive its lease.
        if (lease != null && lease.serial() == serial) {
            freed = lease.keys() - 1;
            var lastKey = lease.keyAt(keyspace, freed);
            if (freed != number)
                new TraitsRow(traitsOf(keyspace, lastKey), serial, number).store(keyspace, lastKey);
            lease.countKey(keyspace, rowKey, -1);
        }
        keyspace.rows().put(RowKeys.ofLeasedKey(serial, freed), null);
    }

    /// Gives traits to a key that has none. A lease that does not exist is left out.
    static void add(ChangedKeyspace keyspace, Bytes rowKey, Traits traits) {
        var lease = traits.lease() == Traits.NO_LEASE
                ? null
                : LeaseRow.find(keyspace, traits.lease());
        if (lease == null) {
            new TraitsRow(new Traits(Traits.NO_LEASE, traits.contentType(),
                    traits.contentEncoding()), 0, 0).store(keyspace, rowKey);
        } else {
            new TraitsRow(traits, lease.serial(), lease.keys()).store(keyspace, rowKey);
            lease.countKey(keyspace, rowKey, 1);
        }
        count(keyspace, 1);
    }

    private void store(ChangedKeyspace keyspace, Bytes rowKey) {
        var rows = keyspace.rows();
        rows.putOwn(RowKeys.ofTraits(rowKey), encode());
        if (serial == 0) return;
        rows.put(RowKeys.ofLeasedKey(serial, number), ChangedRows.ownRow(rowKey, Versioned.NEVER));
    }

    private static void count(ChangedKeyspace keyspace, int added) {
        var catalog = keyspace.rows().editCatalog();
        catalog.coordination = catalog.coordination.withMoreTraits(added);
    }
}
