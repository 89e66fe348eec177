package org.bellwether.machine;

import org.bellwether.api.Adopt;
import org.bellwether.api.Command;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Traits;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.LeaseRow;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.tree.Work;
import org.jspecify.annotations.Nullable;

/// Executes an [Adopt] on the leader. A refusal leaves changes behind, which the caller takes back.
record Adoption(ChangedKeyspace keyspace, CommandExecutor execution, Work work) {
    /// A key with its rows of traits and its lease.
    private static final int KEY_STEPS = 100;

    Outcome perform(Adopt adopt) {
        var noted = execution.editNote(adopt.note());
        if (!(noted instanceof Outcome.Applied)) return noted;
        var leases = new LeaseExecution(keyspace, execution.keys(), work);
        for (var grant : adopt.leases()) {
            work.add(KEY_STEPS);
            if (LeaseRow.find(keyspace, grant.id()) == null
                    && leases.perform(grant) instanceof Outcome.Refused refused)
                return refused;
        }
        for (var change : adopt.changes()) {
            var refusal = perform(change);
            if (refusal != null) return new Outcome.Refused(refusal);
        }
        if (keyspace.hasOpenRevision()) execution.keys().advance();
        for (long id : adopt.ended())
            leases.perform(new LeaseEdit.Revoke(id, LeaseEdit.ANY_USER));
        if (adopt.parts() > 0 || adopt.revision().compareTo(keyspace.revision()) > 0)
            execution.keys().apply(new Mutation.SkipTo(adopt.revision()));
        // At the end of an import, a watch must be able to begin with the newest revision.
        if (adopt.note().value().isEmpty()) execution.keys().advance();
        return new Outcome.Applied(Result.Done.DONE, keyspace.revision());
    }

    private @Nullable Refusal perform(Adopt.KeyState change) {
        work.add(KEY_STEPS);
        var key = new Location(0, change.key());
        var value = change.value();
        if (value == null) {
            execution.keys().apply(new Mutation.Delete(key));
            return null;
        }
        work.addBytes(value.value().length());
        var current = keyspace.stored(0, key.key());
        var refusal = LeaseExecution.refusalToAttach(keyspace, key.key(), current, change.lease());
        if (refusal != null) return refusal;
        execution.keys().apply(new Mutation.PutWithTraits(
                execution.toMutation(0, new Command.Put(key.key(), value.value()), current),
                Traits.ofLease(change.lease())));
        execution.keys().apply(
                new Mutation.Backdate(key, value.created(), value.modified(), value.version()));
        return null;
    }
}
