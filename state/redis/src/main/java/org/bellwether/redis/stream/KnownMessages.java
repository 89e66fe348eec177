package org.bellwether.redis.stream;

import com.dynatrace.hash4j.hashing.Hashing;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.machine.tree.Element;
import org.bellwether.machine.tree.Tree;
import org.bellwether.redis.stream.StoredStream.MessageNumber;
import org.jspecify.annotations.Nullable;

/// The messages that a stream recognises when a producer repeats them; see [IdempotentAdd]. It keeps a
/// digest of each for a while. Unlike Redis, it does not forget one earlier because its producer has
/// sent many.
final class KnownMessages {
    /// For `IDMP-DURATION` and `IDMP-MAXSIZE`.
    private static final long DEFAULT = 100;
    /// Each new message removes this many that are too old.
    private static final int FORGOTTEN_MAX = 4;
    private static final int MILLIS_AT = StreamKeys.MESSAGES_BY_AGE.length;

    private final StoredStream stream;
    private final Tree tree;

    KnownMessages(StoredStream stream) {
        this.stream = stream;
        this.tree = stream.tree;
    }

    /// The digests of one producer have the same first eight bytes.
    static byte[] digest(CommandScope scope, byte[] producer, List<byte[]> message) {
        var hash = Hashing.xxh3_128().hashStream();
        for (var part : message) {
            scope.work().addBytes(part.length);
            hash.putByteArray(part);
        }
        scope.work().addBytes(producer.length);
        return StreamKeys.join(
                StreamKeys.join(Element.NONE, Hashing.xxh3_64().hashBytesToLong(producer)),
                hash.get().toByteArray());
    }

    long setting(MessageNumber which) {
        return stream.number(which) == 0 ? DEFAULT : stream.number(which);
    }

    /// As in Redis, another value makes the stream forget all messages.
    void configure(MessageNumber which, long value) {
        if (value == setting(which)) return;
        stream.setNumber(which, value);
        for (var prefix : List.of(StreamKeys.MESSAGES, StreamKeys.MESSAGES_BY_AGE)) {
            var all = StreamKeys.withPrefix(tree, prefix);
            tree.removeRange(all.from(), all.to());
        }
    }

    /// Returns the ID that the message has got; null if it is new.
    @Nullable
    StreamId find(byte[] digest) {
        var stored = tree.get(StreamKeys.join(StreamKeys.MESSAGES, digest));
        if (stored == null) return null;
        var from = ByteBuffer.wrap(stored);
        long addedMillis = from.getLong();
        if (addedMillis >= oldestMillis()) return StreamId.read(from);
        tree.remove(ageKey(addedMillis, digest));
        return null;
    }

    private long oldestMillis() {
        return stream.scope.nowMillis() - 1_000 * setting(MessageNumber.SECONDS);
    }

    private static byte[] ageKey(long addedMillis, byte[] digest) {
        return StreamKeys.join(StreamKeys.join(StreamKeys.MESSAGES_BY_AGE, addedMillis), digest);
    }

    /// Returns the ID that the message has afterwards.
    StreamId addIfNew(byte[] producer, byte[] name, StreamId id) {
        var digest = digest(stream.scope, producer, List.of(name));
        var earlier = find(digest);
        if (earlier != null) return earlier;
        add(digest, id);
        return id;
    }

    /// @param digest of a message that [#find] has not found
    void add(byte[] digest, StreamId id) {
        long nowMillis = stream.scope.nowMillis();
        tree.put(StreamKeys.join(StreamKeys.MESSAGES, digest), id.write(
                ByteBuffer.allocate(Long.BYTES + StreamId.BYTES).putLong(nowMillis)).array());
        tree.put(ageKey(nowMillis, digest), Element.NONE);
        stream.setNumber(MessageNumber.ADDED, stream.number(MessageNumber.ADDED) + 1);
        for (int i = 0; i < FORGOTTEN_MAX; i++) {
            var oldest = tree.at(tree.rank(StreamKeys.MESSAGES_BY_AGE)).key();
            if (ByteBuffer.wrap(oldest).getLong(MILLIS_AT) >= oldestMillis()) return;
            tree.remove(oldest);
            tree.remove(StreamKeys.join(StreamKeys.MESSAGES,
                    Arrays.copyOfRange(oldest, MILLIS_AT + Long.BYTES, oldest.length)));
        }
    }

    /// Counts the stored messages, with old ones that no new message has removed yet.
    long size() {
        return StreamKeys.withPrefix(tree, StreamKeys.MESSAGES).size();
    }

    /// Counts their producers.
    long producers() {
        var all = StreamKeys.withPrefix(tree, StreamKeys.MESSAGES);
        long count = 0;
        for (long at = all.from(); at < all.to(); count++) {
            at = StreamKeys.withPrefix(tree,
                    Arrays.copyOf(tree.at(at).key(), StreamKeys.MESSAGES.length + Long.BYTES)).to();
        }
        return count;
    }
}
