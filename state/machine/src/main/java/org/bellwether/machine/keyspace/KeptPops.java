package org.bellwether.machine.keyspace;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.Versioned;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.PopId;
import org.bellwether.machine.keyspace.ChangedKeyspace.Location;
import org.bellwether.machine.keyspace.ChangedKeyspace.RowValue;
import org.bellwether.machine.tree.Block;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.Work;
import org.jspecify.annotations.Nullable;

/// The popped elements that may not have reached their clients (ADR 32). They are in one tree, by
/// [PopId], because the loop cannot scan rows, and neighbouring pops then share a block.
public final class KeptPops {
    private final StagedBlocks blocks;
    private final Tree tree;

    /// The elements that a pop takes from a list.
    ///
    /// @param deadline of the list
    /// @param elements beginning at that end
    public record Taken(PopId id, Location key, long deadline, boolean isLeft,
            List<byte[]> elements) {}

    /// A kept pop without its elements.
    ///
    /// @param poppedMillis see [org.bellwether.storage.Stamp#elapsedMillis]
    public record Summary(PopId id, long poppedMillis) {}

    private record Header(long serial, long poppedMillis, boolean isLeft) {
        static final int BYTES = 2 * Long.BYTES + 1;

        static Header read(FieldReader in) {
            return new Header(in.i64(), in.i64(), in.bool());
        }
    }

    private KeptPops(Keyspace keyspace) {
        var root = keyspace.row(RowKeys.KEPT_POPS);
        this.blocks = new StagedBlocks(keyspace, new Work(Long.MAX_VALUE));
        this.tree = blocks.tree(root == null ? Block.EMPTY : new Block(root.value().array()));
    }

    private void store(ChangedKeyspace keyspace) {
        if (!tree.isChanged()) return;
        blocks.commit(keyspace);
        keyspace.rows().put(RowKeys.KEPT_POPS, tree.size() == 0
                ? null
                : ChangedRows.ownRow(Bytes.wrap(tree.root().array()), Versioned.NEVER));
    }

    /// Keeps the elements of a pop, in place of any with the same ID.
    public static void add(ChangedKeyspace keyspace, Taken pop) {
        var kept = new KeptPops(keyspace);
        if (pop.elements.isEmpty()) return;
        int bytes = Header.BYTES;
        for (var element : pop.elements)
            bytes += Integer.BYTES + element.length;
        var out = new FieldWriter(bytes).i64(QueueRow.addPop(keyspace, pop.key, pop.deadline))
                .i64(keyspace.now().elapsedMillis()).bool(pop.isLeft);
        for (var element : pop.elements)
            out.bytes(element);
        var replaced = kept.tree.put(pop.id.encode(), out.toBytes());
        kept.store(keyspace);
        var catalog = keyspace.rows().editCatalog();
        catalog.kept = catalog.kept.withPop(bytes);
        if (replaced != null) onRemoved(keyspace, List.of(replaced), false);
    }

    /// Removes those of the pops that are kept.
    ///
    /// @param returns whether their elements go back into their lists, at a revision for each pop
    public static void release(ChangedKeyspace keyspace, List<PopId> ids, boolean returns) {
        var kept = new KeptPops(keyspace);
        var removed = new ArrayList<byte[]>(ids.size());
        for (var id : ids) {
            var pop = kept.tree.remove(id.encode());
            if (pop != null) removed.add(pop);
        }
        kept.store(keyspace);
        onRemoved(keyspace, removed, returns);
    }

    private static void onRemoved(ChangedKeyspace keyspace, List<byte[]> pops, boolean returns) {
        var popsBySerial = new TreeMap<Long, Integer>();
        long bytes = 0;
        for (var pop : pops) {
            var in = new FieldReader(pop);
            var header = Header.read(in);
            var queue = returns ? QueueRow.withSerial(keyspace, header.serial) : null;
            if (queue != null) pushBack(keyspace, queue, header.isLeft, in);
            popsBySerial.merge(header.serial, 1, Integer::sum);
            bytes += pop.length;
        }
        if (pops.isEmpty()) return;
        popsBySerial.forEach((serial, count) -> {
            var queue = QueueRow.withSerial(keyspace, serial);
            if (queue != null) queue.countPops(keyspace, -count);
        });
        var catalog = keyspace.rows().editCatalog();
        catalog.kept = catalog.kept.without(pops.size(), bytes);
    }

    private static void pushBack(ChangedKeyspace keyspace, QueueRow queue, boolean isLeft,
            FieldReader elements) {
        int database = keyspace.catalog().databaseOf(queue.rowKey());
        if (database == Catalog.NO_DATABASE || keyspace.isPast(queue.deadline())) return;
        var key = keyspace.catalog().keyOf(queue.rowKey());
        // A write of another type has removed the queue's row, so only wrong tables have one here.
        var row = keyspace.stored(database, key);
        if (row != null && !CollectionRow.isIn(row)) return;
        var before = row == null
                ? CollectionRow.empty(ValueType.LIST)
                : CollectionRow.decode(row.value());
        if (before.type() != ValueType.LIST) return;
        var blocks = new StagedBlocks(keyspace, new Work(Long.MAX_VALUE));
        var list = blocks.tree(before.root());
        for (long fromEnd = 0; !elements.isAtEnd(); fromEnd++)
            list.insert(isLeft ? fromEnd : list.size() - fromEnd, elements.bytes().array());
        blocks.commit(keyspace);
        keyspace.write(database, key, new RowValue(before.with(list).encode(), true),
                queue.deadline());
        keyspace.notifier().addEvent(new KeyEvent(database, key, ValueType.LIST.eventGroup(),
                isLeft ? "lpush" : "rpush", keyspace.nextRevision()));
        keyspace.advance();
    }

    /// Lists pops by descending IDs, so the newest of each node comes first.
    ///
    /// @param below    null to begin with the last one
    /// @param bytesMax for their elements; a larger pop is listed alone
    public static List<Summary> page(Keyspace keyspace, @Nullable PopId below, int popsMax,
            long bytesMax) {
        var tree = new KeptPops(keyspace).tree;
        var page = new ArrayList<Summary>();
        long bytes = 0;
        var cursor = tree.at((below == null ? tree.size() : tree.rank(below.encode())) - 1);
        for (; cursor.isValid() && page.size() < popsMax; cursor.previous()) {
            var pop = cursor.value();
            bytes += pop.length;
            if (bytes > bytesMax && !page.isEmpty()) break;
            page.add(new Summary(PopId.read(new FieldReader(cursor.key())),
                    Header.read(new FieldReader(pop)).poppedMillis));
        }
        return page;
    }
}
