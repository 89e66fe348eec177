package org.bellwether.server.rules;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bellwether.api.Adopt;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Expiry;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.KeyRange;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Once;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Revision;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.api.Versioned;
import org.bellwether.redis.RedisCommands;

/// Requests for what version 5 of the rules has added: leases, the history, transactions,
/// idempotency keys, eviction and imports. After a change, record them again with c2066d35.
final class CoordinationScenario {
    private static final List<String> KEYS = List.of("a/1", "a/2", "a/3/x", "b:1", "b:2", "c");
    private static final List<String> USERS = List.of("", "", "ann", "bob");
    private static final int LEASES = 4;
    private static final Bytes KEY = Bytes.utf8("a/1");

    private final CoordinationRecorder recorder;
    /// Java specifies the algorithm of this class, so every JDK gives the same requests.
    private final Random random = new Random(5);
    private final List<Once> repeatable = new ArrayList<>();

    CoordinationScenario(CoordinationRecorder recorder) {
        this.recorder = recorder;
    }

    void play() {
        importKeys();
        mix("history on demand");
        set(Setting.HISTORY, "off");
        mix("no history");
        set(Setting.HISTORY_PREFIXES, "a/");
        set(Setting.HISTORY, "on");
        mix("history of a prefix");
        set(Setting.HISTORY_PREFIXES, "");
        mix("whole history");
        exceedHistory();
        repeatOverTime();
        loadScripts();
    }

    private void importKeys() {
        recorder.begin("import");
        write(new Command.Put(Bytes.utf8("c"), KEY));
        expire(Bytes.utf8("c"), 1_000);
        var value = new Versioned(KEY, new Revision(20), new Revision(30), 4);
        write(new Adopt(new NoteEdit(Settings.IMPORT, "", "restored"), new Revision(100),
                List.of(new LeaseEdit.Grant(1, 5_000, ""), new LeaseEdit.Grant(2, 5_000, "")),
                List.of(new Adopt.KeyState(KEY, value, 1),
                        new Adopt.KeyState(Bytes.utf8("a/2"), value, 2),
                        new Adopt.KeyState(Bytes.utf8("b:1"), value, Traits.NO_LEASE)),
                List.of()));
        recorder.pass(Duration.ofMinutes(1));
        recorder.read(new RangeRead(KeyRange.ALL));
        write(new NoteEdit(Settings.IMPORT, "another", ""));
        write(new Adopt(new NoteEdit(Settings.IMPORT, "restored", ""), new Revision(200), List.of(),
                List.of(new Adopt.KeyState(Bytes.utf8("b:1"), null, Traits.NO_LEASE)),
                List.of(2L)));
        recorder.pass(Duration.ZERO);
        recorder.read(new RangeRead(KeyRange.ALL));
    }

    private void mix(String topic) {
        recorder.begin(topic);
        for (int i = 1; i <= 600; i++) {
            switch (random.nextInt(12)) {
                case 0, 1 -> write(anyLeaseEdit());
                case 2, 3 -> write(anyTxn(2));
                case 4, 5 -> write(Txn.of(anyPut()));
                case 6 -> write(anyOnce());
                case 7, 8 -> writeAnyOther();
                case 9 -> evictAny();
                case 10 -> recorder.pass(Duration.ofSeconds(random.nextInt(30)));
                default -> recorder.read(anyRead());
            }
            if (i % 100 == 0) write(new KeepHistory(anyRange(), random.nextBoolean()));
            if (i % 200 != 0) continue;
            recorder.readHistory();
            switch (i / 200) {
                case 1 -> call("SWAPDB 0 1");
                case 2 -> call("FLUSHDB");
                default -> write(new Command.Clear());
            }
        }
    }

    private LeaseEdit anyLeaseEdit() {
        long id = random.nextInt(LEASES);
        var lease = recorder.state().lease(id);
        var user = oneOf(USERS);
        return switch (random.nextInt(10)) {
            case 0 -> new LeaseEdit.Renew(id, user);
            case 1 -> new LeaseEdit.Describe(id, user);
            case 2 -> new LeaseEdit.Enumerate(user);
            case 3 -> new LeaseEdit.Revoke(id, user);
            case 4, 5 -> new LeaseEdit.End(id,
                    lease == null || random.nextInt(4) == 0 ? 0 : lease.serial());
            default -> new LeaseEdit.Grant(id, 1 + random.nextInt(60_000), user);
        };
    }

    private Txn anyTxn(int depth) {
        return new Txn(some(this::anyCompare), some(() -> anyOp(depth)), some(() -> anyOp(depth)));
    }

    private Txn.Compare anyCompare() {
        var target = oneOf(List.of(Txn.Target.VERSION, Txn.Target.CREATED, Txn.Target.MODIFIED,
                Txn.Target.LEASE, Txn.Target.VALUE));
        var relation = oneOf(List.of(Txn.Relation.EQUAL, Txn.Relation.NOT_EQUAL, Txn.Relation.LESS,
                Txn.Relation.GREATER));
        return new Txn.Compare(anyRange(), target, relation,
                random.nextBoolean() ? random.nextInt(LEASES) : anyRevision().number(), anyValue());
    }

    private Txn.Op anyOp(int depth) {
        return switch (random.nextInt(depth == 0 ? 5 : 6)) {
            case 0, 1 -> anyPut();
            case 2 -> new Txn.Update(anyPut(), random.nextBoolean(), random.nextBoolean());
            case 3 -> random.nextBoolean()
                    ? new Txn.Delete(anyRange(), random.nextBoolean())
                    : new Txn.Delete(anyRange(), true, 1);
            case 4 -> new Txn.Get(anyRead());
            default -> new Txn.Nested(anyTxn(depth - 1));
        };
    }

    private Txn.Put anyPut() {
        var traits = new Traits(random.nextInt(LEASES), oneOf(List.of("", "text/plain")),
                oneOf(List.of("", "", "gzip")));
        return new Txn.Put(anyKey(), anyValue(),
                oneOf(List.of(new Expiry.Never(), new Expiry.Keep(), new Expiry.In(20_000))),
                traits, random.nextBoolean());
    }

    /// Returns a repetition, another command with a used key, or a new one.
    private Once anyOnce() {
        if (!repeatable.isEmpty() && random.nextBoolean()) {
            var earlier = oneOf(
                    repeatable.subList(Math.max(0, repeatable.size() - 30), repeatable.size()));
            return random.nextInt(4) == 0 ? new Once(earlier.id(), anyTxn(0)) : earlier;
        }
        repeatable.add(new Once(Bytes.utf8("id" + repeatable.size()),
                oneOf(List.of(anyTxn(1), new LeaseEdit.Grant(Duration.ofSeconds(5)),
                        new Command.Edit(anyKey(), new Amendment.Add(5)),
                        new Command.Delete(anyKey(), Condition.EXISTS, true)))));
        return repeatable.getLast();
    }

    /// These writes know nothing of leases and of the history, but must maintain both.
    private void writeAnyOther() {
        var key = anyKey();
        switch (random.nextInt(8)) {
            case 0 -> write(new Command.Put(key, anyValue()));
            case 1 -> write(new Command.Edit(key, new Amendment.Append(anyValue())));
            case 2 -> write(new Command.Rename(key, anyKey(), true));
            case 3 -> write(new Command.Copy(key, anyKey(), true));
            case 4 -> expire(key, 10_000);
            default -> call(oneOf(List.of("HSET % f v", "RPUSH % a b", "LPOP %", "MOVE % 1",
                    "SETBIT % 7 1", "BITOP NOT % c")).replace("%", key.toUtf8()));
        }
    }

    private void evictAny() {
        int database = random.nextInt(4) / 3;
        var key = anyKey();
        var row = recorder.state().stored(database, key);
        recorder.evict(database, key,
                row == null || random.nextInt(4) == 0 ? anyRevision() : row.modified());
    }

    private void exceedHistory() {
        recorder.begin("limits of the history");
        for (int bytes : List.of(1_100_000, 2_200_000)) {
            write(new Command.Put(KEY, Bytes.wrap(new byte[bytes])));
            call("SETBIT a/1 0 1");
        }
        recorder.readHistory();
        set(Setting.HISTORY_SIZE, "1mb");
        for (int i = 0; i < 20; i++) {
            write(new Command.Put(KEY, Bytes.wrap(new byte[50_000])));
            recorder.read(new RangeRead(KeyRange.ALL).at(anyRevision()));
        }
        set(Setting.HISTORY_SECONDS, "1");
        recorder.pass(Duration.ofSeconds(2));
        recorder.readHistory();

        write(new Command.Put(KEY, Bytes.wrap(new byte[1_000_000])));
        for (int i = 0; i < 17; i++)
            write(new Command.Copy(KEY, Bytes.utf8("copy" + i), true));
        set(Setting.HISTORY_SIZE, "64mb");
        var beforeLargeDelete = recorder.state().revision();
        write(Txn.of(new Txn.Delete(KeyRange.ALL, false)));
        recorder.read(new RangeRead(KeyRange.ALL).at(beforeLargeDelete));

        set(Setting.HISTORY, "off");
        set(Setting.HISTORY, "auto");
        for (int i = 0; i < 34; i++)
            write(new KeepHistory(KeyRange.withPrefix(Bytes.utf8("prefix" + i + "/"))));
        write(new Command.Put(KEY, anyValue()));
        recorder.readHistory();
    }

    /// An outcome is kept for ten minutes, and once more after a jump of the clock.
    private void repeatOverTime() {
        recorder.begin("lifetime of an idempotency key");
        for (int seconds : List.of(0, 599, 2, 8 * 3_600, 599, 2)) {
            recorder.pass(Duration.ofSeconds(seconds));
            write(new Once(KEY, new Command.Edit(KEY, new Amendment.Add(1))));
        }
    }

    private void loadScripts() {
        recorder.begin("scripts");
        write(new ScriptEdit(1, ScriptEdit.Kind.REPLACE, Bytes.utf8("first")));
        write(new ScriptEdit(2, ScriptEdit.Kind.APPEND, Bytes.wrap(new byte[100_000])));
        write(new ScriptEdit(2, ScriptEdit.Kind.APPEND, Bytes.utf8("outdated")));
        write(new ScriptEdit(3, ScriptEdit.Kind.SHRINK, Bytes.utf8("less")));
        write(new Command.Program(Bytes.utf8("message")));
    }

    private RangeRead anyRead() {
        return new RangeRead(anyRange(), random.nextBoolean() ? null : anyRevision(),
                1 + random.nextInt(6), oneOf(List.of(RangeRead.Shows.KEYS, RangeRead.Shows.VALUES)),
                random.nextBoolean(), null);
    }

    private KeyRange anyRange() {
        return oneOf(List.of(KeyRange.of(anyKey()), KeyRange.of(anyKey()),
                KeyRange.withPrefix(Bytes.utf8("a/")), new KeyRange(anyKey(), null)));
    }

    /// Returns a recent revision, or the next one.
    private Revision anyRevision() {
        return new Revision(recorder.state().revision().number() + 1 - random.nextInt(20));
    }

    private Bytes anyKey() {
        return Bytes.utf8(oneOf(KEYS));
    }

    private Bytes anyValue() {
        return Bytes.utf8(Integer.toString(random.nextInt(4)));
    }

    private <T> T oneOf(List<? extends T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private <T> List<T> some(Supplier<T> next) {
        return Stream.generate(next).limit(random.nextInt(4)).toList();
    }

    private void set(Setting setting, String value) {
        write(new SettingsEdit(Map.of(setting, value)));
    }

    private void expire(Bytes key, long millis) {
        write(new Command.Expire(key, new Expiry.In(millis), Command.Expire.When.ALWAYS, false));
    }

    private void call(String line) {
        write(new Command.DefinedCall(RedisCommands.call(line.split(" ", -1))));
    }

    private void write(Command command) {
        recorder.write(command);
    }
}
