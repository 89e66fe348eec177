package org.bellwether.machine.stream;

import org.bellwether.api.Bytes;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.keyspace.ValueType;
import org.jspecify.annotations.Nullable;

/// Reads the state of a stream for clients that wait for entries.
public final class StreamWaits {
    private StreamWaits() {}

    /// Returns the number of entries that are new to a group; -1 if there is no such group.
    ///
    /// @param call has the key as its first argument
    public static long undelivered(Invocation call, Bytes groupName) {
        var stream = find(call);
        var group = stream == null ? null : stream.group(groupName.array());
        return stream == null || group == null
                ? -1
                : stream.length() - stream.countThrough(group.lastId());
    }

    /// Returns the ID that `$` stands for.
    ///
    /// @param call has the key as its first argument
    public static Bytes lastId(Invocation call) {
        var stream = find(call);
        return Bytes.utf8((stream == null ? StreamId.MIN : stream.lastId()).toString());
    }

    private static @Nullable StoredStream find(Invocation call) {
        return call.keys().type(call.key(1)) == ValueType.STREAM
                ? StoredStream.find(call, 1)
                : null;
    }
}
