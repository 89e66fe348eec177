package org.bellwether.machine.keyspace;

import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.fields.FieldReader;
import org.bellwether.machine.rows.CoordinationCounts;
import org.bellwether.machine.rows.RowKeys;
import org.jspecify.annotations.Nullable;

/// Makes the rows of leases consistent in salvaged tables, from which any row may be missing.
///
/// A lease with one key has four rows. The first two are facts, and the others are indexes of them:
///
/// | Row | Key | Value |
/// |---|---|---|
/// | [LeaseRow] | lease ID | its serial number, its slot, and the count of its keys |
/// | [TraitsRow] | the key | its lease's ID and serial number, and its number in that lease |
/// | slot | 0, 1, … for all leases | the lease ID |
/// | link | serial number, and 0, 1, … for its keys | the key |
///
/// After [#dropKeysWithoutLease] and [#renumber], every traits row belongs to a string that exists,
/// every leased key has its lease, and slots and links are numbered without holes. A key that is
/// deleted here, or whose traits may be wrong, becomes *suspect* in [KeyDoubts], so that the
/// operator learns of it.
final class LeaseRepair {
    static final Bytes LEASES = RowKeys.kindOf(RowKeys.ofLease(0));
    static final Bytes TRAITS = RowKeys.ofTraits(Bytes.EMPTY);
    private static final Bytes SLOTS = RowKeys.kindOf(RowKeys.ofLeaseSlot(0));
    private static final Bytes LINKS = RowKeys.kindOf(RowKeys.ofLeasedKey(0, 0));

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
        rows.forEach(LINKS, this::dropKeyIfTraitsAreLost);
        rows.forEach(TRAITS, this::dropKeyIfLeaseIsLost);
    }

    /// Without its traits, only the link shows that a key has a lease. If the link itself may be
    /// outdated, the key may have left the lease, and stays.
    private void dropKeyIfTraitsAreLost(Bytes linkKey, Versioned link) {
        var rowKey = link.value();
        var traitsKey = RowKeys.ofTraits(rowKey);
        if (rows.get(traitsKey) != null || !doubts.mayBeLost(traitsKey)) return;
        if (!doubts.isDoubtful(linkKey)) rows.put(rowKey, null);
        doubts.suspectRow(rowKey);
    }

    private void dropKeyIfLeaseIsLost(Bytes traitsKey, Versioned row) {
        var rowKey = RowKeys.subjectOf(traitsKey);
        var stored = TraitsRow.decode(row);
        boolean isLeased = stored.serial() != 0;
        if (isLeased && leaseOf(stored) == null) rows.put(rowKey, null);
        if (rows.get(rowKey) == null || doubts.isDoubtful(traitsKey)) doubts.suspectRow(rowKey);
    }

    /// Returns null also if the ID belongs to another lease, which was granted under the same ID.
    private @Nullable LeaseRow leaseOf(TraitsRow key) {
        var row = rows.get(RowKeys.ofLease(key.traits().lease()));
        var lease = row == null ? null : LeaseRow.decode(key.traits().lease(), row);
        return lease != null && lease.serial() == key.serial() ? lease : null;
    }

    /// Builds the slots and links from the facts, and returns the counts for the catalog. Call it
    /// after all corrupt keys are deleted.
    CoordinationCounts renumber(CoordinationCounts before) {
        rows.deleteAll(SLOTS);
        rows.deleteAll(LINKS);
        rows.forEach(LEASES, this::assignSlot);
        rows.forEach(TRAITS, this::attach);
        return new CoordinationCounts(Math.max(lastSerial, before.lastSerial()), leases, traits,
                before.outcomesUntil());
    }

    /// Gives a lease the next slot, and no keys.
    private void assignSlot(Bytes leaseKey, Versioned row) {
        var id = RowKeys.subjectOf(leaseKey);
        var old = LeaseRow.decode(new FieldReader(id.array()).i64(), row);
        int slot = leases++;
        rows.putOwn(RowKeys.ofLeaseSlot(slot), id);
        store(new LeaseRow(old.id(), old.serial(), old.ttlMillis(), old.owner(), slot, 0, 0));
        lastSerial = Math.max(lastSerial, old.serial());
    }

    /// Links a key to its lease, under the next number. Deletes traits that have no string.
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
