package org.bellwether.fields;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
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

    /// Returns the IDs of a script: its own, and those whose elements it may push back.
    public static Bytes encodeAll(List<PopId> ids) {
        var out = new FieldWriter(BYTES * ids.size());
        ids.forEach(id -> id.write(out));
        return Bytes.wrap(out.toBytes());
    }

    public static List<PopId> decodeAll(Bytes encoded) {
        var ids = new ArrayList<PopId>(1);
        for (var in = new FieldReader(encoded.array()); !in.isAtEnd();)
            ids.add(read(in));
        return ids;
    }

    public byte[] encode() {
        return write(new FieldWriter(BYTES)).toBytes();
    }
}
