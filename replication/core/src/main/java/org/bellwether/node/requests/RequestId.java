package org.bellwether.node.requests;

import org.bellwether.api.NodeId;

/// Names a write from its arrival at a node to the end of its execution. The ID of a request from
/// another node consists of the numbers in its message, so both nodes know it.
public sealed interface RequestId {
    /// Whether the node of its client looks for the outcome in the log; see [Receipts].
    default boolean wantsReceipt() {
        return false;
    }

    /// A write of this node, or of one of its clients. It needs no number, because its caller is here.
    enum Local implements RequestId {
        WRITE
    }

    /// A write that a replica has forwarded.
    ///
    /// @param forward the ID of the message
    /// @param index   of the write in that message
    record Forwarded(NodeId node, long forward, int index,
            boolean wantsReceipt) implements RequestId {}

    /// A blocking pop for which the client's node has accepted an offer. An acceptance that takes
    /// nothing may be followed by another with the same ID.
    record BlockedPop(NodeId node, long session, long call,
            boolean wantsReceipt) implements RequestId {}
}
