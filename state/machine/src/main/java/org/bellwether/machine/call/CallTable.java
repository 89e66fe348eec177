package org.bellwether.machine.call;

import java.util.HashSet;
import org.bellwether.api.Bytes;
import org.bellwether.api.RedisSignature;
import org.bellwether.api.StoreCall;
import org.bellwether.fields.CallResolver;
import org.bellwether.fields.NamedCall;
import org.bellwether.jobs.QueueRole;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.CommandScope;
import org.jspecify.annotations.Nullable;

/// The calls of a state machine, and what it needs to know of the collections that they store. It
/// has no state, so any thread may use it.
public interface CallTable extends CallResolver {
    /// Returns the command with this [RedisSignature#name]; null if there is none.
    @Nullable
    CallDefinition find(String name);

    /// Returns what a collection of this type does when its timer is due; null if it sets none.
    @Nullable
    CollectionTimer timerOf(ValueType type);

    SortedSetLayout sortedSets();

    /// Returns how many entries of a stream are new to a group; -1 if there is no such group.
    long undeliveredEntries(CommandScope scope, Bytes key, Bytes group);

    /// Returns how many entries of a stream are new to its slowest group; 0 if it has no group.
    long streamBacklog(CommandScope scope, Bytes key);

    /// Returns the ID of a stream's last entry, as an argument for a call that waits for the next.
    Bytes lastEntryId(CommandScope scope, Bytes key);

    @Override
    default StoreCall resolve(NamedCall call) {
        var defined = require(call.name());
        return new StoreCall(call.pop() == null ? defined : new KeepingPop(defined, call.pop()),
                call.arguments(), call.isResp3());
    }

    default QueueRole roleOf(StoreCall call) {
        return (call.signature() instanceof CallDefinition known
                ? known
                : require(call.signature().name())).queueRole();
    }

    /// Returns the definition for a call, which a user of the `api` may have made with a signature
    /// of its own.
    ///
    /// @throws IllegalArgumentException if the call does not fit a definition
    default CallDefinition definitionOf(StoreCall call) {
        var given = call.signature() instanceof KeepingPop keeping
                ? keeping.pop()
                : call.signature();
        var defined = require(given.name());
        if (defined.equals(given)) return defined;
        // The decoder of each node must accept it.
        var resolved = resolve(NamedCall.of(call));
        if (given.writes() != defined.writes() || given.waitForm() != defined.waitForm()
                || given.onlyRemoves() != defined.onlyRemoves()
                || given.takesPayload() != defined.takesPayload()
                || !new HashSet<>(call.keys()).equals(new HashSet<>(resolved.keys())))
            throw new IllegalArgumentException("this is not the signature of " + given.name());
        return defined;
    }

    private CallDefinition require(String name) {
        var defined = find(name);
        if (defined == null) defined = PopRelease.named(name);
        if (defined == null && name.equals(TypedPut.PUT_TYPED.name())) defined = TypedPut.PUT_TYPED;
        if (defined == null) throw new IllegalArgumentException("no call is named " + name);
        return defined;
    }
}
