package org.bellwether.node;

import static org.bellwether.node.LocalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Step;
import org.bellwether.node.LocalCluster.RunningNode;
import org.bellwether.node.ReplySplitter.Part;
import org.bellwether.redis.Calls;
import org.bellwether.redis.RedisCommands;
import org.bellwether.transport.PeerCodec;
import org.bellwether.transport.PeerMessage.Answer;
import org.bellwether.transport.PeerMessage.ForwardReply;
import org.bellwether.transport.PeerMessage.WaitReplies;
import org.bellwether.transport.WaitReply;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Outcomes of forwarded writes that exceed a frame, or together the buffer of a link.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeRepliesTest {
    private static final int MIB = 1 << 20;
    private static final Command.Plain COUNT = call("HINCRBY", "counts", "a", "1");

    private final ReplySplitter splitter = new ReplySplitter(Limits.DEFAULT.frameBytesMax(),
            Limits.DEFAULT.entryBytesMax());
    private LocalCluster cluster;
    private RunningNode replica;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = new LocalCluster(directory, RedisCommands.ALL, 2);
        cluster.awaitReady();
        replica = cluster.replica();
    }

    @AfterAll
    void stop() throws Exception {
        cluster.close();
    }

    private static Command.Plain call(String command, String... arguments) {
        return new Command.DefinedCall(Calls.of(command, arguments));
    }

    private static Step query(String command, List<String> arguments) {
        return new Read.DefinedQuery(Calls.of(command, arguments.toArray(String[]::new)), 0, 0);
    }

    private static String reply(Outcome outcome) {
        return ((Result.Output) outcome.orThrow().result().unwrap()).bytes().toUtf8();
    }

    /// Sends the commands in one turn of the replica's loop.
    private List<Outcome> pipeline(List<Command> commands, Ack ack) {
        var outcomes = commands.stream().map(_ -> new CompletableFuture<Outcome>()).toList();
        replica.loop.execute(() -> {
            for (int i = 0; i < commands.size(); i++)
                replica.node.store().write(commands.get(i), ack, TIMEOUT,
                        outcomes.get(i)::complete);
        });
        return outcomes.stream().map(CompletableFuture::join).toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"QUORUM", "ALL"})
    void aReplyAboveAFrameArrivesWhole_andSoDoTheOthers(Ack ack) {
        var push = new ArrayList<>(List.of("ids"));
        push.addAll(Collections.nCopies(1_000, "id"));
        var sort = new ArrayList<>(List.of("ids", "BY", "nosort"));
        for (int i = 0; i < 3_400; i++)
            sort.addAll(List.of("GET", "none"));
        var transaction = new Command.Transaction(List.of(),
                List.of(COUNT, query("SORT_RO", sort)));

        var outcomes = pipeline(List.of(new Command.Clear(),
                call("RPUSH", push.toArray(String[]::new)), transaction, COUNT), ack);

        var steps = ((Result.Steps) outcomes.get(2).orThrow().result().unwrap()).outcomes();
        assertEquals(":1\r\n", reply(steps.getFirst()));
        assertEquals("*3400000\r\n".length() + 3_400_000 * "$-1\r\n".length(),
                reply(steps.getLast()).length());
        assertEquals(":2\r\n", reply(outcomes.getLast()));
    }

    @Test
    void repliesThatExceedTheBufferOfTheLinkWaitForIt() {
        var key = Bytes.utf8("page");
        var page = Bytes.wrap(new byte[MIB]);
        replica.store.write(new Command.Put(key, page), TIMEOUT).join().orThrow();
        var read = new Command.Transaction(List.of(), List.of(new Read.Get(key)));
        var commands = new ArrayList<Command>(Collections.nCopies(100, read));
        commands.add(call("SADD", "last", "a"));

        var outcomes = pipeline(commands, Ack.QUORUM);

        assertEquals(":1\r\n", reply(outcomes.getLast()));
        int whole = 0;
        for (var outcome : outcomes) {
            if (outcome instanceof Outcome.Unknown(var why))
                assertTrue(why.startsWith("the leader has applied the write, but dropped"), why);
            if (outcome.valueBytes() == MIB) whole++;
        }
        assertTrue(whole >= 63, whole + " replies have arrived");
    }

    private static void assertFit(List<Part> parts) {
        for (var part : parts) {
            int bytes = PeerCodec.encode(part.message()).bytes();
            assertTrue(bytes <= part.bytes() && bytes <= Limits.DEFAULT.frameBytesMax(),
                    bytes + " bytes, counted as " + part.bytes());
        }
    }

    private static Outcome output(int bytes) {
        return new Outcome.Applied(new Result.Output(Bytes.wrap(new byte[bytes])), Revision.NONE);
    }

    @Test
    void longErrorsAreDividedAmongFrames() {
        var error = new Outcome.Refused(new Refusal.Rejected("é".repeat(MIB)));
        var answers = IntStream.range(0, 12).mapToObj(i -> new Answer(i, error)).toList();
        var replies = IntStream.range(0, 12)
                .<WaitReply>mapToObj(i -> new WaitReply.Removed(i, error)).toList();

        var forwarded = splitter.split(new ForwardReply(1, answers), Long.MAX_VALUE);
        var waited = splitter.split(new WaitReplies(1, replies), Long.MAX_VALUE);

        assertFit(forwarded);
        assertFit(waited);
        assertEquals(answers, forwarded.stream()
                .flatMap(part -> ((ForwardReply) part.message()).answers().stream()).toList());
        assertEquals(replies, waited.stream()
                .flatMap(part -> ((WaitReplies) part.message()).replies().stream()).toList());
    }

    @Test
    void outcomesAroundTheLimitFitBehindOthers() {
        for (int missing = 0; missing <= 160; missing += 10) {
            var large = output(Limits.DEFAULT.frameBytesMax() - missing);
            assertFit(splitter.split(new ForwardReply(1,
                    List.of(new Answer(0, output(100)), new Answer(1, large))), Long.MAX_VALUE));
        }
    }

    @Test
    void anOutcomeThatCannotBeShortenedIsUnknown_notRefused() {
        var error = new Outcome.Refused(new Refusal.Rejected("e".repeat(MIB)));
        var steps = new Outcome.Applied(new Result.Steps(Collections.nCopies(17, error)),
                Revision.NONE);

        var parts = splitter.split(new ForwardReply(1, List.of(new Answer(0, steps))),
                Long.MAX_VALUE);

        assertFit(parts);
        assertInstanceOf(Outcome.Unknown.class,
                ((ForwardReply) parts.getFirst().message()).answers().getFirst().outcome());
    }
}
