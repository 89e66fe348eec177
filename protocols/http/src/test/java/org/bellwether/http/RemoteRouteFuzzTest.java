package org.bellwether.http;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Revision;
import org.bellwether.api.StoreRequest;
import org.bellwether.api.Token;
import org.bellwether.fields.CallResolver;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.ReadCodec;
import org.bellwether.fields.RemoteCall;
import org.bellwether.testing.RemoteSamples;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The calls of the Java client can have values that no other route produces. A node answers each
/// of them, and keeps running.
class RemoteRouteFuzzTest {
    private static final long SEED = Long.getLong("bellwether.fuzz.seed", 1);
    private static final int ROUNDS = Integer.getInteger("bellwether.fuzz.rounds", 20);
    private static final long[] NUMBERS = {0, 1, 2, -1, -2, 16, 255, Integer.MAX_VALUE,
            Integer.MAX_VALUE - 1, Integer.MIN_VALUE, 1L << 52, Long.MAX_VALUE, Long.MAX_VALUE - 1,
            Long.MIN_VALUE};

    private final SplittableRandom random = new SplittableRandom(SEED);
    private long number;
    private int applied;

    @Test
    void aNodeAnswersEachChangedCall(@TempDir Path directory) throws Exception {
        try (var server = new TestServer(directory); var caller = new RemoteCaller(server, "")) {
            for (int round = 0; round < ROUNDS; round++) {
                // The valid commands restore the keys, the lease and the feed that the others need.
                caller.perform(RemoteSamples.commands().stream()
                        .map(command -> RemoteSamples.call(command, Ack.QUORUM, null)).toList());
                var writes = new ArrayList<RemoteCall>();
                for (var command : RemoteSamples.commands()) {
                    for (int i = 0; i < 4; i++)
                        writes.add(changed(command, caller));
                }
                perform(caller, writes);
                for (var read : RemoteSamples.reads()) {
                    perform(caller, List.of(new RemoteCall.OfRead(change(ReadCodec.encode(read)),
                            -random.nextInt(2), Consistency.LOCAL)));
                }
            }
            caller.write(new Command.Put(RemoteSamples.KEY, Bytes.EMPTY)).orThrow();
            assertTrue(applied > 10 * ROUNDS, "only " + applied + " calls were valid");
        }
    }

    @Test
    void aNodeAnswersReadsThatWaitForImpossibleWrites(@TempDir Path directory) throws Exception {
        var calls = new ArrayList<RemoteCall>();
        for (long far : List.of(1L, Long.MAX_VALUE - 1, Long.MAX_VALUE)) {
            for (var write : List.of(new Consistency.AtLeast(new Revision(far)),
                    new Consistency.Including(new Token(far, 1)),
                    new Consistency.Including(new Token(1, far)))) {
                calls.add(RemoteSamples.call(new Read.Size(), write, 0));
                calls.add(RemoteSamples.call(new Read.Size(),
                        new Consistency.LinearizableAfter(write), Integer.MIN_VALUE));
            }
        }
        try (var server = new TestServer(directory); var caller = new RemoteCaller(server, "")) {
            perform(caller, calls);
            caller.write(new Command.Put(RemoteSamples.KEY, Bytes.EMPTY)).orThrow();
        }
    }

    private RemoteCall changed(Command command, RemoteCaller caller) {
        var ack = random.nextInt(4) > 0 ? Ack.QUORUM : random.nextBoolean() ? Ack.ALL : Ack.LEADER;
        var numbering = switch (random.nextInt(8)) {
            case 0 -> new RemoteCall.Numbering(1 + random.nextInt(9), oddNumber() & Long.MAX_VALUE,
                    oddNumber() & Long.MAX_VALUE);
            case 1, 2, 3 ->
                new RemoteCall.Numbering(10, ++number, caller.numbering(0).untilMillis());
            default -> null;
        };
        return new RemoteCall.OfWrite(change(CommandCodec.encode(command)), Integer.MAX_VALUE, ack,
                numbering);
    }

    /// Prefers changes that can be decoded, because only those reach the store.
    private ByteBuffer change(byte[] valid) {
        var changed = overwrite(valid);
        for (int i = 0; i < 5 && !canBeDecoded(changed); i++)
            changed = overwrite(valid);
        return ByteBuffer.wrap(changed);
    }

    private byte[] overwrite(byte[] valid) {
        var bytes = ByteBuffer.wrap(valid.clone());
        for (int left = 1 + random.nextInt(2); left > 0; left--) {
            int at = random.nextInt(valid.length);
            int width = random.nextInt(3);
            if (width == 2 && at + Long.BYTES <= valid.length)
                bytes.putLong(at, oddNumber());
            else if (width == 1 && at + Integer.BYTES <= valid.length)
                bytes.putInt(at, (int) oddNumber());
            else
                bytes.put(at, (byte) (random.nextBoolean() ? oddNumber() : random.nextInt(80)));
        }
        return bytes.array();
    }

    private long oddNumber() {
        return NUMBERS[random.nextInt(NUMBERS.length)];
    }

    private static boolean canBeDecoded(byte[] call) {
        CallResolver none = _ -> {
            throw new IllegalArgumentException();
        };
        try {
            StoreRequest _ = call[0] >= 32 && call[0] < 64
                    ? ReadCodec.decode(new FieldReader(call), none)
                    : CommandCodec.decode(call, none);
            return true;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }

    private void perform(RemoteCaller caller, List<RemoteCall> calls) {
        var body = caller.encode(calls);
        Supplier<@Nullable String> request = () -> "seed " + SEED + ": "
                + HexFormat.of().formatHex(body);
        var reply = assertDoesNotThrow(() -> {
            caller.post(body);
            return caller.receive();
        }, request);
        assertEquals(calls.size(), reply.outcomes().size(), request);
        assertTrue(reply.node().leads(), request);
        applied += (int) reply.outcomes().stream().filter(Outcome.Applied.class::isInstance)
                .count();
    }
}
