package org.bellwether.fields;

import java.util.List;
import java.util.UUID;
import org.bellwether.api.Ack;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Limits;
import org.bellwether.api.Read;

/// The body in which the Java client sends calls to a node; see `docs/formats.md`. Every later
/// release must understand it.
///
/// @param cluster a node of another cluster performs no call. A restore makes a new cluster
/// @param client  a random ID, which names the client's slots together with its user
/// @param calls   only reads, or only writes; see [#mayShare]
public record RemoteRequest(ClusterId cluster, UUID client, List<RemoteCall> calls) {
    /// The path of the route. `POST` takes this body, and `GET` returns a [NodeState] with the members.
    public static final String PATH = "/v1/client";
    public static final int CALLS_MAX = 1_024;
    /// Limit for a body with several calls.
    public static final int SHARED_BYTES_MAX = 1024 * 1024;
    /// Limit for a body with one call: the longest value, with its key and its condition.
    public static final int BYTES_MAX = Limits.STRING_BYTES_MAX + SHARED_BYTES_MAX;
    /// A call takes at most this much beside its [encoded][RemoteCall#encoded] part, with the head
    /// of the body.
    public static final int OVERHEAD_BYTES = 72;

    private static final int FORMAT = 1;
    private static final int READ = 0;
    private static final int WRITE = 1;
    private static final int NUMBERED_WRITE = 2;
    /// The code of each is its position.
    private static final List<Ack> ACKS = List.of(Ack.LEADER, Ack.QUORUM, Ack.ALL);

    /// Whether a read may share a request with others. The rest can wait for long, or have large
    /// results that a node cannot refuse in advance.
    public static boolean mayShare(Read read) {
        return read instanceof Read.Plain;
    }

    public byte[] encode() {
        int bytes = 0;
        for (var call : calls)
            bytes += OVERHEAD_BYTES + call.encoded().remaining();
        var out = new FieldWriter(bytes).u8(FORMAT).uuid(cluster.uuid()).uuid(client)
                .i32(calls.size());
        for (var call : calls)
            writeOptions(call, out.bytes(call.encoded()).i32(call.timeoutMillis()));
        return out.toBytes();
    }

    private static void writeOptions(RemoteCall call, FieldWriter out) {
        switch (call) {
            case RemoteCall.OfRead read -> ReadCodec.write(read.consistency(), out.u8(READ));
            case RemoteCall.OfWrite write -> {
                var numbering = write.numbering();
                out.u8(numbering == null ? WRITE : NUMBERED_WRITE).u8(ACKS.indexOf(write.ack()));
                if (numbering != null)
                    out.u16(numbering.slot()).i64(numbering.number()).i64(numbering.untilMillis());
            }
        }
    }

    /// @param body must not change afterwards, because the calls are views of it
    /// @throws IllegalArgumentException if the bytes are not a request
    public static RemoteRequest decode(byte[] body) {
        var in = new FieldReader(body).beforeEachList(calls -> {
            if (calls > CALLS_MAX || calls > 1 && body.length > SHARED_BYTES_MAX)
                throw new IllegalArgumentException(calls + " calls in " + body.length + " bytes");
        });
        int format = in.u8();
        if (format != FORMAT)
            throw new IllegalArgumentException("this release does not know the format " + format);
        var request = new RemoteRequest(new ClusterId(in.uuid()), in.uuid(),
                in.list(1, "calls", () -> readCall(in)));
        in.end("a request");
        return request;
    }

    private static RemoteCall readCall(FieldReader in) {
        var encoded = in.view();
        int timeoutMillis = in.i32();
        int kind = in.u8();
        return switch (kind) {
            case READ ->
                new RemoteCall.OfRead(encoded, timeoutMillis, ReadCodec.readConsistency(in));
            case WRITE -> new RemoteCall.OfWrite(encoded, timeoutMillis, in.oneOf(ACKS), null);
            case NUMBERED_WRITE -> new RemoteCall.OfWrite(encoded, timeoutMillis, in.oneOf(ACKS),
                    new RemoteCall.Numbering(in.u16(), in.natural(), in.natural()));
            default -> throw new IllegalArgumentException("no call has the kind " + kind);
        };
    }
}
