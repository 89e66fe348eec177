package org.bellwether.machine.call;

import org.bellwether.api.RedisSignature;
import org.bellwether.api.Result;
import org.bellwether.api.StoreCall;
import org.bellwether.jobs.QueueRole;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.CommandScope;

/// A command that the state machine performs from its arguments. All methods are pure.
public interface CallDefinition extends RedisSignature {
    /// Reads and changes keys in the scope. The changes, the result and the counted work are rules of
    /// the state machine: they must be the same on all nodes, and in all later programs.
    ///
    /// @throws RefusalException then none of the changes count
    Result perform(StoreCall call, CommandScope scope);

    /// Whether the command is refused while the data exceeds `maxmemory`.
    default boolean isLimitedByMaxmemory() {
        return !onlyRemoves();
    }

    default QueueRole queueRole() {
        return QueueRole.NONE;
    }

    /// Returns the type whose elements the command [waits][#waitForm] for.
    ValueType awaitedType();
}
