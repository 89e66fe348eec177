package org.bellwether.fields;

import org.bellwether.api.NodeId;

/// Names a pop whose elements are kept for redelivery (ADR 32).
///
/// @param node   the node of the client, which confirms the pop
/// @param number counts up from a random start in each process of that node
public record PopId(NodeId node, long number) {
    public static final int BYTES = 24;

    /// The signature of a call that has an ID.
    public interface Carrier {
        PopId popId();
    }

    public static PopId read(FieldReader in) {
        return new PopId(in.node(), in.i64());
    }

    public FieldWriter write(FieldWriter out) {
        return out.node(node).i64(number);
    }

    public byte[] encode() {
        return write(new FieldWriter(BYTES)).toBytes();
    }
}
