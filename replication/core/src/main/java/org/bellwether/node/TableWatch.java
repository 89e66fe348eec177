package org.bellwether.node;

import org.bellwether.machine.Machine;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.machine.keyspace.WrittenRows;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.node.context.NodeContext;
import org.bellwether.storage.Storage;
import org.jspecify.annotations.Nullable;

/// Gives a reader one state of the tables after the other, each with the rows that were written since
/// the state before. Used on the loop; the states can be read on any thread.
public final class TableWatch implements AutoCloseable {
    private final Machine machine;
    private final Storage storage;
    private final NodeContext context;
    private WrittenRows written = newRows();

    /// @param keys the receiver closes it
    public record State(KeyView keys, WrittenRows written) {}

    TableWatch(Machine machine, Storage storage, NodeContext context) {
        this.machine = machine;
        this.storage = storage;
        this.context = context;
        machine.noteRowsIn(written);
    }

    private static WrittenRows newRows() {
        return new WrittenRows(MemoryBudget.ofProcess().exportedKeyBytes());
    }

    /// Whether rows were written since the last [#take].
    public boolean hasChanged() {
        return !written.isEmpty();
    }

    /// Returns the current state; null if the node has stopped, or its tables may be wrong.
    public @Nullable State take() {
        if (context.raft() == null || !context.tablesAreTrusted()) return null;
        var catalog = machine.catalog();
        var state = new State(new KeyView(storage.view(), catalog), written);
        machine.stopNotingRowsIn(written);
        written = newRows();
        machine.noteRowsIn(written);
        return state;
    }

    @Override
    public void close() {
        machine.stopNotingRowsIn(written);
    }
}
