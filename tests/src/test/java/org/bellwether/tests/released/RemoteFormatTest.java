package org.bellwether.tests.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.bellwether.api.Ack;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.fields.CallResolver;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.NodeState;
import org.bellwether.fields.OutcomeFields;
import org.bellwether.fields.ReadCodec;
import org.bellwether.fields.RemoteCall;
import org.bellwether.fields.RemoteReply;
import org.bellwether.fields.RemoteRequest;
import org.bellwether.testing.RemoteSamples;
import org.junit.jupiter.api.Test;

/// A released Java client must work with every later release. So each sample has the bytes in
/// `java-client.txt`, and they decode to it. Lines are only added to that file.
class RemoteFormatTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final NodeState STATE = RemoteSamples.state();
    private static final CallResolver NO_REDIS_COMMANDS = _ -> fail("a command of Redis");
    /// The first client knows the refusals up to this code.
    private static final int FIRST_REFUSALS = 14;

    private final Set<String> lines = new LinkedHashSet<>();

    @Test
    void eachSampleHasItsRecordedBytes() throws Exception {
        for (var command : RemoteSamples.commands()) {
            var bytes = record("command " + nameOf(command), CommandCodec.encode(command));
            assertEquals(command, CommandCodec.decode(bytes, NO_REDIS_COMMANDS));
        }
        for (var read : RemoteSamples.reads()) {
            var bytes = record("read " + nameOf(read), ReadCodec.encode(read));
            assertEquals(read, ReadCodec.decode(new FieldReader(bytes), NO_REDIS_COMMANDS));
        }
        for (var consistency : RemoteSamples.consistencies())
            record(nameOf(consistency), RemoteSamples.call(new Read.Size(), consistency, 9));
        var delete = new Command.Delete(RemoteSamples.KEY);
        for (var ack : Ack.values())
            record(ack.name(), RemoteSamples.call(delete, ack, null));
        var numbering = new RemoteCall.Numbering(1, 2, 3);
        record("numbered", RemoteSamples.call(delete, Ack.QUORUM, numbering));
        record("settling",
                new RemoteCall.OfWrite(ByteBuffer.allocate(0), 9, Ack.QUORUM, numbering));
        assertEquals(STATE, NodeState.decode(new FieldReader(record("state", STATE.encode()))));
        for (var outcome : RemoteSamples.outcomes()) {
            var reply = new RemoteReply(STATE, List.of(outcome));
            assertEquals(reply,
                    RemoteReply.decode(record("reply " + nameOf(outcome), reply.encode())));
        }

        var recorded = Files.readAllLines(Path.of("src/test/resources/released/java-client.txt"));
        assertEquals("", without(recorded, lines), "released clients send or expect these bytes");
        assertEquals("", without(lines, recorded), "add these lines to java-client.txt");
    }

    private void record(String name, RemoteCall call) {
        var request = new RemoteRequest(STATE.cluster(), new UUID(3, 4), List.of(call));
        assertEquals(request, RemoteRequest.decode(record("request " + name, request.encode())));
    }

    private byte[] record(String name, byte[] bytes) {
        lines.add(name + " " + HEX.formatHex(bytes));
        return bytes;
    }

    private static String nameOf(Object sample) {
        return switch (sample) {
            case Outcome.Applied applied -> nameOf(applied.result());
            case Outcome.Refused(Refusal.Arithmetic(var fault)) -> fault.name();
            case Outcome.Refused(var why) -> nameOf(why);
            case Command.Expire expire -> "Expire." + expire.when();
            default -> sample.getClass().getName().replaceAll(".*[.]", "").replace('$', '.');
        };
    }

    private static String without(Collection<String> lines, Collection<String> others) {
        return lines.stream().filter(line -> !others.contains(line))
                .collect(Collectors.joining("\n"));
    }

    /// `RemoteRouteTest` does the same for commands and reads.
    @Test
    void eachKindHasASample() {
        assertEquals(Set.of(),
                RemoteSamples.missing(Consistency.class, RemoteSamples.consistencies()));
        assertEquals(Set.of(), RemoteSamples.missing(Outcome.class, RemoteSamples.outcomes()));
        assertEquals(Set.of(), RemoteSamples.missing(Refusal.class, RemoteSamples.refusals()));
        assertEquals(Set.of(Result.Joined.class, Result.Output.class, Result.Performed.class),
                RemoteSamples.missing(Result.class, RemoteSamples.results()));
    }

    @Test
    void theFirstClientCanReadEachOutcome() {
        assertEquals(List.of(6, 3, 4),
                List.of(Outcome.class.getPermittedSubclasses().length,
                        Outcome.Busy.values().length, Refusal.Fault.values().length),
                "released clients know no other outcome, cause or fault; add a refusal instead");
        for (var refusal : RemoteSamples.refusals()) {
            var out = new FieldWriter(0);
            OutcomeFields.write(out, new Outcome.Refused(refusal));
            var bytes = out.toBytes();
            if (Byte.toUnsignedInt(bytes[1]) <= FIRST_REFUSALS) continue;
            bytes[1] = -1;
            var in = new FieldReader(bytes);
            var _ = OutcomeFields.read(in);
            in.end("a later refusal, which must be one field of bytes that begins with a text");
        }
    }

    @Test
    void aRefusalOfALaterReleaseIsAConflictAlsoAmongSteps() {
        var later = new FieldWriter(0).u8(2).u8(200)
                .bytes(new FieldWriter(0).text("why").i64(9).toBytes()).toBytes();
        var state = new FieldWriter(0).raw(STATE.encode()).text("a later field").toBytes();
        var reply = new FieldWriter(0).bytes(state).i32(2).u8(0).raw(later)
                .u8(0).u8(1).i64(5).u8(13).i32(2).raw(later).raw(later);

        var conflict = new Outcome.Refused(new Refusal.Conflict("why"));
        var steps = new Outcome.Applied(new Result.Steps(List.of(conflict, conflict)),
                new Revision(5));
        assertEquals(new RemoteReply(STATE, List.of(conflict, steps)),
                RemoteReply.decode(reply.toBytes()));
    }
}
