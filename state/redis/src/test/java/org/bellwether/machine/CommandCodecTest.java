package org.bellwether.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Command.Expire.When;
import org.bellwether.api.Condition;
import org.bellwether.api.Expiry;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Placement;
import org.bellwether.api.Read;
import org.bellwether.api.RespAddresses;
import org.bellwether.api.Revision;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.SecurityRecord;
import org.bellwether.api.Sequence;
import org.bellwether.api.Step;
import org.bellwether.api.StoreCall;
import org.bellwether.api.StoreRequest;
import org.bellwether.api.Upload;
import org.bellwether.api.Watch;
import org.bellwether.fields.CommandCodec;
import org.bellwether.redis.Calls;
import org.bellwether.redis.RedisCommands;
import org.bellwether.storage.Stamp;
import org.junit.jupiter.api.Test;

class CommandCodecTest {
    private static final Bytes KEY = Bytes.wrap(new byte[]{0, -1, 127, 'k'});
    private static final Bytes VALUE = Bytes.utf8("value");
    private static final List<Condition> CONDITIONS = List.of(Condition.ALWAYS, Condition.ABSENT,
            Condition.EXISTS, new Condition.At(new Revision(Long.MAX_VALUE)),
            new Condition.ValueIs(VALUE), new Condition.ValueIsNot(Bytes.EMPTY));

    private static List<Command> samples() {
        var samples = new ArrayList<Command>();
        var singles = new ArrayList<Command.Single>();
        for (var condition : CONDITIONS) {
            singles.add(new Command.Put(KEY, VALUE, condition));
            singles.add(new Command.Put(KEY, Bytes.EMPTY, condition));
            singles.add(new Command.Delete(KEY, condition));
        }
        for (var expiry : List.of(Expiry.NEVER, Expiry.KEEP, new Expiry.At(1),
                new Expiry.In(-Limits.EXPIRY_MILLIS_MAX))) {
            singles.add(new Command.Put(KEY, VALUE, Condition.ABSENT, expiry, true));
            singles.add(new Command.Put(KEY, VALUE, Condition.ALWAYS, expiry, false));
        }
        singles.add(new Command.Delete(KEY, Condition.EXISTS, true));
        samples.addAll(singles);
        samples.add(new Command.Batch(singles));
        for (var how : List.of(new Amendment.Add(Long.MIN_VALUE), new Amendment.AddDecimal(VALUE),
                new Amendment.Append(VALUE), new Amendment.Overwrite(Integer.MAX_VALUE, VALUE)))
            samples.add(new Command.Edit(KEY, how, Condition.EXISTS));
        for (var when : When.values())
            samples.add(new Command.Expire(KEY, new Expiry.In(7), when, when == When.LATER));
        samples.add(new Command.Rename(KEY, VALUE, true));
        samples.add(new Command.Copy(KEY, VALUE, false));
        samples.add(new Command.Clear());
        var call = new Command.DefinedCall(
                new StoreCall(Calls.of("HSET", "k", "f", "v").signature(),
                        List.of(KEY, VALUE, Bytes.EMPTY), true));
        samples.addAll(List.of(call, new Command.DefinedCall(Calls.of("FLUSHDB")),
                new Command.InDatabase(15, call),
                new Command.InDatabase(1, new Command.Batch(singles))));
        var steps = new ArrayList<Step>();
        for (var sample : samples)
            steps.add((Command.Plain) sample);
        steps.addAll(List.of(new Read.Get(KEY), new Read.GetMany(List.of(KEY, VALUE)),
                new Read.Count(List.of(KEY, KEY)), new Read.Size(), new Read.Describe(KEY),
                new Read.Inspect(KEY), new Read.Measure(KEY),
                new Read.DefinedQuery(Calls.of("XINFO", "groups", "k"), 7, -1),
                new Read.Unchanged(new Watch(KEY, new Revision(7))),
                new Read.InDatabase(15, new Read.Unchanged(new Watch(KEY, Revision.NONE)))));
        samples.add(new Command.Transaction(
                List.of(new Watch(KEY, Revision.NONE), new Watch(VALUE, new Revision(7))), steps));
        samples.add(new Command.Transaction(List.of(), List.of()));
        samples.add(new Command.Batch(List.of()));
        samples.add(new Upload.Piece(new UUID(1, 2), 3, VALUE));
        samples.add(new Upload.Finish(new UUID(1, 2), 3, 4,
                new Command.Put(KEY, Bytes.EMPTY, Condition.ABSENT, Expiry.KEEP, true)));
        return samples;
    }

    private static List<Command> changes() {
        var node = new NodeId(new UUID(1, 2));
        var peer = new Address("127.0.0.1", 7501);
        var http = new Address("::1", 65_535);
        return List.of(new Command.Join(new UUID(3, 4), "n4", peer, http),
                new Command.Join(new UUID(3, 4), "", peer, http), new Command.Remove(node),
                new Command.Move(node, peer, http),
                new Command.Move(node, peer, http,
                        RespAddresses.standalone(new Address("redis", 6401))),
                new Command.Move(node, peer, http,
                        new RespAddresses(null, new Address("redis", 6501))),
                new Command.Join(new UUID(1, 2), "far", new Address("a", 1), new Address("a", 2),
                        true),
                new Command.Place(new NodeId(new UUID(1, 2)),
                        new Placement("eu-1a", Placement.Duty.STANDBY)),
                new Command.Place(node, new Placement("", Placement.Duty.READ_REPLICA)),
                new Command.SetVoters(5), new Command.SetLeaseReads(true),
                new Command.SetLeaseReads(false),
                new Command.Program(Bytes.utf8("code")),
                new ScriptEdit(1, ScriptEdit.Kind.APPEND, Bytes.utf8("more")),
                new ScriptEdit(2, ScriptEdit.Kind.SHRINK, Bytes.EMPTY),
                new Command.SetSecurity(SecurityRecord.NONE.next(Bytes.utf8("users"))),
                new Command.Transfer(null), new Command.Transfer(node));
    }

    @Test
    void everyMembershipChangeSurvivesTheRoundTrip() {
        changes().forEach(CommandCodecTest::assertDecodedOnlyWhole);
    }

    @Test
    void sequenceOfEveryStepSurvivesTheRoundTrip() {
        var steps = new ArrayList<StoreRequest>(List.of(new Command.Program(VALUE)));
        for (var sample : samples()) {
            if (!(sample instanceof Command.Transaction transaction)) continue;
            steps.add(transaction);
            steps.addAll(transaction.steps());
        }
        assertDecodedOnlyWhole(new Sequence(steps, Sequence.REPLY_BYTES_MAX, -1, 2));
        assertDecodedOnlyWhole(new Sequence(List.of(), 0));
    }

    private static void assertDecodedOnlyWhole(Command command) {
        byte[] whole = CommandCodec.encode(command);
        assertEquals(command, CommandCodec.decode(whole, RedisCommands.ALL));
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThrows(IllegalArgumentException.class,
                    () -> CommandCodec.decode(cut, RedisCommands.ALL));
        }
    }

    @Test
    void everyCommandSurvivesTheRoundTrip() {
        for (var command : samples()) {
            assertEquals(command,
                    CommandCodec.decode(CommandCodec.encode(command), RedisCommands.ALL));
        }
        var encoded = samples().stream().map(CommandCodec::encode).toList();
        assertEquals(samples(),
                Payload.decode(Payload.of(new Stamp(1, 0), encoded), RedisCommands.ALL).commands());
    }

    @Test
    void truncatedCommandsAreRefused() {
        for (var command : samples()) {
            byte[] whole = CommandCodec.encode(command);
            for (int length = 0; length < whole.length; length++) {
                byte[] cut = Arrays.copyOf(whole, length);
                assertThrows(IllegalArgumentException.class,
                        () -> CommandCodec.decode(cut, RedisCommands.ALL));
            }
            byte[] more = Arrays.copyOf(whole, whole.length + 1);
            assertThrows(IllegalArgumentException.class,
                    () -> CommandCodec.decode(more, RedisCommands.ALL));
        }
    }

    @Test
    void truncatedPayloadsAreRefused() {
        byte[] whole = Payload.of(new Stamp(1, 0),
                samples().stream().map(CommandCodec::encode).toList());
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThrows(IllegalArgumentException.class,
                    () -> Payload.decode(cut, RedisCommands.ALL));
        }
    }

    @Test
    void everyPayloadSurvivesTheRoundTrip() {
        var encoded = samples().stream().map(CommandCodec::encode).toList();
        var stamped = Payload.of(new Stamp(5, 0), encoded);
        assertEquals(new Payload(0, new Stamp(5, 0), List.of(), samples()),
                Payload.decode(stamped, RedisCommands.ALL));
        var due = Payload.expiredKeys(new Stamp(6, 8), List.of(KEY, VALUE));
        assertEquals(new Payload(0, new Stamp(6, 8), List.of(KEY, VALUE), List.of()),
                Payload.decode(due, RedisCommands.ALL));
        var raise = Payload.upgrade(2, new Stamp(7, 0));
        assertEquals(new Payload(2, new Stamp(7, 0), List.of(), List.of()),
                Payload.decode(raise, RedisCommands.ALL));
        assertEquals(new Payload(0, Stamp.NONE, List.of(), List.of()),
                Payload.decode(Payload.marker(), RedisCommands.ALL));
        assertTrue(Payload.isMarker(raise) && Payload.isMarker(Payload.marker()));
        assertFalse(Payload.isMarker(stamped) || Payload.isMarker(due));
        assertTrue(Payload.hasClusterTime(raise) && Payload.hasClusterTime(stamped)
                && Payload.hasClusterTime(due));
        assertFalse(Payload.hasClusterTime(Payload.marker()));
        for (var whole : List.of(stamped, due)) {
            for (int length = 0; length < whole.length; length++) {
                byte[] cut = Arrays.copyOf(whole, length);
                assertThrows(IllegalArgumentException.class,
                        () -> Payload.decode(cut, RedisCommands.ALL));
            }
        }
    }

    /// Logs of released versions contain these bytes.
    @Test
    void encodingStaysTheSameByteForByte() {
        var put = CommandCodec.encode(new Command.Put(Bytes.utf8("k"), Bytes.utf8("v"),
                new Condition.At(new Revision(3))));
        assertEquals("0103000000000000000300000001" + "6b" + "00000001" + "76",
                HexFormat.of().formatHex(put));
        var delete = CommandCodec.encode(new Command.Delete(Bytes.utf8("k"), Condition.EXISTS));
        assertEquals("0202" + "00000001" + "6b", HexFormat.of().formatHex(delete));
        assertEquals("ffffffff" + "0000000000000001" + "00000001" + "00000007"
                + "0202000000016b",
                HexFormat.of().formatHex(Payload.of(new Stamp(1, 0), List.of(delete))));
        assertEquals("00000000", HexFormat.of().formatHex(Payload.marker()));
    }

    /// A wrong length is detected before memory is allocated.
    @Test
    void wrongLengthsAreRefused() {
        for (int length : new int[]{-1, Integer.MAX_VALUE, Integer.MIN_VALUE, 1000}) {
            byte[] put = CommandCodec.encode(new Command.Put(KEY, VALUE));
            ByteBuffer.wrap(put).putInt(2, length);
            assertThrows(IllegalArgumentException.class,
                    () -> CommandCodec.decode(put, RedisCommands.ALL));
            byte[] payload = Payload.of(new Stamp(1, 0), List.of(put));
            ByteBuffer.wrap(payload).putInt(12, length);
            assertThrows(IllegalArgumentException.class,
                    () -> Payload.decode(payload, RedisCommands.ALL));
        }
    }

    @Test
    void randomBytesAreDecodedOrRefused() {
        long seed = Long.getLong("bellwether.seed", 1);
        var random = new SplittableRandom(seed);
        byte[] whole = Payload.of(new Stamp(9, 0),
                samples().stream().map(CommandCodec::encode).toList());
        int refused = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] mutated = whole.clone();
            for (int flips = random.nextInt(3); flips >= 0; flips--) {
                mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
            }
            try {
                Payload.decode(mutated, RedisCommands.ALL);
            } catch (IllegalArgumentException expected) {
                refused++;
            } catch (RuntimeException | Error wrong) {
                fail("seed " + seed, wrong);
            }
        }
        assertTrue(refused > 1000, "seed " + seed + ": " + refused + " refused");
    }
}
