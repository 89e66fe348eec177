package org.bellwether.node.writes;

import org.bellwether.api.NodeId;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.node.requests.TimeoutCheck;
import org.bellwether.transport.PeerMessage.Forward;
import org.jspecify.annotations.Nullable;

/// The work that a leader has done ahead of its storage: the layers of its entries, and the slow or
/// large write that is under way. [WriteExecutor] does such work. The defaults describe a node that
/// does none, because it follows, or does not serve yet.
interface Execution {
    Execution NONE = new Execution() {
    };

    /// Whether this node executes writes before it appends them.
    default boolean isActive() {
        return false;
    }

    default ExecutorState state() {
        return ExecutorState.Idle.IDLE;
    }

    /// Returns a scope to look at collections after all executed writes; null if these are
    /// unknown, or their commit may be late. It is valid until the next write.
    default @Nullable CommandScope inspect(int database) {
        return null;
    }

    /// Moves the writes under way back to the inbox, and releases their memory.
    default void putBack() {}

    /// Applies a committed entry by its layer, and returns false if it has none.
    default boolean commitLayer(long index) {
        return false;
    }

    /// Called when an entry was applied, by its layer or from its payload.
    default void applied(long index) {}

    /// Drops all work, because the storage below it was replaced, or may be wrong.
    default void dropLayers() {}

    /// Called before the writes of a forward arrive. It names the outcomes that its sender has.
    default void onForward(NodeId from, Forward forward) {}

    /// Gives up the writes under way if the time of all their callers is over.
    default void expire(TimeoutCheck now) {}

    default void onHeartbeat() {}

    /// Called before this leader hands leadership over.
    default void beforeTransfer() {}

    default void checkInvariants() {}
}
