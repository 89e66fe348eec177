package org.bellwether.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.KeyChange;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Upload;
import org.bellwether.machine.rows.StringPieces;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.redis.Calls;
import org.bellwether.storage.MemoryStorage;
import org.junit.jupiter.api.Test;

/// Strings that are stored in pieces.
class LargeStringTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Bytes OTHER = Bytes.utf8("l");
    private static final UUID ID = new UUID(1, 2);
    private static final int MIB = Limits.DEFAULT.valueBytesMax();

    private final LeadingMachine leader = new LeadingMachine();
    private final MemoryStorage storage = leader.tables;
    private final Machine machine = leader.machine;

    private Result overwrite(int offset, Bytes bytes) {
        return leader.write(new Command.Edit(KEY, new Amendment.Overwrite(offset, bytes))).orThrow()
                .result();
    }

    private Bytes get(Bytes key) {
        try (var view = storage.view()) {
            var result = machine.prepareRead(view, new Read.Get(key), 0, 0, TurnBudget.unlimited())
                    .get().orThrow()
                    .result();
            return ((Result.Found) result).value().value();
        }
    }

    @Test
    void editsHaveTheSameEffectAsOnAnArray() {
        var random = new SplittableRandom(1);
        var model = new byte[0];
        for (int i = 0; i < 60; i++) {
            var bytes = new byte[1 + random.nextInt(random.nextBoolean() ? 10 : 50_000)];
            random.nextBytes(bytes);
            boolean appends = random.nextInt(3) == 0;
            int offset = appends ? model.length : random.nextInt(MIB - 200_000, MIB + i * 5_000);
            model = Arrays.copyOf(model, Math.max(model.length, offset + bytes.length));
            System.arraycopy(bytes, 0, model, offset, bytes.length);
            var how = appends
                    ? new Amendment.Append(Bytes.wrap(bytes))
                    : new Amendment.Overwrite(offset, Bytes.wrap(bytes));
            assertEquals(new Result.Amount(model.length),
                    leader.write(new Command.Edit(KEY, how)).orThrow().result());
        }
        leader.write(new Command.Copy(KEY, OTHER, true)).orThrow();
        var expected = Bytes.wrap(model);
        leader.write(new Command.Delete(KEY, new Condition.ValueIs(expected))).orThrow();
        assertEquals(expected, get(OTHER));
    }

    @Test
    void zerosTakeNoSpace_andARangeReadsOnlyItsPieces() {
        overwrite(Limits.STRING_BYTES_MAX - 1, KEY);
        overwrite(MIB, Bytes.wrap(new byte[MIB]));
        assertTrue(storage.metadata().keys() < 80);
        long before = machine.lookedUpBytes();
        var range = new Read.DefinedQuery(Calls.of("GETRANGE", "k", "-2", "-1"), 0, 0);
        assertEquals(new Result.Output(Bytes.utf8("$2\r\n\0k\r\n")),
                machine.read(range).orThrow().result());
        var described = (Result.Described) machine.read(new Read.Describe(KEY)).orThrow().result();
        assertEquals(Limits.STRING_BYTES_MAX, described.bytes());
        assertTrue(machine.lookedUpBytes() - before < 2 * StringPieces.PIECE_BYTES);
    }

    @Test
    void theLoopAssemblesNoLargeString() {
        overwrite(MIB, KEY);
        assertEquals(MIB + 1, Machine.largeValueBytes(machine.read(new Read.Get(KEY))));
        assertEquals(MIB + 1,
                Machine.largeValueBytes(
                        leader.write(new Command.Delete(KEY, Condition.ALWAYS, true))));
        assertEquals(new Outcome.Refused(new Refusal.Arithmetic(Refusal.Fault.NOT_AN_INTEGER)),
                leader.write(new Command.Edit(KEY, new Amendment.Add(1))));
        assertEquals(MIB + 1, get(KEY).length());
    }

    @Test
    void thePiecesOfADeadWriterExpire() {
        leader.write(new Upload.Piece(ID, 0, Bytes.wrap(new byte[MIB]))).orThrow();
        assertEquals(0, MachineReads.keysIn(machine));
        assertEquals(Revision.NONE, machine.revision());
        leader.elapse(100_000);
        leader.tickUntilIdle();
        assertEquals(1, storage.metadata().keys());
        assertEquals(new Outcome.Refused(Upload.INCOMPLETE),
                leader.write(new Upload.Piece(ID, MIB, KEY)));
        assertEquals(new Outcome.Refused(Upload.INCOMPLETE),
                leader.write(new Upload.Finish(ID, MIB + 1, 0, new Command.Put(KEY, Bytes.EMPTY))));
    }

    @Test
    void followersLearnOfALargeValueWithoutItsBytes() {
        var changes = new ArrayList<KeyChange>();
        machine.follow(new ChangeFeed.Follower() {
            @Override
            public void changed(KeyChange change) {
                changes.add(change);
            }

            @Override
            public void cleared(Revision at) {}

            @Override
            public void jumped(Revision to) {}
        });
        leader.write(new Upload.Piece(ID, 0, Bytes.wrap(new byte[MIB]))).orThrow();
        leader.write(new Upload.Piece(ID, MIB, KEY)).orThrow();
        assertInstanceOf(Result.Written.class,
                leader.write(new Upload.Finish(ID, MIB + 1, 0, new Command.Put(KEY, Bytes.EMPTY)))
                        .orThrow().result());
        overwrite(0, KEY);
        assertEquals(List.of(new KeyChange(KeyChange.Kind.SET, KEY, new Revision(1), null),
                new KeyChange(KeyChange.Kind.SET, KEY, new Revision(2), null)), changes);
    }
}
