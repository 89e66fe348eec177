package org.bellwether.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Expiry;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.fields.CommandCodec;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Dates and durations, which end by different clocks.
class DeadlineTest {
    private static final Bytes DATE = Bytes.utf8("date");
    private static final Bytes DURATION = Bytes.utf8("duration");
    private static final long NOW = 1_700_000_000_000L;

    private final LeadingMachine leader = new LeadingMachine(RulesVersion.V3, NOW);
    private final MemoryStorage storage = leader.tables;
    private final Machine machine = leader.machine;
    private Stamp now = new Stamp(NOW, NOW);

    private Outcome apply(Command command) {
        if (!machine.isBelowFloor()) return leader.writeAll(now, command).getFirst();
        return machine.apply(storage.appliedIndex() + 1,
                Payload.of(now, List.of(CommandCodec.encode(command)))).getFirst();
    }

    private void raise() {
        machine.apply(storage.appliedIndex() + 1, Payload.upgrade(RulesVersion.NEWEST, now));
    }

    private void put(Bytes key, Expiry expiry) {
        assertInstanceOf(Outcome.Applied.class,
                apply(new Command.Put(key, key, Condition.ALWAYS, expiry, false)));
    }

    private void putBoth() {
        raise();
        put(DATE, new Expiry.At(NOW + 1_000));
        put(DURATION, new Expiry.In(1_000));
    }

    private void pass(long elapsed, long date) {
        now = new Stamp(now.elapsedMillis() + elapsed, now.dateMillis() + date);
        leader.removeDue(now, List.of());
    }

    private @Nullable Long expiry(Bytes key) {
        var value = MachineReads.valueIn(machine, key);
        return value == null ? null : value.expires();
    }

    @Test
    void eachEndsByItsOwnClock() {
        putBoth();
        pass(0, 999);
        assertEquals(NOW + 1_000, expiry(DATE));
        assertEquals(NOW + 1_999, expiry(DURATION), "now plus what is left");
        pass(0, 1);
        assertNull(expiry(DATE));
        assertEquals(1, MachineReads.keysIn(machine));
        pass(999, 0);
        assertEquals(NOW + 1_001, expiry(DURATION));
        pass(1, 0);
        assertNull(expiry(DURATION));
        assertEquals(0, MachineReads.keysIn(machine));
    }

    @Test
    void expiredKeyStaysGoneWhenTheDateGoesBack() {
        putBoth();
        pass(0, 1_000);
        pass(0, -1_000);
        assertNull(expiry(DATE));
        assertEquals(NOW + 1_000, storage.metadata().stamp().dateMillis(),
                "its row is still there");
        leader.removeDue(now, List.of(DATE));
        pass(0, 0);
        assertEquals(NOW, storage.metadata().stamp().dateMillis());
        assertNull(expiry(DATE));
        put(DATE, new Expiry.At(NOW + 500));
        assertEquals(NOW + 500, expiry(DATE));
    }

    @Test
    void entryWithoutADateKeepsTheDistanceOfTheClocks() {
        raise();
        pass(10, 50);
        now = new Stamp(NOW + 30, 0);
        put(DURATION, new Expiry.In(5));
        assertEquals(new Stamp(NOW + 30, NOW + 70), storage.metadata().stamp());
        assertEquals(NOW + 75, expiry(DURATION));
    }

    @Test
    void deadlinesFromBeforeTheUpgradeCountAsDurations() {
        now = new Stamp(NOW, 0);
        put(DATE, new Expiry.At(NOW + 1_000));
        assertEquals(NOW + 1_000, expiry(DATE));
        now = new Stamp(NOW, NOW + 5_000);
        raise();
        assertEquals(NOW + 6_000, expiry(DATE));
        pass(999, 10_000);
        assertEquals(NOW + 15_001, expiry(DATE));
        pass(1, 0);
        assertNull(expiry(DATE));
    }

    @Test
    void everyAnswerAndEventShowsADate() {
        putBoth();
        pass(0, 100);
        for (var key : List.of(DATE, DURATION)) {
            long expected = key.equals(DATE) ? NOW + 1_000 : NOW + 1_100;
            assertEquals(expected, expiry(key));
            var outcomes = List.of(
                    apply(new Command.Put(key, key, Condition.ALWAYS, Expiry.KEEP, true)),
                    apply(new Command.Expire(key, new Expiry.At(1), Command.Expire.When.LATER,
                            true)),
                    machine.read(new Read.Get(key)));
            for (var outcome : outcomes) {
                var result = assertInstanceOf(Outcome.Applied.class, outcome).result();
                var value = switch (result) {
                    case Result.Before(var before) -> before;
                    case Result.Found(var found) -> found;
                    default -> null;
                };
                assertEquals(expected, value == null ? null : value.expires(), result::toString);
            }
            var refused = assertInstanceOf(Outcome.Refused.class,
                    apply(new Command.Put(key, key, Condition.ABSENT)));
            var current = assertInstanceOf(Refusal.ConditionFailed.class, refused.why()).current();
            assertEquals(expected, current == null ? null : current.expires());
            var copy = Bytes.utf8("copy");
            apply(new Command.Copy(key, copy, true));
            assertEquals(expected, expiry(copy));
        }
    }

    @Test
    void datesAndDurationsAreCompared() {
        putBoth();
        var sooner = new Command.Expire(DURATION, new Expiry.At(NOW + 999),
                Command.Expire.When.LATER);
        assertEquals(new Result.Timed(false),
                assertInstanceOf(Outcome.Applied.class, apply(sooner)).result());
        var later = new Command.Expire(DATE, new Expiry.In(1_001), Command.Expire.When.LATER);
        assertEquals(new Result.Timed(true),
                assertInstanceOf(Outcome.Applied.class, apply(later)).result());
        assertEquals(NOW + 1_001, expiry(DATE));
    }

    @Test
    void farDatesAndDurationsAreKept() {
        raise();
        put(DATE, new Expiry.At(Long.MAX_VALUE));
        assertEquals(Long.MAX_VALUE, expiry(DATE));
        put(DURATION, new Expiry.In(Limits.LIFETIME_MILLIS_MAX));
        assertEquals(NOW + Limits.LIFETIME_MILLIS_MAX, expiry(DURATION));
    }

    @Test
    void upgradeNeedsADate() {
        now = new Stamp(NOW, 0);
        assertThrows(IllegalArgumentException.class, this::raise);
    }
}
