package org.bellwether.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Expiry;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Revision;
import org.bellwether.api.Txn;
import org.bellwether.api.Watch;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.fields.CommandCodec;
import org.bellwether.redis.RedisCommands;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A watch notices the changes that the key's row does not show, and few others.
class WatchTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Bytes OTHER = Bytes.utf8("other");
    private static final Command.Put CREATE = new Command.Put(KEY, KEY);
    private static final Command.Delete DELETE = new Command.Delete(KEY);

    private long millis = 1_000;
    private final LeadingMachine leader = new LeadingMachine(RulesVersion.NEWEST, millis);

    static Stream<List<Command>> changesThatLeaveTheKeyAbsent() {
        var inOtherDatabase = new Command.InDatabase(1, CREATE);
        return Stream.of(List.of(CREATE, DELETE), List.of(call("RPUSH k job"), call("LPOP k")),
                List.of(new Command.Transaction(List.of(), List.of(CREATE, DELETE))),
                List.of(new Command.Transaction(List.of(), List.of(CREATE, call("FLUSHDB")))),
                List.of(CREATE, new Command.Rename(KEY, OTHER, true)),
                List.of(CREATE, call("MOVE k 1")), List.of(CREATE, new Command.Clear()),
                List.of(inOtherDatabase, CREATE, call("FLUSHDB")),
                List.of(CREATE, call("SWAPDB 0 1")),
                List.of(inOtherDatabase, call("SWAPDB 0 1"), call("SWAPDB 1 0")),
                List.of(CREATE, Txn.of(new Txn.Delete(KeyRange.withPrefix(KEY), false))));
    }

    @ParameterizedTest
    @MethodSource("changesThatLeaveTheKeyAbsent")
    void changeIsNoticedInItsEntry_inALayer_andInTheTables(List<Command> changes) {
        var watch = watch();
        var layers = new Layers(leader.machine, leader.tables);
        var entry = leader.open(millis, layers);
        assertTrue(holds(watch, entry));
        changes.forEach(change -> perform(change, entry).orThrow());
        assertFalse(holds(watch, entry));

        var executed = entry.finish();
        layers.add(Objects.requireNonNull(executed.layer()));
        assertFalse(holds(watch, leader.open(millis, layers)));
        assertTrue(holds(watch), "a dropped layer leaves no trace");

        // A replica applies the entry like this, and may lead when the transaction arrives.
        leader.apply(MutationPayload.whole(executed.stamp(), executed.mutations()));
        assertFalse(holds(watch));
        assertTrue(holds(watch()));
    }

    @Test
    void keyThatHasExpiredIsNoticedBeforeAndAfterItsRemoval() {
        var early = watch();
        write(new Command.Put(KEY, KEY, new Expiry.In(5)));
        millis += 100;
        write(new Command.Put(OTHER, OTHER));
        var late = watch();
        assertEquals(List.of(false, true), List.of(holds(early), holds(late)));
        leader.lead(millis, entry -> entry.removeDue(leader.tables.expiredKeys(millis, 1)));
        assertEquals(1, leader.machine.expiredKeys());
        assertEquals(List.of(false, true), List.of(holds(early), holds(late)));
    }

    @Test
    void swapOfKeysWithTheSameRevisionIsNoticed() {
        write(new Command.Transaction(List.of(),
                List.of(CREATE, new Command.InDatabase(1, new Command.Put(KEY, OTHER)))));
        var watch = watch();
        write(call("SWAPDB 0 1"));
        assertFalse(holds(watch));
    }

    @Test
    void otherKeysDoNotDisturbAWatch() {
        writeEach("old", 150_000, key -> new Command.Put(key, KEY));
        var watch = watch();
        writeEach("old", 150_000, Command.Delete::new);
        writeEach("short", 30_000, key -> new Command.Put(key, KEY));
        writeEach("short", 30_000, Command.Delete::new);
        write(new Command.InDatabase(1, CREATE));
        write(new Command.InDatabase(1, DELETE));
        write(call("SWAPDB 1 2"));
        for (int i = 0; i < 1_000; i++)
            assertTrue(holds(new Watch(Bytes.utf8("k" + i), Revision.NONE, watch.since())));
        assertTrue(holds(watch));
    }

    @Test
    void changeIsNoticedAfterItsKeyWasForgotten() {
        write(new Command.Put(OTHER, OTHER));
        var watch = watch();
        write(CREATE);
        write(DELETE);
        writeEach("short", 250_000, key -> new Command.Put(key, KEY));
        writeEach("short", 250_000, Command.Delete::new);
        assertFalse(holds(watch));
        assertTrue(holds(new Watch(OTHER, new Revision(1), watch.since())));
        leader.machine.tablesReplaced();
        assertFalse(holds(watch));
        assertTrue(holds(watch()));
    }

    /// A snapshot does not show the keys that came and went before it.
    @Test
    void snapshotFailsAnEarlierWatchOfAnAbsentKey() {
        write(new Command.Put(OTHER, OTHER));
        var watch = watch();
        write(new Command.Put(OTHER, KEY));
        assertTrue(holds(watch));
        leader.machine.tablesReplaced();
        assertFalse(holds(watch));
        assertTrue(holds(watch()));
    }

    @Test
    void changeIsNoticedAtTheEndOfALargeDelete() {
        writeEach("a", 5_000, key -> new Command.Put(key, KEY));
        var watch = watch();
        write(CREATE);
        write(Txn.of(new Txn.Delete(new KeyRange(Bytes.utf8("a"), null), false)));
        assertNull(MachineReads.valueIn(leader.machine, KEY));
        assertFalse(holds(watch));
    }

    private static Command.Plain call(String line) {
        return new Command.DefinedCall(RedisCommands.call(line.split(" ", -1)));
    }

    private Watch watch() {
        var row = leader.machine.stored(0, KEY);
        return new Watch(KEY, row == null ? Revision.NONE : row.modified(),
                leader.machine.revision());
    }

    private void writeEach(String prefix, int count, Function<Bytes, Command.Single> command) {
        for (int first = 0; first < count; first += 1_000) {
            write(new Command.Batch(IntStream.range(first, first + 1_000)
                    .mapToObj(i -> command.apply(Bytes.utf8(prefix + i))).toList()));
        }
    }

    private void write(Command command) {
        leader.lead(millis, entry -> perform(command, entry).orThrow());
    }

    private boolean holds(Watch watch) {
        return holds(watch, leader.open(millis, new Layers(leader.machine, leader.tables)));
    }

    private static boolean holds(Watch watch, OpenEntry entry) {
        var transaction = new Command.Transaction(List.of(watch), List.of(new Read.Size()));
        return perform(transaction, entry) instanceof Outcome.Applied;
    }

    private static Outcome perform(Command command, OpenEntry entry) {
        return entry.perform(CommandCodec.decode(CommandCodec.encode(command), RedisCommands.ALL),
                (_, _) -> Bytes.EMPTY);
    }
}
