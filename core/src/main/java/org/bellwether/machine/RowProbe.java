package org.bellwether.machine;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Read;
import org.bellwether.api.Revision;
import org.bellwether.api.StoreRequest;
import org.bellwether.api.Upload;
import org.bellwether.api.Versioned;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.storage.RowStorage;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// Finds the rows that a request needs and that are not in memory. Which block of a collection it needs shows only in the block
/// above, so the probe runs the command without keeping its changes, and stops at the first such row.
final class RowProbe implements Keyspace {
    /// Enough to find some elements. A command that reads many blocks waits for the disk.
    private static final int STEPS_MAX = 5_000;

    private final Keyspace applied;
    private final RowStorage storage;
    private final CallRunner calls;
    private final List<Bytes> missing = new ArrayList<>(0);

    RowProbe(Keyspace applied, RowStorage storage, Limits limits) {
        this.applied = applied;
        this.storage = storage;
        this.calls = new CallRunner(limits, TurnBudget.unlimited());
    }

    /// Returns the keys of the missing rows, for all requests so far.
    List<Bytes> missing() {
        return missing;
    }

    void add(int database, StoreRequest request) {
        switch (request) {
            case Command.Transaction transaction -> {
                transaction.watches().forEach(watch -> isMissing(database, watch.key()));
                transaction.steps().forEach(step -> add(database, step));
            }
            case Command.InDatabase(int other, var command) -> add(other, command);
            case Upload.Finish finish -> add(finish.database(), finish.put());
            case Read.InDatabase(int other, var read) -> add(other, read);
            default -> addPlain(database, request);
        }
    }

    private void addPlain(int database, StoreRequest request) {
        var keys = request.keys();
        boolean hasAllKeys = !keys.isEmpty();
        for (var key : keys)
            hasAllKeys &= !isMissing(database, key);
        if (!hasAllKeys) return;
        if (request instanceof Command.Call(var call))
            calls.tryOut(this, database, call, STEPS_MAX);
        if (request instanceof Read.Query query)
            calls.tryOut(this, database, query.call(), STEPS_MAX);
    }

    private boolean isMissing(int database, Bytes key) {
        var rowKey = catalog().rowKey(database, key);
        return !storage.isInMemory(rowKey) && missing.add(rowKey);
    }

    @Override
    public @Nullable Versioned row(Bytes rowKey) {
        if (storage.isInMemory(rowKey)) return applied.row(rowKey);
        missing.add(rowKey);
        throw new CallError("ERR a row is not in memory");
    }

    @Override
    public Catalog catalog() {
        return applied.catalog();
    }

    @Override
    public Stamp now() {
        return applied.now();
    }

    @Override
    public Revision revision() {
        return applied.revision();
    }

    @Override
    public long size(int database) {
        return applied.size(database);
    }
}
