package org.bellwether.machine;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Command.Expire.When;
import org.bellwether.api.Expiry;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Step;
import org.bellwether.contract.NodeLimits;
import org.bellwether.fields.CommandCodec;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.redis.Calls;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.TableChecksum;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The rows of collections and databases, whatever the type of a collection is.
class KeyspaceTest {
    private static final long NOW = LeadingMachine.START_MILLIS;
    private static final Bytes LIST = Bytes.utf8("list");
    private static final Bytes OTHER = Bytes.utf8("other");
    private static final String BLOCK_BYTES = "bytes in the blocks that it changes";
    private static final int ELEMENTS = 2_000;
    private static final String ELEMENT = "e".repeat(200);

    private final LeadingMachine leader = new LeadingMachine();
    private final MemoryStorage storage = leader.tables;
    private final Machine machine = leader.machine;

    @BeforeEach
    void fill() {
        apply(push("list"));
    }

    private static Command.DefinedCall push(String key) {
        return call("RPUSH", Stream
                .concat(Stream.of(key), Collections.nCopies(ELEMENTS, ELEMENT).stream())
                .toArray(String[]::new));
    }

    private static Command.DefinedCall call(String command, String... arguments) {
        return new Command.DefinedCall(Calls.of(command, arguments));
    }

    private Outcome apply(Command command) {
        return leader.write(command);
    }

    /// Applies an entry of version 4, which has commands. Its limits decide what it has changed.
    private Outcome replay(Command command) {
        return machine.apply(storage.appliedIndex() + 1,
                Payload.of(storage.metadata().stamp(), List.of(CommandCodec.encode(command))))
                .getFirst();
    }

    private String length(int database, String key) {
        var query = new Read.DefinedQuery(Calls.of("LLEN", key), 0, 0);
        var result = machine.read(new Read.InDatabase(database, query)).orThrow().result();
        return ((Result.Output) result).bytes().toUtf8().strip();
    }

    /// Returns the number of rows when the leader's entries have removed all that is due.
    private long rowsAfterTicks() {
        leader.tickUntilIdle();
        try (var view = storage.view()) {
            var sum = new TableChecksum.Sum();
            view.scan(Bytes.EMPTY, sum);
            assertEquals(storage.metadata().checksum(), sum.checksum());
        }
        return storage.metadata().keys();
    }

    static List<Command> removals() {
        var value = Bytes.utf8("value");
        var delete = new Command.Delete(LIST);
        return List.of(delete, call("LTRIM", "list", "1", "0"),
                new Command.Expire(LIST, new Expiry.In(0), When.ALWAYS),
                new Command.Expire(LIST, new Expiry.In(5), When.ALWAYS),
                new Command.Put(LIST, value, new Expiry.In(0)),
                new Command.Batch(List.of(new Command.Put(LIST, value), delete)),
                new Command.Transaction(List.of(), List.of(new Command.Put(OTHER, value),
                        new Command.Rename(OTHER, LIST, true), delete)),
                new Command.Transaction(List.of(), List.of(new Command.Copy(LIST, OTHER, false),
                        new Command.Copy(OTHER, LIST, true), new Command.Delete(OTHER), delete)),
                new Command.Transaction(List.of(), List.of(call("MOVE", "list", "3"),
                        new Command.InDatabase(3, delete))));
    }

    @ParameterizedTest
    @MethodSource("removals")
    void aRemovedCollectionLeavesOnlyTheCatalog(Command removal) {
        apply(removal).orThrow();
        leader.elapse(5);
        assertEquals(1, rowsAfterTicks());
        assertEquals(0, MachineReads.keysIn(machine));
    }

    @Test
    void aWriteOverAnExpiredCollectionRemovesItsBlocks() {
        apply(new Command.Expire(LIST, new Expiry.In(5), When.ALWAYS));
        leader.elapse(5);
        apply(call("RPUSH", "list", "new"));
        assertEquals(":1", length(0, "list"));
        assertEquals(2, rowsAfterTicks());
    }

    /// kvrocks#1278 and kvrocks#876
    @Test
    void anExpiredCollectionHasNoType_andItsBlocksAreNotRead() {
        apply(new Command.Expire(LIST, new Expiry.In(5), When.ALWAYS));
        leader.elapse(5);
        long before = machine.lookedUpBytes();
        assertEquals(Result.Absent.ABSENT,
                machine.read(new Read.Describe(LIST)).orThrow().result());
        assertEquals(":0", length(0, "list"));
        assertEquals(2L * requireNonNull(storage.get(LIST)).value().length(),
                machine.lookedUpBytes() - before);
    }

    /// KeyDB#748
    @Test
    void aCollectionIsInTheIndexOfExpiriesOnce() {
        for (int millis = 1; millis <= 3; millis++)
            apply(new Command.Expire(LIST, new Expiry.In(millis), When.ALWAYS));
        assertEquals(List.of(), storage.expiredKeys(NOW + 2, 10));
        assertEquals(List.of(LIST), storage.expiredKeys(NOW + 3, 10));
    }

    @Test
    void deletingALargeCollectionRemovesOnlyAFewRowsAtOnce() {
        long before = storage.metadata().keys();
        apply(new Command.Delete(LIST));
        assertTrue(before > 200 && before - storage.metadata().keys() < 20);
    }

    @Test
    void aCopyKeepsItsElementsWhenTheOriginalIsGone() {
        long rows = rowsAfterTicks();
        apply(new Command.Copy(LIST, OTHER, false));
        apply(new Command.Delete(LIST));
        assertEquals(rows, rowsAfterTicks());
        assertEquals(new Result.Output(Bytes.utf8(":" + ELEMENTS + "\r\n")),
                apply(call("LREM", "other", "0", ELEMENT)).orThrow().result());
    }

    @Test
    void aReplayedCommandBeyondItsWorkChangesNothing() {
        for (int i = 0; i < 110; i++)
            apply(push("list"));
        var before = storage.metadata().checksum();
        assertEquals("steps",
                exceededUnit(replay(call("SORT", "list", "ALPHA", "STORE", "other"))));
        assertEquals(BLOCK_BYTES, exceededUnit(replay(call("COPY", "list", "other"))));
        assertEquals(before, storage.metadata().checksum());
    }

    private static String exceededUnit(Outcome outcome) {
        var refused = assertInstanceOf(Outcome.Refused.class, outcome);
        return assertInstanceOf(Refusal.OverLimit.class, refused.why()).unit();
    }

    private List<Outcome> stepsOf(List<Step> steps) {
        var outcome = replay(new Command.Transaction(List.of(), steps));
        return ((Result.Steps) outcome.orThrow().result()).outcomes();
    }

    private static Command.Copy copy(int number) {
        return new Command.Copy(LIST, Bytes.utf8("copy" + number), true);
    }

    @Test
    void aReplayedTransactionStopsCopyingBeforeItFillsTheHeap_andItsPlainWritesGoOn() {
        var steps = new ArrayList<Step>();
        for (int i = 0; i < 1_000; i++)
            steps.add(copy(i));
        steps.add(new Command.Put(OTHER, OTHER));
        var outcomes = stepsOf(steps);
        long copies = outcomes.stream().takeWhile(Outcome.Applied.class::isInstance).count();
        assertEquals(NodeLimits.CHANGED_BLOCK_BYTES_MAX,
                (double) copies * ELEMENTS * ELEMENT.length(),
                5e6);
        assertEquals(BLOCK_BYTES, exceededUnit(outcomes.get(999)));
        assertInstanceOf(Outcome.Applied.class, outcomes.getLast());
    }

    @Test
    void aBlockCountsOnce_howeverOftenAReplayedTransactionChangesIt() {
        // The long field has a block of 100 KB, which each command writes again.
        var field = "x".repeat(100_000);
        apply(call("HSET", "hash", field, "0", "short", "0"));
        stepsOf(Collections.nCopies(500, call("HINCRBY", "hash", field, "1")))
                .forEach(Outcome::orThrow);
    }

    @Test
    void aReplayedTransactionRefusesCallsBeyondItsWork() {
        var search = call("LREM", "list", "0", "absent");
        var result = replay(new Command.Transaction(List.of(), Collections.nCopies(1_000, search)));
        var outcomes = ((Result.Steps) result.orThrow().result()).outcomes();
        assertInstanceOf(Outcome.Applied.class, outcomes.getFirst());
        assertInstanceOf(Outcome.Refused.class, outcomes.getLast());
    }

    @Test
    void swappedDatabasesKeepTheirKeysAndCounts() {
        apply(call("SWAPDB", "0", "7"));
        apply(new Command.Put(OTHER, OTHER));
        apply(new Command.Put(LIST, OTHER));
        assertEquals(":" + ELEMENTS, length(7, "list"));
        assertEquals(2, MachineReads.keysIn(machine));
        assertEquals(new Result.Amount(1),
                machine.read(new Read.InDatabase(7, new Read.Size())).orThrow().result());
    }

    @Test
    void aKeyThatLooksLikeAnOwnRowIsAKeyLikeAnyOther() {
        var ownKeys = new ArrayList<Bytes>();
        try (var view = storage.view()) {
            view.scan(RowKeys.PREFIX, (key, _) -> ownKeys.add(key));
        }
        for (var key : ownKeys) {
            assertNull(MachineReads.valueIn(machine, key));
            apply(new Command.Put(key, OTHER));
            assertEquals(OTHER, requireNonNull(MachineReads.valueIn(machine, key)).value());
        }
        assertEquals(1 + ownKeys.size(), MachineReads.keysIn(machine));
        assertEquals(new Result.Output(Bytes.utf8(":" + ELEMENTS + "\r\n")),
                apply(call("LREM", "list", "0", ELEMENT)).orThrow().result());
    }
}
