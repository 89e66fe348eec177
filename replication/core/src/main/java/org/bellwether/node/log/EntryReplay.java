package org.bellwether.node.log;

import java.io.IOException;
import java.util.function.UnaryOperator;
import org.bellwether.api.Settings;
import org.bellwether.machine.Machine;
import org.bellwether.machine.MutationPayload;
import org.bellwether.machine.Payload;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;
import org.bellwether.storage.Storage;
import org.bellwether.storage.StorageBehindException;
import org.bellwether.storage.StorageFullException;

/// Applies committed entries that come from no log, such as those of a backup, to the tables of a
/// node that is not running. It makes nothing durable.
public final class EntryReplay {
    private final Storage storage;
    private final Machine machine;
    private final LogReplay.Congestion congestion;

    /// @param machine works on `storage`
    public EntryReplay(Storage storage, Machine machine) {
        this.storage = storage;
        this.machine = machine;
        this.congestion = new LogReplay.Congestion(storage);
    }

    /// Returns when the leader made an entry, in milliseconds since 1970; 0 if it has no time.
    public long millisOf(Entry entry) {
        var payload = entry.payload();
        if (entry.kind() != Entry.Kind.COMMANDS || !Payload.hasClusterTime(payload)) return 0;
        if (!MutationPayload.isOne(payload))
            return Payload.decode(payload, machine.calls()).stamp().clockMillis();
        return switch (MutationPayload.decode(payload)) {
            case MutationPayload.Whole whole -> whole.stamp().clockMillis();
            case MutationPayload.LastPiece last -> last.stamp().clockMillis();
            case MutationPayload.Piece _ -> 0;
        };
    }

    /// Applies the next entry, and waits while the storage is congested.
    public void apply(Entry entry) throws IOException {
        while (true) {
            congestion.awaitEnd();
            try {
                LogReplay.apply(machine, entry);
                return;
            } catch (StorageBehindException behind) {
                congestion.pause();
            }
        }
    }

    /// Waits while the storage is congested.
    ///
    /// @throws StorageFullException if it takes no more data
    public void awaitRoom() throws IOException {
        congestion.awaitEnd();
        if (!storage.hasRoom())
            throw new StorageFullException("the storage engine is out of space");
    }

    /// Changes the cluster's settings, as a further entry would.
    public void configure(UnaryOperator<Settings> change) throws IOException {
        var before = machine.catalog().settings();
        var settings = change.apply(before);
        if (settings.equals(before)) return;
        apply(Entry.of(new Position(1, storage.appliedIndex() + 1), Entry.Kind.COMMANDS,
                MutationPayload.configuring(storage.metadata().stamp(), settings)));
    }
}
