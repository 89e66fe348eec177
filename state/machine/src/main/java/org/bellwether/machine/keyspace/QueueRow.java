package org.bellwether.machine.keyspace;

import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.machine.keyspace.ChangedKeyspace.RowValue;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.machine.rows.ValueType;
import org.jspecify.annotations.Nullable;

/// Ties [KeptPops] to their queue, a list or a sorted set. It outlives the queue's key, which goes
/// with the last element.
///
/// Pops name only the serial number, and a second row leads from there to the key. So a queue is
/// renamed or deleted in constant time: a pop whose number leads nowhere is dropped in place of its
/// return.
///
/// @param rowKey   of the queue
/// @param deadline the last that the queue has had
public record QueueRow(Bytes rowKey, long serial, long deadline, long pops, ValueType type) {
    private static @Nullable QueueRow of(Keyspace keyspace, Bytes rowKey) {
        if (!keyspace.catalog().kept.mayHaveQueue(rowKey)) return null;
        var row = keyspace.row(RowKeys.ofQueue(rowKey));
        if (row == null) return null;
        var in = new FieldReader(row.value().array());
        return new QueueRow(rowKey, in.i64(), in.i64(), in.i64(),
                in.isAtEnd() ? ValueType.LIST : ValueType.ZSET);
    }

    static @Nullable QueueRow of(Keyspace keyspace, Location key) {
        return keyspace.catalog().kept.filter() == 0 ? null : of(keyspace, rowKey(keyspace, key));
    }

    private static Bytes rowKey(Keyspace keyspace, Location key) {
        return keyspace.catalog().rowKey(key.database(), key.key());
    }

    /// Returns null if the queue was deleted.
    static @Nullable QueueRow withSerial(Keyspace keyspace, long serial) {
        var name = keyspace.row(RowKeys.ofQueueName(serial));
        return name == null ? null : of(keyspace, name.value());
    }

    /// Returns null if the queue has expired, or its database was flushed.
    @Nullable
    Location locationIn(Keyspace keyspace) {
        int database = keyspace.catalog().databaseOf(rowKey);
        return database == Catalog.NO_DATABASE || keyspace.isPast(deadline)
                ? null
                : new Location(database, keyspace.catalog().keyOf(rowKey));
    }

    /// Counts a new pop of a queue, and returns the queue's serial number.
    static long addPop(ChangedKeyspace keyspace, TakenElements taken) {
        var key = taken.key();
        var queue = of(keyspace, key);
        if (queue == null) {
            queue = new QueueRow(rowKey(keyspace, key), keyspace.catalog().kept.lastSerial() + 1,
                    taken.deadline(), 0, taken.origin().type());
            queue.storeName(keyspace);
        }
        queue.countPops(keyspace, 1);
        return queue.serial;
    }

    void countPops(ChangedKeyspace keyspace, long added) {
        if (pops + added > 0) {
            new QueueRow(rowKey, serial, deadline, pops + added, type).store(keyspace);
        } else {
            remove(keyspace);
        }
    }

    /// Makes sure that no element returns that was popped from this key so far.
    public static void discard(ChangedKeyspace keyspace, Location key) {
        var queue = of(keyspace, key);
        if (queue != null) queue.remove(keyspace);
    }

    /// Lets the elements that were popped from one key return to another, in place of its own.
    public static void move(ChangedKeyspace keyspace, Location from, Location to) {
        discard(keyspace, to);
        var queue = of(keyspace, from);
        if (queue == null) return;
        queue.remove(keyspace);
        var moved = new QueueRow(rowKey(keyspace, to), queue.serial, queue.deadline, queue.pops,
                queue.type);
        moved.storeName(keyspace);
        moved.store(keyspace);
    }

    /// Follows the type and the deadline of a key that is written.
    static void onWrite(ChangedKeyspace keyspace, Bytes rowKey, RowValue value, long deadline) {
        var queue = of(keyspace, rowKey);
        if (queue == null) return;
        if (keyspace.isPast(queue.deadline) || keyspace.isPast(deadline) || !value.isCollection()
                || CollectionRow.decode(value.bytes()).type() != queue.type) {
            queue.remove(keyspace);
        } else if (deadline != queue.deadline) {
            new QueueRow(rowKey, queue.serial, deadline, queue.pops, queue.type).store(keyspace);
        }
    }

    private void store(ChangedKeyspace keyspace) {
        var out = new FieldWriter(3 * Long.BYTES + 1).i64(serial).i64(deadline).i64(pops);
        keyspace.rows().putOwn(RowKeys.ofQueue(rowKey), type == ValueType.LIST ? out : out.u8(1));
    }

    private void storeName(ChangedKeyspace keyspace) {
        keyspace.rows().put(RowKeys.ofQueueName(serial),
                ChangedRows.ownRow(rowKey, Versioned.NEVER));
        var catalog = keyspace.rows().editCatalog();
        catalog.kept = catalog.kept.withQueue(serial, rowKey);
    }

    private void remove(ChangedKeyspace keyspace) {
        keyspace.rows().put(RowKeys.ofQueue(rowKey), null);
        keyspace.rows().put(RowKeys.ofQueueName(serial), null);
    }
}
