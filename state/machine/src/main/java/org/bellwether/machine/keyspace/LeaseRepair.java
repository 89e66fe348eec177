package org.bellwether.machine.keyspace;

import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.fields.FieldReader;
import org.bellwether.machine.rows.CoordinationCounts;
import org.bellwether.machine.rows.RowKeys;
import org.jspecify.annotations.Nullable;

/// Makes the rows of leases and traits in salvaged tables agree with each other and with the keys.
final class LeaseRepair {
    static final Bytes LEASES = RowKeys.kindOf(RowKeys.ofLease(0));
    static final Bytes TRAITS = RowKeys.ofTraits(Bytes.EMPTY);
    private static final Bytes SLOTS = RowKeys.kindOf(RowKeys.ofLeaseSlot(0));
    private static final Bytes LEASED_KEYS = RowKeys.kindOf(RowKeys.ofLeasedKey(0, 0));

    private final ScratchRows rows;
    private final KeyDoubts doubts;
    private long lastSerial;
    private int leases;
    private long traits;

    LeaseRepair(ScratchRows rows, KeyDoubts doubts) {
        this.rows = rows;
        this.doubts = doubts;
    }

    /// Deletes the keys whose lease is lost, because such a lock would never be released.
    void dropKeysWithoutLease() {
        rows.forEach(LEASED_KEYS, (link, row) -> {
            var traitsKey = RowKeys.ofTraits(row.value());
            if (rows.get(traitsKey) == null && doubts.mayBeLost(traitsKey)) {
                if (!doubts.isDoubtful(link)) rows.put(row.value(), null);
                doubts.suspectRow(row.value());
            }
        });
        rows.forEach(TRAITS, (traitsKey, row) -> {
            var rowKey = RowKeys.subjectOf(traitsKey);
            var stored = TraitsRow.decode(row);
            boolean isOrphan = stored.serial() != 0 && leaseOf(stored) == null;
            if (isOrphan) rows.put(rowKey, null);
            if (rows.get(rowKey) == null || doubts.isDoubtful(traitsKey)) doubts.suspectRow(rowKey);
        });
    }

    private @Nullable LeaseRow leaseOf(TraitsRow key) {
        var row = rows.get(RowKeys.ofLease(key.traits().lease()));
        var lease = row == null ? null : LeaseRow.decode(key.traits().lease(), row);
        return lease != null && lease.serial() == key.serial() ? lease : null;
    }

    /// Numbers the leases and their keys again, and returns the counts for the catalog.
    CoordinationCounts renumber(CoordinationCounts before) {
        rows.deleteAll(SLOTS);
        rows.deleteAll(LEASED_KEYS);
        rows.forEach(LEASES, (rowKey, row) -> {
            var id = RowKeys.subjectOf(rowKey);
            var old = LeaseRow.decode(new FieldReader(id.array()).i64(), row);
            rows.putOwn(RowKeys.ofLeaseSlot(leases), id);
            store(new LeaseRow(old.id(), old.serial(), old.ttlMillis(), old.owner(), leases++, 0,
                    0));
            lastSerial = Math.max(lastSerial, old.serial());
        });
        rows.forEach(TRAITS, this::attach);
        return new CoordinationCounts(Math.max(lastSerial, before.lastSerial()), leases, traits,
                before.outcomesUntil());
    }

    private void attach(Bytes traitsKey, Versioned row) {
        var rowKey = RowKeys.subjectOf(traitsKey);
        var key = rows.get(rowKey);
        if (key == null || !Items.isString(key)) {
            rows.put(traitsKey, null);
            return;
        }
        traits++;
        var old = TraitsRow.decode(row);
        var lease = leaseOf(old);
        if (lease == null) return;
        rows.putOwn(traitsKey, Bytes.wrap(
                new TraitsRow(old.traits(), old.serial(), lease.keys()).encode().toBytes()));
        rows.putOwn(RowKeys.ofLeasedKey(lease.serial(), lease.keys()), rowKey);
        store(new LeaseRow(lease.id(), lease.serial(), lease.ttlMillis(), lease.owner(),
                lease.slot(), lease.keys() + 1, lease.keyBytes() + rowKey.length()));
    }

    private void store(LeaseRow lease) {
        rows.putOwn(RowKeys.ofLease(lease.id()), Bytes.wrap(lease.encode().toBytes()));
    }
}
