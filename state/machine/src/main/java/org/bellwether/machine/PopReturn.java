package org.bellwether.machine;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.fields.PopId;
import org.bellwether.machine.keyspace.KeptMembers;
import org.bellwether.machine.keyspace.KeptPops;
import org.bellwether.machine.keyspace.TakenElements;
import org.bellwether.machine.keyspace.TakenElements.Origin;
import org.bellwether.machine.keyspace.ValueType;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.scope.Take;

/// Executes [PopRelease#RETURN_POPS]. Members go back as with `ZADD NX`, so the rules need not know
/// how a sorted set is stored.
final class PopReturn {
    /// Each member can change other blocks of a large set, and a write must stay within its limits.
    /// A pop with more stays kept, and the next call continues with it.
    private static final int MEMBERS_MAX = 1024;

    private final CommandExecutor execution;
    private final List<Take> takes = new ArrayList<>();
    private int membersLeft = MEMBERS_MAX;

    PopReturn(CommandExecutor execution) {
        this.execution = execution;
    }

    List<Take> takes() {
        return takes;
    }

    /// @return the number of pops that have returned
    long perform(List<PopId> ids) {
        int ended = 0;
        long returned = 0;
        for (; ended < ids.size(); ended++) {
            var parts = KeptPops.returnable(execution.keyspace(), ids.get(ended));
            if (!returnMembers(parts)) break;
            for (var part : parts)
                if (part.origin() != Origin.SORTED_SET) count(part, part.elements().size());
            if (!parts.isEmpty()) returned++;
        }
        execution.keys().apply(new Mutation.ReleasePops(ids.subList(0, ended), true));
        return returned;
    }

    /// @return false if some are left
    private boolean returnMembers(List<TakenElements> parts) {
        for (var part : parts) {
            if (part.origin() != Origin.SORTED_SET) continue;
            var members = part.elements().stream().limit(membersLeft).toList();
            membersLeft -= members.size();
            if (!members.isEmpty()) addMissing(part.with(members));
            if (members.size() < part.elements().size()) return false;
        }
        return true;
    }

    private void addMissing(TakenElements members) {
        var key = members.key().key();
        var calls = execution.calls();
        var outcome = calls.write(execution.keyspace(), members.key().database(), "zadd",
                members.elements().size(), scope -> {
                    // A write of another type has discarded the members, unless the tables are wrong.
                    var type = scope.keys().type(key);
                    if (type != null && type != ValueType.ZSET) return Result.Done.DONE;
                    count(members, calls.sortedSets().addMissing(scope, key, members.elements()));
                    scope.keys().restoreDeadline(key, members.deadline());
                    return Result.Done.DONE;
                });
        if (outcome instanceof Outcome.Refused(var why))
            throw new IllegalStateException("members cannot return: " + why);
        execution.keys().apply(new Mutation.CancelMembers(members.key(),
                members.elements().stream().map(KeptMembers::digestOf).toList()));
    }

    private void count(TakenElements part, long elements) {
        if (elements > 0)
            takes.add(new Take(part.key(), part.origin().type(), elements, Take.Fate.RETURNED));
    }
}
