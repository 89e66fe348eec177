package org.bellwether.machine;

import static org.bellwether.redis.Calls.numbered;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Step;
import org.bellwether.contract.NodeLimits;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.fields.CommandCodec;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.redis.Calls;
import org.bellwether.redis.RedisCommands;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.TableChecksum;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Collections of 200 kB on a node that lets a command hold 100 kB.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HeldMemoryTest {
    private static final long HELD_BYTES_MAX = 100_000;
    private static final String LONG = "x".repeat(1_000);

    private final LeadingMachine large = new LeadingMachine();
    private final Machine small = new Machine(large.tables, RedisCommands.ALL,
            RulesVersion.NEWEST,
            Limits.DEFAULT,
            HELD_BYTES_MAX);

    @BeforeAll
    void fill() {
        large.say("RPUSH list " + numbered(LONG + "#", 0, 200));
        large.say("RPUSH ids " + numbered("#", 0, 200));
        large.say("RPUSH same " + numbered("a", 0, 10_000));
        large.say("SADD set " + numbered(LONG + "#", 0, 200));
        large.say("SADD numbers " + numbered("#", 0, 3_000));
        large.say("GEOADD zset " + numbered("1 1 " + LONG + "#", 0, 200));
        large.say("HSET hash " + numbered("# " + LONG, 0, 200));
        large.say("XGROUP CREATE stream group 0 MKSTREAM");
        for (int i = 0; i < 200; i++) {
            large.say("XADD stream * field " + LONG);
            large.say("XREADGROUP GROUP group " + LONG + i + " STREAMS stream >");
            large.say("SETBIT string:" + i + " 8000 1");
            large.say("HSET hash:" + i + " a " + LONG + " b " + LONG);
        }
    }

    private static Read.DefinedQuery query(String line) {
        var words = line.split(" ", -1);
        return new Read.DefinedQuery(Calls.of(words[0],
                Arrays.copyOfRange(words, 1, words.length)), 0, 0);
    }

    private Outcome readLong(Machine machine, String line) {
        try (var view = large.tables.view()) {
            return machine.prepareRead(view, query(line), NodeLimits.LONG_READ_STEPS_MAX,
                    NodeLimits.LONG_READ_BYTES_MAX, TurnBudget.unlimited()).get();
        }
    }

    @Test
    void aReadEndsWhenItsBudgetHasNoMoreMemory() {
        try (var view = large.tables.view()) {
            var read = large.machine.prepareRead(view, query("SORT_RO list ALPHA LIMIT 0 1"),
                    NodeLimits.LONG_READ_STEPS_MAX, NodeLimits.LONG_READ_BYTES_MAX,
                    TurnBudget.unlimited().withMemory(bytes -> bytes <= HELD_BYTES_MAX));
            assertThrows(TurnOverException.class, read::get);
        }
    }

    /// The garbage collector gives two regions of 1 MiB to each copy of this member.
    @Test
    void aLargeElementCountsWithTheHeapThatItTakes() {
        var node = new LeadingMachine();
        node.say("SADD wide " + "x".repeat(1 << 20));
        try (var view = node.tables.view()) {
            var read = node.machine.prepareRead(view, query("SUNION" + " wide".repeat(10)),
                    NodeLimits.LONG_READ_STEPS_MAX, NodeLimits.LONG_READ_BYTES_MAX,
                    TurnBudget.unlimited().withMemory(bytes -> bytes <= 18 << 20));
            assertThrows(TurnOverException.class, read::get);
        }
    }

    /// Applies an entry of version 4, which has commands in place of mutations.
    private static Outcome replay(Machine machine, MemoryStorage tables, Command command) {
        return machine.apply(tables.appliedIndex() + 1,
                Payload.of(tables.metadata().stamp(), List.of(CommandCodec.encode(command))))
                .getFirst();
    }

    private static void assertOverLimit(Outcome outcome) {
        var refusal = assertInstanceOf(Refusal.OverLimit.class,
                assertInstanceOf(Outcome.Refused.class, outcome).why());
        assertEquals("command of " + refusal.actual() + " bytes of memory is over the limit of "
                + HELD_BYTES_MAX, refusal.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"SORT_RO list ALPHA LIMIT 0 1", "SORT_RO set BY nosort LIMIT 0 1",
            "SORT_RO zset ALPHA LIMIT 0 1", "SORT_RO ids BY string:* ALPHA LIMIT 0 1",
            "SORT_RO ids BY hash:*->a ALPHA LIMIT 0 1", "SORT_RO same BY nosort GET a GET b",
            "SUNION set set", "SINTER set set", "SDIFF set set", "ZUNION 2 zset set",
            "ZINTER 2 zset set", "ZDIFF 1 zset", "SRANDMEMBER numbers 2000",
            "HRANDFIELD hash -200 WITHVALUES", "LPOS same a COUNT 0", "DUMP stream",
            "GEOSEARCH zset FROMLONLAT 1 1 BYRADIUS 1 km COUNT 1", "XPENDING stream group",
            "XINFO STREAM stream FULL"})
    void aReadThatCollectsTooMuchIsRefused_butNotInAReplayedEntry(String line) {
        assertOverLimit(readLong(small, line));

        var transaction = new Command.Transaction(List.of(), List.of(query(line)));
        var applied = replay(small, large.tables, transaction);
        var outcomes = ((Result.Steps) applied.orThrow().result()).outcomes();
        // An entry with commands has the reply of version 4, which lacks `active-time`.
        if (line.startsWith("XINFO"))
            assertInstanceOf(Outcome.Applied.class, outcomes.getFirst());
        else
            assertEquals(List.of(readLong(large.machine, line).orThrow()), outcomes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SINTERCARD 2 set set", "ZINTERCARD 2 zset set", "LPOS same b COUNT 0",
            "GEOSEARCH zset FROMLONLAT 1 1 BYRADIUS 1 km COUNT 1 ANY",
            "SORT_RO list BY nosort LIMIT 100 3"})
    void aReadThatKeepsLittleNeedsLittle(String line) {
        assertEquals(readLong(large.machine, line).orThrow(), readLong(small, line));
    }

    /// The steps decide which later commands of a transaction are performed, so they are a part of the rules.
    @Test
    void replayedDumpOfAHashCountsTheStepsOfVersion4() {
        // From version 10, the row of the hash is longer.
        var machine = new LeadingMachine(RulesVersion.V9, LeadingMachine.START_MILLIS);
        for (int from = 0; from < 5_000; from += 1_000)
            machine.say("HSET big " + numbered("f# " + LONG, from, from + 1_000));

        var outcome = replay(machine.machine, machine.tables,
                new Command.Transaction(List.of(), Collections.nCopies(60, query("DUMP big"))));

        var steps = ((Result.Steps) outcome.orThrow().result()).outcomes();
        assertEquals(new Outcome.Refused(
                new Refusal.OverLimit("reply", 4_194_382, Limits.ANSWER_BYTES_MAX, "bytes")),
                steps.getFirst());
        assertEquals(new Outcome.Refused(
                new Refusal.OverLimit("transaction", 10_437_840, 10_029_400, "steps")),
                steps.getLast());
    }

    @Test
    void theChecksumIsRightAfterAnEntryHasForgottenAReplacedValue() {
        var machine = new LeadingMachine();
        var key = Bytes.utf8("page");
        var page = new Command.Put(key, Bytes.utf8(LONG.repeat(100)));
        var note = new Command.Put(key, Bytes.utf8("note"));
        for (var steps : List.<List<Step>>of(List.of(note), List.of(new Command.Delete(key)),
                List.of(note, page, note), List.of(note, new Command.Clear(), page))) {
            machine.write(page);

            machine.write(new Command.Transaction(List.of(), steps));

            var sum = new TableChecksum.Sum();
            try (var view = machine.tables.view()) {
                view.scan(Bytes.EMPTY, sum);
            }
            assertEquals(sum.checksum(), machine.tables.metadata().checksum());
        }
    }
}
