package org.bellwether.machine.call;

import org.bellwether.api.Bytes;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.CommandScope;
import org.jspecify.annotations.Nullable;

/// The table of a state machine that has only the typed commands.
public enum NoCalls implements CallTable {
    TABLE;

    @Override
    public @Nullable CallDefinition find(String name) {
        return null;
    }

    @Override
    public @Nullable CollectionTimer timerOf(ValueType type) {
        return null;
    }

    @Override
    public SortedSetLayout sortedSets() {
        throw new UnsupportedOperationException("there are no sorted sets without calls");
    }

    @Override
    public long streamBacklog(CommandScope scope, Bytes key) {
        throw new IllegalStateException("no call can make a stream");
    }

    @Override
    public long undeliveredEntries(CommandScope scope, Bytes key, Bytes group) {
        throw new IllegalStateException("no call can wait for a stream");
    }

    @Override
    public Bytes lastEntryId(CommandScope scope, Bytes key) {
        throw new IllegalStateException("no call can wait for a stream");
    }
}
