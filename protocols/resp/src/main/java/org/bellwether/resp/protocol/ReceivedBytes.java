package org.bellwether.resp.protocol;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.bellwether.redis.toolkit.Arguments;
import org.jspecify.annotations.Nullable;

/// The bytes of one read from a client's socket, and the requests in them that the socket's own loop
/// has parsed already ([AheadParser]).
public final class ReceivedBytes {
    private final ByteBuf bytes;
    private final List<Whole> requests;
    private final boolean hasOnlyGets;
    private int next;

    /// A request from `start` to `end`, which are indexes of the buffer.
    public record Whole(int start, int end, Arguments arguments) {}

    public ReceivedBytes(ByteBuf bytes) {
        this(bytes, List.of());
    }

    ReceivedBytes(ByteBuf bytes, List<Whole> requests) {
        this.bytes = bytes;
        this.requests = requests;
        int at = bytes.readerIndex();
        for (var request : requests) {
            var arguments = request.arguments;
            if (request.start == at && arguments.count() == 2 && arguments.is(0, "get"))
                at = request.end;
        }
        this.hasOnlyGets = !requests.isEmpty() && at == bytes.writerIndex();
    }

    public ByteBuf bytes() {
        return bytes;
    }

    public List<Whole> requests() {
        return requests;
    }

    /// Whether the bytes are whole `GET` requests and nothing else.
    public boolean hasOnlyGets() {
        return hasOnlyGets;
    }

    /// Returns the parsed request that starts at this index, or null. The indexes must not decrease.
    public @Nullable Whole requestAt(int index) {
        while (next < requests.size() && requests.get(next).start < index)
            next++;
        return next < requests.size() && requests.get(next).start == index
                ? requests.get(next)
                : null;
    }
}
