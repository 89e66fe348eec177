package org.bellwether.machine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.bellwether.api.Bytes;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Traits;
import org.bellwether.api.Versioned;
import org.bellwether.contract.NodeLimits;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.Items;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.keyspace.LeaseRow;
import org.bellwether.machine.mutation.KeyMutator;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.tree.Work;
import org.jspecify.annotations.Nullable;

/// Executes a [LeaseEdit] on the leader. The time is no matter of the tables: the node counts it.
record LeaseExecution(ChangedKeyspace keyspace, KeyMutator keys, Work work) {
    /// Deleting a key, with the rows that attach it.
    private static final int KEY_STEPS = 100;
    /// Reading the two rows of a lease.
    private static final int LEASE_STEPS = 20;

    Outcome perform(LeaseEdit edit) {
        var lease = LeaseRow.find(keyspace, edit.id());
        var absent = new Outcome.Refused(new Refusal.NoLease(edit.id()));
        return switch (edit) {
            case LeaseEdit.Grant grant -> lease == null
                    ? grant(grant)
                    : new Outcome.Refused(new Refusal.Conflict("a lease has this ID already"));
            case LeaseEdit.Renew renewal -> outcomeOf(renewal, lease, keyspace.revision());
            case LeaseEdit.Describe(var _, var user) ->
                lease != null && LeaseRow.mayRenew(user, lease.owner()) ? describe(lease) : absent;
            case LeaseEdit.Enumerate(var user) -> enumerate(user);
            case LeaseEdit.Revoke(var _, var user) -> {
                if (lease == null || !lease.isUsableBy(user)) yield absent;
                end(lease, Mutation.Delete::new);
                yield applied(new Result.Leased(lease.id(), lease.ttlMillis(), 0, List.of()));
            }
            case LeaseEdit.End(var _, long serial) -> {
                if (lease != null && lease.serial() == serial) end(lease, Mutation.Lapse::new);
                yield applied(Result.Done.DONE);
            }
        };
    }

    /// @param lease null if there is none with the renewal's ID
    static Outcome outcomeOf(LeaseEdit.Renew renewal, @Nullable LeaseRow lease, Revision at) {
        if (lease == null || !LeaseRow.mayRenew(renewal.user(), lease.owner()))
            return new Outcome.Refused(new Refusal.NoLease(renewal.id()));
        return new Outcome.Applied(leased(lease, List.of()), at);
    }

    private Outcome grant(LeaseEdit.Grant grant) {
        int leases = keyspace.catalog().coordination().leases();
        if (leases >= NodeLimits.LEASES_MAX) {
            return new Outcome.Refused(
                    new Refusal.OverLimit("cluster", leases + 1L, NodeLimits.LEASES_MAX, "leases"));
        }
        long id = grant.id() == Traits.NO_LEASE ? LeaseRow.newId(keyspace) : grant.id();
        keys.apply(
                new Mutation.GrantLease(new LeaseEdit.Grant(id, grant.ttlMillis(), grant.owner())));
        return applied(new Result.Leased(id, grant.ttlMillis(), grant.ttlMillis(), List.of()));
    }

    private Outcome enumerate(String user) {
        var found = new ArrayList<Result>();
        for (int slot = 0; slot < keyspace.catalog().coordination().leases(); slot++) {
            work.add(LEASE_STEPS);
            var lease = LeaseRow.find(keyspace, LeaseRow.idAt(keyspace, slot));
            if (lease != null && lease.isUsableBy(user))
                found.add(new Result.Leased(lease.id(), lease.ttlMillis(), 0, List.of()));
        }
        return applied(new Result.Batch(found));
    }

    /// Returns why a key cannot get this lease, or null. The end of a lease must fit into one write.
    ///
    /// @param current the key's row
    static @Nullable Refusal refusalToAttach(Keyspace keyspace, Bytes key,
            @Nullable Versioned current, long id) {
        if (id == Traits.NO_LEASE) return null;
        var lease = LeaseRow.find(keyspace, id);
        if (lease == null) return new Refusal.NoLease(id);
        if (current != null && Items.of(keyspace, key, current, 0).traits().lease() == id)
            return null;
        if (lease.keys() >= NodeLimits.LEASE_KEYS_MAX)
            return new Refusal.OverLimit("lease", lease.keys() + 1L, NodeLimits.LEASE_KEYS_MAX,
                    "keys");
        long bytes = (long) lease.keyBytes() + key.length();
        return bytes <= NodeLimits.LEASE_KEY_BYTES_MAX
                ? null
                : new Refusal.OverLimit("lease", bytes, NodeLimits.LEASE_KEY_BYTES_MAX,
                        "bytes of keys");
    }

    private Outcome describe(LeaseRow lease) {
        return applied(leased(lease, keysOf(lease).stream().filter(key -> key.database() == 0)
                .map(Location::key).sorted().toList()));
    }

    /// Leaves out the keys of flushed databases.
    private List<Location> keysOf(LeaseRow lease) {
        var catalog = keyspace.catalog();
        var found = new ArrayList<Location>(lease.keys());
        for (int number = 0; number < lease.keys(); number++) {
            work.add(KEY_STEPS);
            var rowKey = lease.keyAt(keyspace, number);
            int database = catalog.databaseOf(rowKey);
            if (database != Catalog.NO_DATABASE)
                found.add(new Location(database, catalog.keyOf(rowKey)));
        }
        return found;
    }

    private void end(LeaseRow lease, Function<Location, Mutation.Direct> removal) {
        var attached = keysOf(lease);
        attached.sort(Comparator.comparing(Location::key));
        // Without the lease, no key moves into the gap of another one.
        keys.apply(new Mutation.DropLease(lease.id()));
        boolean hasChanged = false;
        for (int i = 0; i < attached.size(); i++) {
            long touched = keyspace.touchedBytes();
            if (keys.apply(removal.apply(attached.get(i))) && !hasChanged) {
                hasChanged = true;
                giveUpFeedsBeyondLimit(attached.subList(i + 1, attached.size()));
            }
            work.add(KEY_STEPS);
            work.addBytes(keyspace.touchedBytes() - touched);
        }
        if (hasChanged) keys.advance();
    }

    /// A lease must be able to end, so feeds lose this revision if its copies are too large. The first
    /// key must be deleted already, because a consumer can acknowledge only a revision that exists.
    private void giveUpFeedsBeyondLimit(List<Location> remaining) {
        for (var name : keyspace.feeds().beyondLimitWithout(remaining))
            keys.apply(new Mutation.GiveUpFeed(name));
    }

    private static Result leased(LeaseRow lease, List<Bytes> itsKeys) {
        return new Result.Leased(lease.id(), lease.ttlMillis(), lease.ttlMillis(), itsKeys);
    }

    private Outcome applied(Result result) {
        return new Outcome.Applied(result, keyspace.revision());
    }
}
