package org.bellwether.fields;

import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Revision;

/// A node's own state, which each reply to the Java client carries.
///
/// @param staleMillis   the node has every write that was acknowledged longer ago; [#NOT_READY] if
///                      clients should use another node
/// @param elapsedMillis the cluster's clock for durations, as this node estimates it
/// @param members       the HTTP addresses of all nodes; empty in the reply to calls
public record NodeState(ClusterId cluster, boolean leads, long term, Revision revision,
        long staleMillis, long elapsedMillis, String zone, boolean isStandby,
        List<Address> members) {
    public static final long NOT_READY = Long.MAX_VALUE;

    private static final int BYTES_EXPECTED = 128;

    public byte[] encode() {
        var out = new FieldWriter(BYTES_EXPECTED).uuid(cluster.uuid()).bool(leads).i64(term)
                .i64(revision.number()).i64(staleMillis).i64(elapsedMillis).text(zone)
                .bool(isStandby).i32(members.size());
        members.forEach(out::address);
        return out.toBytes();
    }

    /// Ignores further bytes, in which a later release can add fields.
    ///
    /// @throws IllegalArgumentException if the bytes are not a state
    public static NodeState decode(FieldReader in) {
        return new NodeState(new ClusterId(in.uuid()), in.bool(), in.natural(), in.revision(),
                in.natural(), in.natural(), in.text(), in.bool(),
                in.list(1, "members", in::address));
    }
}
