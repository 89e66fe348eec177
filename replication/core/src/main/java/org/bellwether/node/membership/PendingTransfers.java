package org.bellwether.node.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// Callers that wait until leadership is handed over.
public final class PendingTransfers {
    private final List<Transfer> pending = new ArrayList<>();

    /// @param to null for any voter
    private record Transfer(@Nullable NodeId to, long deadlineNanos, Consumer<End> done) {}

    /// The result of a transfer.
    public enum End {
        /// The requested node leads.
        DONE,
        /// No suitable voter is reachable.
        NO_TARGET,
        /// Another node than the requested one was elected.
        OTHER_ELECTED,
        /// The transfer did not end in time. The other node may still take over.
        UNKNOWN
    }

    /// @param to   null for any voter
    /// @param done called once
    void add(@Nullable NodeId to, long deadlineNanos, Consumer<End> done) {
        pending.add(new Transfer(to, deadlineNanos, done));
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    /// Returns the node that the oldest transfer requests.
    @Nullable
    NodeId firstTarget() {
        return pending.getFirst().to;
    }

    /// Another node leads now.
    void elected(NodeId leader) {
        for (var transfer : takeAll()) {
            boolean requested = transfer.to == null || transfer.to.equals(leader);
            transfer.done.accept(requested ? End.DONE : End.OTHER_ELECTED);
        }
    }

    void close() {
        for (var transfer : takeAll())
            transfer.done.accept(End.UNKNOWN);
    }

    void expire(long nowNanos) {
        for (var transfer : List.copyOf(pending)) {
            if (nowNanos - transfer.deadlineNanos >= 0 && pending.remove(transfer))
                transfer.done.accept(End.UNKNOWN);
        }
    }

    private List<Transfer> takeAll() {
        var all = List.copyOf(pending);
        pending.clear();
        return all;
    }
}
