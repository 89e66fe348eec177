package org.bellwether.redis.stream;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bellwether.machine.tree.Tree;

/// The keys of the elements in a stream's tree (docs/formats.md). Groups and consumers have numbers, so their names are not
/// repeated for each pending entry. Entries come last, because a tree that grows at its end keeps its blocks full.
final class StreamKeys {
    static final byte GROUP = 1;
    static final byte CONSUMER = 2;
    static final byte CONSUMER_NAME = 3;
    static final byte GROUP_PENDING = 4;
    static final byte CONSUMER_PENDING = 5;
    static final byte ENTRY = 6;

    /// The elements of [IdempotentAdd] follow the pending entries: no group has such a number.
    static final byte[] MESSAGES = {CONSUMER_PENDING, (byte) 0xF0};
    static final byte[] MESSAGES_BY_AGE = {CONSUMER_PENDING, (byte) 0xF1};

    private static final int PREFIX_BYTES = 1 + Long.BYTES;

    private StreamKeys() {}

    /// The positions of elements from `from` to `to`, exclusive.
    record Span(long from, long to) {
        long size() {
            return Math.max(0, to - from);
        }

        Span first(long count) {
            return new Span(from, from + Math.min(size(), count));
        }
    }

    static byte[] entry(StreamId id) {
        return id.write(ByteBuffer.allocate(1 + StreamId.BYTES).put(ENTRY)).array();
    }

    static byte[] group(byte[] name) {
        return ByteBuffer.allocate(1 + name.length).put(GROUP).put(name).array();
    }

    /// Returns what the keys of one kind begin with, for one group.
    static byte[] prefix(byte kind, long group) {
        return ByteBuffer.allocate(PREFIX_BYTES).put(kind).putLong(group).array();
    }

    static byte[] join(byte[] prefix, byte[] name) {
        return extended(prefix, name.length).put(name).array();
    }

    static byte[] join(byte[] prefix, long number) {
        return extended(prefix, Long.BYTES).putLong(number).array();
    }

    static byte[] join(byte[] prefix, StreamId id) {
        return id.write(extended(prefix, StreamId.BYTES)).array();
    }

    private static ByteBuffer extended(byte[] prefix, int more) {
        return ByteBuffer.allocate(prefix.length + more).put(prefix);
    }

    static byte[] groupName(byte[] key) {
        return Arrays.copyOfRange(key, 1, key.length);
    }

    static byte[] consumerName(byte[] key) {
        return Arrays.copyOfRange(key, PREFIX_BYTES, key.length);
    }

    /// Finds the elements whose keys begin with the prefix.
    static Span withPrefix(Tree tree, byte[] prefix) {
        var after = prefix.clone();
        int at = after.length - 1;
        while (++after[at] == 0)
            at--;
        return new Span(tree.rank(prefix), tree.rank(after));
    }

    /// Finds the elements whose keys are the prefix and an ID from `first` to `last`.
    static Span between(Tree tree, byte[] prefix, StreamId first, StreamId last) {
        var lastKey = join(prefix, last);
        return new Span(tree.rank(join(prefix, first)),
                tree.rank(Arrays.copyOf(lastKey, lastKey.length + 1)));
    }
}
