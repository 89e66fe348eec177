package org.bellwether.node;

import static org.bellwether.node.LocalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.node.LocalCluster.RunningNode;
import org.bellwether.redis.Calls;
import org.bellwether.redis.RedisCommands;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Short commands that store large results, on tables in memory with a small heap.
class LargeResultsTest {
    private static final long HEAP_BYTES = 24 << 20;
    /// Each result has about a megabyte, so that they exceed the heap together.
    private static final int RESULTS = 60;
    private static final Command FILL = fill("source");

    private LocalCluster cluster;
    private RunningNode node;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new LocalCluster(directory, RedisCommands.ALL, 1);
        node = cluster.leader();
        restart(HEAP_BYTES);
    }

    private void restart(long heapBytes) throws Exception {
        node.stop();
        cluster.heapBytes = heapBytes;
        node = cluster.start(node.self);
        cluster.awaitReady();
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    private static Command call(String command, String... arguments) {
        return new Command.DefinedCall(Calls.of(command, arguments));
    }

    private static Command fill(String key) {
        var members = IntStream.range(0, 1_000).mapToObj(i -> i + "m".repeat(1_000));
        return call("SADD",
                Stream.concat(Stream.of(key), members).toArray(String[]::new));
    }

    private static Command copy(int number) {
        return new Command.Copy(Bytes.utf8("source"), Bytes.utf8("result" + number), false);
    }

    /// Sends all commands in one turn of the loop.
    private List<Outcome> write(List<Command> commands) {
        var answers = commands.stream().map(_ -> new CompletableFuture<Outcome>()).toList();
        node.loop.execute(() -> {
            for (int i = 0; i < commands.size(); i++)
                node.node.store().write(commands.get(i), TIMEOUT, answers.get(i)::complete);
        });
        return answers.stream().map(CompletableFuture::join).toList();
    }

    private static Arguments pipeline(String name, List<Command> applied, List<Command> first,
            IntFunction<Command> result) {
        var commands = new ArrayList<>(first);
        IntStream.range(0, RESULTS).mapToObj(result).forEach(commands::add);
        return Arguments.argumentSet(name, applied, commands);
    }

    static Stream<Arguments> pipelines() {
        var rename = new Command.Rename(Bytes.utf8("draft"), Bytes.utf8("source"), true);
        var elsewhere = new Command.InDatabase(1, (Command.Plain) FILL);
        var move = new Command.InDatabase(1,
                (Command.Plain) call("MOVE", "source", "0"));
        return Stream.of(pipeline("COPY", List.of(FILL), List.of(), LargeResultsTest::copy),
                pipeline("SADD, COPY", List.of(), List.of(FILL), LargeResultsTest::copy),
                pipeline("RENAME, COPY", List.of(fill("draft")), List.of(rename),
                        LargeResultsTest::copy),
                pipeline("MOVE, COPY", List.of(elsewhere), List.of(move), LargeResultsTest::copy),
                pipeline("SWAPDB, COPY", List.of(elsewhere),
                        List.of(call("SWAPDB", "0", "1")), LargeResultsTest::copy),
                pipeline("copies of copies", List.of(fill("result-1")), List.of(),
                        i -> call("SUNIONSTORE", "result" + i, "result" + (i - 1))),
                pipeline("SORT", List.of(FILL), List.of(),
                        i -> call("SORT", "source", "ALPHA", "STORE", "result" + i)),
                pipeline("SETBIT", List.of(), List.of(),
                        i -> call("SETBIT", "result" + i, "8000000", "1")),
                pipeline("BITFIELD", List.of(), List.of(),
                        i -> call("BITFIELD", "result" + i, "SET", "i64", "#125000",
                                "1", "GET", "u1", "4000000000")));
    }

    @Test
    void aFullNodeAcceptsADeleteThatNeedsPieces() throws Exception {
        restart(80 << 20);
        var keys = IntStream.range(0, 400).mapToObj(i -> Bytes.utf8(i + "k".repeat(8_000)))
                .toList();
        write(keys.stream().<Command>map(key -> new Command.Put(key, Bytes.EMPTY)).toList())
                .forEach(Outcome::orThrow);
        int pages = 0;
        while (put("page" + pages, 400_000) instanceof Outcome.Applied)
            pages++;

        write(List.of(
                new Command.Batch(keys.stream().<Command.Single>map(Command.Delete::new).toList())))
                .getFirst().orThrow();
        Await.eagerly("room", () -> put("more", 1) instanceof Outcome.Applied);
    }

    @Test
    void aLargeValueThatDoesNotFitLeavesNoPieces() {
        var outcome = put("long", 20 << 20);
        // Either the tables refuse a piece, or a tick finds the memory exhausted before that.
        assertTrue(outcome instanceof Outcome.Refused
                || outcome instanceof Outcome.Overloaded(var _, var what)
                        && what.contains("memory"),
                outcome::toString);
        // A full node accepts this, and answers after the write that drops the pieces.
        write(List.of(new Command.Delete(Bytes.utf8("long")))).getFirst().orThrow();
        assertEquals(List.of(), CompletableFuture
                .supplyAsync(() -> node.storage.expiredKeys(Long.MAX_VALUE, 1), node.loop).join());
    }

    private Outcome put(String key, int bytes) {
        return write(List.of(new Command.Put(Bytes.utf8(key), Bytes.wrap(new byte[bytes]))))
                .getFirst();
    }

    @Test
    void anOpenViewLowersTheMemoryForAWrite() throws Exception {
        restart(80 << 20);
        var element = "e".repeat(1_000_000);
        var push = call("RPUSH", Stream.concat(Stream.of("list"), Stream.generate(() -> element)
                .limit(10)).toArray(String[]::new));
        var delete = new Command.Delete(Bytes.utf8("old"));
        write(List.of(new Command.Put(delete.key(), Bytes.wrap(new byte[15 << 20])))).getFirst()
                .orThrow();
        try (var _ = CompletableFuture.supplyAsync(node.storage::view, node.loop).join()) {
            write(List.of(delete)).getFirst().orThrow();

            var refused = assertInstanceOf(Outcome.Refused.class, write(List.of(push)).getFirst());
            assertTrue(refused.why().toString().contains("bytes of memory"), refused::toString);
        }
        Await.eagerly("the push",
                () -> write(List.of(push)).getFirst() instanceof Outcome.Applied);
    }

    @ParameterizedTest
    @MethodSource("pipelines")
    void resultsThatDoNotFitAreRefused_andDeletesMakeRoom(List<Command> applied,
            List<Command> pipeline) {
        write(applied).forEach(Outcome::orThrow);
        var outcomes = write(pipeline);
        var refused = outcomes.stream().filter(each -> !(each instanceof Outcome.Applied)).toList();
        assertTrue(refused.size() < RESULTS - 5, "the first results fit");
        assertFalse(refused.isEmpty());
        for (var each : refused) {
            assertInstanceOf(Refusal.StorageFull.class,
                    assertInstanceOf(Outcome.Refused.class, each).why());
        }
        assertFalse(CompletableFuture.supplyAsync(() -> node.storage.roomBytes() < 0, node.loop)
                .join(), "the tables are overfilled");
        write(IntStream.range(0, RESULTS)
                .<Command>mapToObj(i -> new Command.Delete(Bytes.utf8("result" + i))).toList())
                .forEach(Outcome::orThrow);
        Await.eagerly("room",
                () -> write(List.of(fill("again"))).getFirst() instanceof Outcome.Applied);
    }

    @Test
    void smallResultsOfOneTurnShareAnEntry() throws Exception {
        restart(Long.MAX_VALUE);
        var commands = new ArrayList<>(List.of(call("SADD", "source", "member")));
        for (int i = 0; i < 10; i++)
            commands.add(call("SUNIONSTORE", "result" + i, "source"));
        commands.addAll(Collections.nCopies(100, call("SETBIT", "seen", "800000", "1")));
        long before = node.metadata().appliedIndex();
        write(commands).forEach(Outcome::orThrow);
        assertTrue(node.metadata().appliedIndex() - before < 5, "one entry is enough");
    }

    @Test
    void startEndsIfTheLogDoesNotFitIntoTheHeap() throws Exception {
        restart(Long.MAX_VALUE);
        write(List.of(FILL));
        for (int i = 0; i < RESULTS; i++)
            write(List.of(copy(i)));
        var failed = assertThrows(ExecutionException.class, () -> restart(HEAP_BYTES));
        assertTrue(String.valueOf(failed.getMessage()).contains("needs a larger heap"),
                failed::toString);
        assertEquals(List.of(), cluster.nodes());
    }
}
