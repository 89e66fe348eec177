package org.bellwether.machine.call;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.RedisCall;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.Result;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.tree.Work;
import org.bellwether.storage.Stamp;

/// One run of a [Handler]. As in Redis's documentation, argument 0 is the command's name.
public final class Invocation {
    private final RedisCall call;
    private final Setting setting;
    private final StagedKeys staged;
    private final CallDatabase database;
    private final CallReply reply;
    private long randomState;

    /// The inputs of a command beside its arguments.
    ///
    /// @param nowMillis     see [Invocation#nowMillis]
    /// @param seed          of random numbers
    /// @param replyBytesMax the last string may exceed it
    public record Setting(int database, long nowMillis, long seed, Work work, int replyBytesMax,
            Limits limits) {}

    public Invocation(RedisCall call, Keyspace keyspace, Setting setting) {
        this.call = call;
        this.setting = setting;
        this.staged = new StagedKeys(keyspace, setting.work);
        this.database = new CallDatabase(staged, setting.database);
        this.reply = new CallReply(call.isResp3(), setting.work, setting.replyBytesMax);
        this.randomState = setting.seed;
    }

    /// Returns the result of a handler that has returned. A blocking command that finds nothing writes no reply.
    public Result result() {
        return reply.isEmpty() ? Result.Absent.ABSENT : new Result.Output(reply.toBytes());
    }

    /// Returns a run of the same command that counts no work. It sees none of this run's changes.
    public Invocation uncounted() {
        return new Invocation(call, staged.keyspace, new Setting(setting.database,
                setting.nowMillis, setting.seed, new Work(Long.MAX_VALUE), setting.replyBytesMax,
                setting.limits));
    }

    /// Makes the changes of a handler that has returned.
    public void commit(ChangedKeyspace keyspace) {
        staged.commit(keyspace);
    }

    /// Like [#commit], for a handler that has changed only how collections are stored. It takes no revision, so a client
    /// that watches the keys sees no change.
    public void commitSameContents(ChangedKeyspace keyspace) {
        staged.commitSameContents(keyspace);
    }

    // Arguments.

    public RedisCommand command() {
        return call.command();
    }

    /// Returns the number of arguments, the command's name included.
    public int count() {
        return call.arguments().size() + 1;
    }

    /// Returns an argument, which must not be changed.
    public byte[] argument(int index) {
        return key(index).array();
    }

    public Bytes key(int index) {
        return call.arguments().get(index - 1);
    }

    /// Decodes each byte as one char, for messages.
    public String text(int index) {
        return new String(argument(index), ISO_8859_1);
    }

    /// Whether the argument is this word, in upper or lower case.
    ///
    /// @param word lower case
    public boolean is(int index, String word) {
        byte[] bytes = argument(index);
        if (bytes.length != word.length()) return false;
        for (int i = 0; i < bytes.length; i++) {
            int lower = bytes[i] >= 'A' && bytes[i] <= 'Z' ? bytes[i] + ('a' - 'A') : bytes[i];
            if (lower != word.charAt(i)) return false;
        }
        return true;
    }

    /// @throws CallError if the argument is no integer of 64 bits
    public long integer(int index) {
        return integer(index, Long.MIN_VALUE, Long.MAX_VALUE, Integers.INVALID);
    }

    /// @param error the reply if the argument is no integer from `min` to `max`
    public long integer(int index, long min, long max, String error) {
        var value = Integers.parse(argument(index));
        if (value == null || value < min || value > max) throw new CallError(error);
        return value;
    }

    // Keys and the reply.

    /// Returns the database that the client has selected.
    public CallDatabase keys() {
        return database;
    }

    public CallDatabase database(int number) {
        return new CallDatabase(staged, Objects.checkIndex(number, Limits.DATABASES));
    }

    /// Returns the keys without staging, for a write that changes whole databases and nothing else.
    public ChangedKeyspace wholeDatabases() {
        return (ChangedKeyspace) staged.keyspace;
    }

    public CallReply reply() {
        return reply;
    }

    /// Trees and the reply count their own work. A handler adds that of its loops, sorting and parsing, and the memory of
    /// what it collects.
    public Work work() {
        return setting.work;
    }

    public Limits limits() {
        return setting.limits;
    }

    // Time and chance.

    /// Returns the clocks of the last applied entry, which decide what has expired.
    public Stamp clocks() {
        return staged.keyspace.now();
    }

    /// Returns the time in milliseconds since 1970: that of its entry for a write, and the node's estimate for a read. It can
    /// go back if the leader's clock does.
    public long nowMillis() {
        return setting.nowMillis;
    }

    /// Returns a number from 0 to `bound`, exclusive. For a write it is the same on all nodes (SplitMix64).
    public long random(long bound) {
        randomState += 0x9E3779B97F4A7C15L;
        long bits = (randomState ^ randomState >>> 30) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ bits >>> 27) * 0x94D049BB133111EBL;
        return Math.unsignedMultiplyHigh(bits ^ bits >>> 31, bound);
    }
}
