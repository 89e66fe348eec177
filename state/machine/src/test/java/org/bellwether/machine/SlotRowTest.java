package org.bellwether.machine;

import static org.bellwether.api.NumberedWrite.FORGOTTEN;
import static org.bellwether.api.NumberedWrite.NOT_RUN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.Arrays;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Txn;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.fields.CommandCodec;
import org.bellwether.machine.call.NoCalls;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The rules by which a [NumberedWrite] runs at most once.
class SlotRowTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Command ADD = new Command.Edit(KEY, new Amendment.Add(1));
    private static final long START = 1_800_000_000_000L;
    private static final long UNTIL = START + 1_000;

    private final MemoryStorage tables = new MemoryStorage();
    private final Machine machine = new Machine(tables, NoCalls.TABLE);
    private long millis = START;

    @BeforeEach
    void upgrade() {
        machine.apply(1, Payload.upgrade(RulesVersion.V11, new Stamp(millis, millis)));
    }

    private static NumberedWrite numbered(long number, long untilMillis,
            @Nullable Command command) {
        return new NumberedWrite(Bytes.utf8("slot"), number, untilMillis, command);
    }

    private Outcome write(Command command) {
        return DirectHost.execute(machine, tables, new Stamp(millis, millis), command, _ -> {
        });
    }

    private Outcome send(long number, Command command) {
        return write(numbered(number, UNTIL, command));
    }

    private Outcome settle(long number) {
        return write(numbered(number, UNTIL, null));
    }

    private void removeRowsDueAt(long nowMillis) {
        millis = nowMillis;
        var layers = new Layers(machine, tables);
        var entry = machine.open(layers, new Stamp(millis, millis),
                new WriteLimits(Limits.DEFAULT, 1 << 20), new DirectHost(layers)).get();
        entry.removeDue(tables.expiredKeys(millis, Limits.DUE_KEYS_MAX));
        var executed = entry.finish();
        machine.apply(tables.appliedIndex() + 1,
                MutationPayload.whole(executed.stamp(), executed.mutations()));
    }

    private void assertAdditions(long count) {
        assertEquals(new Result.Amount(count + 1), write(ADD).orThrow().result());
    }

    private long slotRows() {
        long[] rows = {0};
        try (var view = tables.view()) {
            view.scan(Bytes.EMPTY, (key, _) -> {
                if (RowKeys.idOfOutcome(key) != null) rows[0]++;
                return true;
            });
        }
        return rows[0];
    }

    @Test
    void aWriteThatHasRunIsSettledWithItsOutcome() {
        var first = send(1, ADD).orThrow();
        write(ADD);
        assertEquals(first, settle(1));
        assertEquals(first, send(1, ADD));
        assertAdditions(2);
    }

    @Test
    void anAttemptThatArrivesAfterItsSettlementIsDropped() {
        assertEquals(NOT_RUN, settle(1));
        assertEquals(NOT_RUN, send(1, ADD));
        assertAdditions(0);
    }

    @Test
    void aHigherNumberEndsTheLowerOnes_untilTheLastOfTheirDeadlines() {
        assertEquals(NOT_RUN, settle(1));
        write(numbered(2, START + 10, ADD)).orThrow();
        removeRowsDueAt(UNTIL - 1);
        assertEquals(FORGOTTEN, send(1, ADD));
        assertEquals(FORGOTTEN, settle(1));
        assertAdditions(1);
    }

    @Test
    void aForgottenWriteNeverRuns_evenIfTheNextLeadersClockIsBehind() {
        send(1, ADD).orThrow();
        removeRowsDueAt(UNTIL);
        assertEquals(0, slotRows());
        millis = START;
        assertEquals(FORGOTTEN, settle(1));
        assertEquals(FORGOTTEN, send(1, ADD));
        assertAdditions(1);
    }

    @Test
    void aDeadlineMayLieOnlySoFarAhead() {
        long latest = START + NumberedWrite.KEPT_MAX.toMillis();
        assertEquals(FORGOTTEN, write(numbered(1, latest + 1, ADD)));
        write(numbered(2, latest, ADD)).orThrow();
        assertAdditions(1);
    }

    @Test
    void aWriteWithoutChangesLeavesNoRow() {
        send(1, new Command.Delete(KEY)).orThrow();
        assertInstanceOf(Outcome.Refused.class,
                send(2, new Command.Put(KEY, KEY, new Condition.ValueIs(KEY))));
        assertEquals(0, slotRows());
        assertEquals(NOT_RUN, settle(2));
    }

    @Test
    void aFlushForgetsNoOutcome() {
        var first = send(1, ADD).orThrow();
        write(new Command.Clear()).orThrow();
        assertEquals(first, settle(1));
    }

    @Test
    void rowsGrowWithTheOpenWrites_andNotWithTheNumberOfWrites() {
        for (int number = 1; number <= 300; number++)
            write(new NumberedWrite(Bytes.utf8("slot" + number % 3), number, UNTIL, ADD)).orThrow();
        assertEquals(3, slotRows());
        assertAdditions(300);
    }

    @Test
    void theCodecKeepsAWriteAndASettlement() {
        for (var command : Arrays.asList(ADD, Txn.of(new Txn.Increment(KEY, 1)),
                new Once(KEY, ADD), new LeaseEdit.Grant(7, 1_000, "user"),
                new FeedEdit.Delete("feed"), null)) {
            var write = numbered(Long.MAX_VALUE, UNTIL, command);
            assertEquals(write, CommandCodec.decode(CommandCodec.encode(write), NoCalls.TABLE));
        }
    }
}
