package org.bellwether.node.context;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.ProgramRunner;
import org.bellwether.memory.MemoryAccount;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Event;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Stamp;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;

/// The node, as its parts see it. Used on the loop only.
public interface NodeContext {
    /// The consensus core; null before the node takes part, and after it has stopped.
    @Nullable
    Raft core();

    /// Gives an event to the core and performs the effects.
    void handle(Event event);

    /// Appends a marker if this node leads, log and tables have space, and no long write is under
    /// way. Check [#logHasRoom] first.
    ///
    /// @return whether the entry was appended
    boolean propose(byte[] marker);

    /// Like [#propose], for an entry that sets the clocks and removes rows if they have expired. It
    /// may use the reserved space.
    boolean proposeRemoval(Stamp stamp, List<Bytes> rowKeys);

    /// Returns the cluster's clocks now, as this node estimates them.
    Stamp now();

    /// Whether the log accepts all writes. If not, the remaining space is reserved for deletes, compaction
    /// and membership changes.
    boolean logHasRoom();

    /// Whether records of this size fit into the log, including the reserved space.
    boolean logHasRoomFor(long recordBytes);

    /// The log entry of the membership that is applied.
    Entry appliedMembership();

    /// Whether this node's tables are correct, as far as it knows.
    boolean tablesAreTrusted();

    /// See [org.bellwether.api.KeyValueStore#writeLimits].
    Limits writeLimits();

    /// Whether the leader must execute no write, because earlier large replies have not left yet.
    boolean awaitsReplies();

    MemoryAccount memory();

    ProgramRunner programRunner();

    /// The outcome for callers while the node cannot answer from its tables.
    Outcome.Overloaded notReady();

    /// Has the node look at waiting requests at the end of this loop turn.
    void scheduleTurn();

    /// Runs a task unless the node has stopped. A failure stops the node.
    void guard(Runnable task);

    void send(NodeId to, PeerMessage message);

    /// Stops the node.
    void fail(Throwable why);
}
