package org.bellwether.redis.stream;

import org.bellwether.api.Bytes;
import org.bellwether.machine.keyspace.ValueType;
import org.bellwether.machine.scope.CommandScope;
import org.jspecify.annotations.Nullable;

/// Reads the state of a stream for clients that wait for entries.
public final class StreamWaits {
    private StreamWaits() {}

    /// Returns the number of entries that are new to a group; -1 if there is no such group.
    public static long undelivered(CommandScope scope, Bytes key, Bytes groupName) {
        var stream = find(scope, key);
        var group = stream == null ? null : stream.group(groupName.array());
        return stream == null || group == null
                ? -1
                : stream.length() - stream.countThrough(group.lastId());
    }

    /// Returns the ID that `$` stands for.
    public static Bytes lastId(CommandScope scope, Bytes key) {
        var stream = find(scope, key);
        return Bytes.utf8((stream == null ? StreamId.MIN : stream.lastId()).toString());
    }

    private static @Nullable StoredStream find(CommandScope scope, Bytes key) {
        return scope.keys().type(key) == ValueType.STREAM ? StoredStream.find(scope, key) : null;
    }
}
