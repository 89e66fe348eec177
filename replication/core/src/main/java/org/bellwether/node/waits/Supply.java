package org.bellwether.node.waits;

import org.bellwether.api.WaitingCall;
import org.bellwether.machine.Machine;
import org.bellwether.machine.scope.CommandScope;

/// Counts the elements that waiting calls could take from this node's tables.
record Supply(Machine machine) {
    /// The count for a consumer group that does not exist. So all its calls are performed, and get their error.
    private static final long GROUP_IS_GONE = Long.MAX_VALUE;

    long count(Source source) {
        return count(source, machine.inspect(source.database()));
    }

    /// Counts in another state of the source's database.
    long count(Source source, CommandScope scope) {
        var group = source.group();
        if (group == null) {
            return scope.keys().type(source.key()) == source.type()
                    ? scope.keys().findOrCreate(source.key(), source.type()).tree().size()
                    : 0;
        }
        long count = machine.calls().undeliveredEntries(scope, source.key(), group);
        return count < 0 ? GROUP_IS_GONE : count;
    }

    boolean existsFor(WaitingCall call) {
        for (var source : Source.of(call, machine.calls())) {
            if (count(source) > 0) return true;
        }
        return false;
    }

    boolean hasType(Source source) {
        return machine.inspect(source.database()).keys()
                .type(source.key()) == source.type();
    }
}
