package org.bellwether.redis.stream;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.WaitingCall;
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

    /// Returns an `XCLAIM` for each stream of an `XREADGROUP`, which claims nothing, and so only notes
    /// that the consumer has asked.
    public static List<List<Bytes>> emptyClaims(WaitingCall read) {
        var arguments = read.call().arguments();
        var group = read.group();
        int consumerAt = 1;
        while (consumerAt < arguments.size() && !(arguments.get(consumerAt - 1).equals(group)
                && consumerAt > 1 && arguments.get(consumerAt - 2).toUtf8().equalsIgnoreCase("group")))
            consumerAt++;
        if (group == null || consumerAt == arguments.size()) return List.of();
        var consumer = arguments.get(consumerAt);
        return read.awaitedKeys().stream().map(key -> List.of(Bytes.utf8("xclaim"), key, group,
                consumer, Bytes.utf8("0"), Bytes.utf8("0-0"))).toList();
    }
}
