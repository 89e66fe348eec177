package org.bellwether.machine.keyspace;

import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.fields.FieldReader;
import org.bellwether.machine.rows.KeptTotals;
import org.bellwether.machine.rows.RowKeys;

/// Keeps those [KeptPops] of salvaged tables that can still return to their queues.
final class KeptPopsRepair {
    private static final Bytes QUEUES = RowKeys.ofQueue(Bytes.EMPTY);
    private static final Bytes NAMES = RowKeys.kindOf(RowKeys.ofQueueName(0));

    private final ScratchRows rows;
    private final KeyDoubts doubts;
    private KeptTotals totals = KeptTotals.NONE;
    private boolean isComplete;

    KeptPopsRepair(ScratchRows rows, KeyDoubts doubts) {
        this.rows = rows;
        this.doubts = doubts;
    }

    /// Corrects the rows and the catalog's totals.
    ///
    /// @return false if pops may be lost
    boolean run(Catalog catalog, boolean isCatalogCurrent) {
        isComplete = isCatalogCurrent && catalog.kept.pops() == 0
                || Stream.of(RowKeys.KEPT_POPS, QUEUES, NAMES).noneMatch(doubts::mayHaveLostRows);
        boolean hasPops = keepTree(RowKeys.KEPT_POPS);
        if (hasPops) {
            keepTree(RowKeys.KEPT_MEMBERS);
            countPops(catalog);
        } else {
            rows.put(RowKeys.KEPT_MEMBERS, null);
        }
        rows.forEach(QUEUES, (queueKey, row) -> {
            var rowKey = RowKeys.subjectOf(queueKey);
            long serial = serialIn(row);
            var name = rows.get(RowKeys.ofQueueName(serial));
            if (hasPops && name != null && name.value().equals(rowKey)) {
                totals = totals.withQueue(serial, rowKey);
            } else {
                rows.put(queueKey, null);
                doubts.suspectRow(rowKey);
            }
        });
        rows.forEach(NAMES, (nameKey, name) -> {
            var queue = rows.get(RowKeys.ofQueue(name.value()));
            if (queue != null && RowKeys.ofQueueName(serialIn(queue)).equals(nameKey)) return;
            rows.put(nameKey, null);
            doubts.suspectRow(name.value());
        });
        catalog.kept = totals;
        return isComplete;
    }

    private static long serialIn(Versioned queue) {
        return new FieldReader(queue.value().array()).i64();
    }

    private boolean keepTree(Bytes rowKey) {
        var root = rows.get(rowKey);
        if (root == null) return false;
        if (!doubts.isDoubtful(rowKey) && new TreeAudit(rows, doubts).claim(rowKey, root))
            return true;
        rows.put(rowKey, null);
        isComplete = false;
        return false;
    }

    /// A new queue must not get the serial number of a lost one, or it would get its elements.
    private void countPops(Catalog catalog) {
        var tables = rows.tables();
        var keyspace = ChangedKeyspace.forDryRun(tables, catalog, tables.metadata().stamp());
        var cursor = new HiddenTree(keyspace, RowKeys.KEPT_POPS).tree.at(0);
        for (; cursor.isValid(); cursor.next()) {
            var pop = cursor.value();
            long lastSerial = totals.lastSerial();
            for (var part : StoredPop.partsIn(pop, false))
                lastSerial = Math.max(lastSerial, part.serial());
            totals = new KeptTotals(totals.pops() + 1, totals.bytes() + pop.length, lastSerial, 0);
        }
    }
}
