package org.bellwether.redis.stream;

import com.dynatrace.hash4j.hashing.Hashing;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.bellwether.machine.tree.Element;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The options `IDMP` and `IDMPAUTO` of `XADD`, with which a producer can repeat an entry without adding
/// it twice. The stream keeps a digest of producer and message for a while. Unlike Redis, it does not
/// forget a message earlier because the producer has sent many.
final class IdempotentAdd {
    private static final long DEFAULT_SECONDS = 100;
    private static final long SECONDS_MAX = 86_400;
    private static final long SIZE_MAX = 10_000;
    /// Each new message removes this many that are too old.
    private static final int FORGOTTEN_MAX = 4;

    private final Invocation call;
    /// The position of the option; 0 without one.
    private int optionAt;
    private byte[] digest = Element.NONE;

    IdempotentAdd(Invocation call) {
        this.call = call;
    }

    /// Like [Trimming#parse].
    int parse(int index) {
        int values = call.isNewOption(index, "idmp")
                ? 2
                : call.isNewOption(index, "idmpauto") ? 1 : 0;
        if (values == 0 || index + values >= call.count()) return index;
        if (optionAt != 0)
            throw new CommandError("ERR syntax error, IDMP/IDMPAUTO specified multiple times");
        for (int i = 1; i <= values; i++) {
            if (call.raw(index + i).length > 0) continue;
            throw new CommandError("ERR syntax error, " + (values == 2 ? "IDMP" : "IDMPAUTO")
                    + " requires a non-empty " + (i == 1 ? "producer" : "idempotent") + " ID");
        }
        optionAt = index;
        return index + values + 1;
    }

    void check(boolean usesClock) {
        if (optionAt == 0 || usesClock) return;
        throw new CommandError(
                "ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");
    }

    /// Returns the ID that the message got before; null if it is new.
    @Nullable
    StreamId findEarlier(StoredStream stream, List<byte[]> fields) {
        if (optionAt == 0) return null;
        digest = digestOf(call.is(optionAt, "idmp") ? List.of(call.raw(optionAt + 2)) : fields);
        var stored = stream.tree.get(StreamKeys.join(StreamKeys.MESSAGES, digest));
        if (stored == null) return null;
        var from = ByteBuffer.wrap(stored);
        long addedMillis = from.getLong();
        if (!isOld(stream, addedMillis)) return StreamId.read(from);
        stream.tree.remove(ageKey(addedMillis, digest));
        return null;
    }

    private byte[] digestOf(List<byte[]> message) {
        var hash = Hashing.xxh3_128().hashStream().putByteArray(call.raw(optionAt + 1));
        for (var part : message) {
            call.work().addBytes(part.length);
            hash.putByteArray(part);
        }
        return hash.get().toByteArray();
    }

    private boolean isOld(StoredStream stream, long addedMillis) {
        long seconds = stream.messageSeconds() == 0 ? DEFAULT_SECONDS : stream.messageSeconds();
        return call.nowMillis() - addedMillis > 1_000 * seconds;
    }

    private static byte[] ageKey(long addedMillis, byte[] digest) {
        return StreamKeys.join(StreamKeys.join(StreamKeys.MESSAGES_BY_AGE, addedMillis), digest);
    }

    void remember(StoredStream stream, StreamId id) {
        if (optionAt == 0) return;
        var tree = stream.tree;
        tree.put(StreamKeys.join(StreamKeys.MESSAGES, digest), id.write(ByteBuffer
                .allocate(Long.BYTES + StreamId.BYTES).putLong(call.nowMillis())).array());
        tree.put(ageKey(call.nowMillis(), digest), Element.NONE);
        int millisAt = StreamKeys.MESSAGES_BY_AGE.length;
        for (int i = 0; i < FORGOTTEN_MAX; i++) {
            var oldest = tree.at(tree.rank(StreamKeys.MESSAGES_BY_AGE)).key();
            if (!isOld(stream, ByteBuffer.wrap(oldest).getLong(millisAt))) return;
            tree.remove(oldest);
            tree.remove(StreamKeys.join(StreamKeys.MESSAGES,
                    Arrays.copyOfRange(oldest, millisAt + Long.BYTES, oldest.length)));
        }
    }

    /// `XCFGSET`.
    static void configure(Invocation call) {
        var stream = StoredStream.find(call, call.key(1));
        if (stream == null) throw StreamArguments.noSuchKey();
        if (call.count() == 2)
            throw new CommandError("ERR At least one parameter must be specified");
        for (int i = 2; i < call.count(); i += 2) {
            boolean isDuration = call.is(i, "idmp-duration");
            if (i + 1 == call.count() || !isDuration && !call.is(i, "idmp-maxsize"))
                throw CommandError.syntax();
            long number = call.integer(i + 1);
            if (number < 1 || number > (isDuration ? SECONDS_MAX : SIZE_MAX)) {
                throw new CommandError(isDuration
                        ? "ERR IDMP-DURATION must be between 1 and " + SECONDS_MAX + " seconds"
                        : "ERR IDMP-MAXSIZE must be between 1 and " + SIZE_MAX + " entries");
            }
            if (isDuration) stream.setMessageSeconds(number);
        }
        call.reply().ok();
    }
}
