package org.bellwether.redis.stream;

import java.util.List;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.machine.number.Integers;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.redis.toolkit.Arguments;
import org.jspecify.annotations.Nullable;

/// Reads the state of a stream for clients that wait for entries.
public final class StreamWaits {
    static final int GROUP_READ_WORDS_MIN = 7;

    private StreamWaits() {}

    /// Returns the number of entries that are new to a group; -1 if there is no such group.
    public static long undelivered(CommandScope scope, Bytes key, Bytes groupName) {
        var stream = find(scope, key);
        var group = stream == null ? null : stream.group(groupName.array());
        return stream == null || group == null
                ? -1
                : stream.length() - stream.countThrough(group.lastId());
    }

    /// Returns the number of entries that are new to the slowest group; 0 if there is no group.
    public static long backlog(CommandScope scope, Bytes key) {
        var stream = find(scope, key);
        if (stream == null) return 0;
        return stream.groups().stream()
                .mapToLong(group -> stream.length() - stream.countThrough(group.lastId())).max()
                .orElse(0);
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
    public static List<Arguments> emptyClaims(Arguments read, List<Bytes> keys) {
        int at = StreamReading.optionAt(read, "group");
        if (at == 0 || at + 2 >= read.count()) return List.of();
        return keys.stream().map(key -> Arguments.of(Bytes.utf8("xclaim").array(), key.array(),
                read.raw(at + 1), read.raw(at + 2), new byte[]{'0'}, new byte[]{'0'})).toList();
    }

    /// Whether an `XREADGROUP` also takes the entries that have been pending for long.
    public static boolean claims(Arguments read) {
        return StreamReading.optionAt(read, "claim") > 0;
    }

    /// Returns an `XREADGROUP` without `BLOCK`, which notes its consumer also if it finds nothing. A wrong
    /// timeout or a command that is too short stays, for its error.
    static Arguments withoutBlock(Arguments read) {
        int at = StreamReading.optionAt(read, "block");
        if (at == 0 || at + 1 == read.count() || read.count() - 2 < GROUP_READ_WORDS_MIN)
            return read;
        var timeout = Integers.parse(read.raw(at + 1));
        if (timeout == null || timeout < 0) return read;
        return Arguments.of(IntStream.range(0, read.count()).filter(i -> i != at && i != at + 1)
                .mapToObj(read::raw).toArray(byte[][]::new));
    }

    /// Returns a blocking `XREADGROUP` with another timeout.
    public static Arguments withTimeout(Arguments read, long millis) {
        int at = StreamReading.optionAt(read, "block") + 1;
        return Arguments.of(IntStream.range(0, read.count())
                .mapToObj(i -> i == at ? Integers.format(millis) : read.raw(i))
                .toArray(byte[][]::new));
    }
}
