package org.bellwether.node;

import static org.bellwether.node.LocalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.node.LocalCluster.RunningNode;
import org.bellwether.redis.Calls;
import org.bellwether.redis.RedisCommands;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// A list of 6 MB on a real node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeCollectionsTest {
    private static final int PUSHES = 6;
    private static final int ELEMENTS = 1_000;
    private static final String ELEMENT = "e".repeat(1_000);

    private LocalCluster cluster;
    private RunningNode node;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = new LocalCluster(directory, RedisCommands.ALL, 1);
        cluster.awaitReady();
        node = cluster.leader();
    }

    @BeforeEach
    void fill() {
        node.store.write(new Command.Clear(), TIMEOUT).join().orThrow();
        var arguments = Stream
                .concat(Stream.of("list"), Collections.nCopies(ELEMENTS, ELEMENT).stream())
                .toArray(String[]::new);
        for (int i = 0; i < PUSHES; i++)
            node.store.write(call("RPUSH", arguments), TIMEOUT).join().orThrow();
    }

    @AfterAll
    void stop() throws Exception {
        cluster.close();
    }

    private static Command call(String command, String... arguments) {
        return new Command.DefinedCall(Calls.of(command, arguments));
    }

    private CompletableFuture<Outcome> read(String command, String... arguments) {
        return node.store.read(new Read.DefinedQuery(Calls.of(command, arguments), 0, 0),
                Consistency.LOCAL, TIMEOUT);
    }

    private static String reply(CompletableFuture<Outcome> outcome) {
        return ((Result.Output) outcome.join().orThrow().result()).bytes().toUtf8();
    }

    @Test
    void aReadThatIsTooLongForTheLoopShowsOneMoment() {
        var all = read("LRANGE", "list", "0", "-1");
        node.store.write(new Command.Delete(Bytes.utf8("list")), TIMEOUT).join().orThrow();
        assertEquals("*6000\r\n" + ("$1000\r\n" + ELEMENT + "\r\n").repeat(PUSHES * ELEMENTS),
                reply(all));
    }

    @Test
    void aPipelineOfLongReadsIsAnsweredWhole() {
        var query = new Read.DefinedQuery(Calls.of("LRANGE", "list", "0", "-1"), 0, 0);
        var answered = new LinkedBlockingQueue<Class<?>>();
        node.loop.execute(() -> {
            for (int i = 0; i < 70; i++) {
                node.node.store().read(query, Consistency.LOCAL, TIMEOUT,
                        outcome -> answered.add(outcome.getClass()));
            }
        });
        Await.eagerly("all replies", () -> answered.size() == 70);
        assertEquals(Set.of(Outcome.Applied.class), Set.copyOf(answered));
    }

    @Test
    void anIdleClusterRemovesTheBlocksOfADeletedCollection() {
        node.store.write(new Command.Delete(Bytes.utf8("list")), TIMEOUT).join().orThrow();
        Await.eagerly("only the catalog is left", () -> node.metadata().keys() == 1);
    }

    @Test
    void aReadWaitsForABlockOnASlowDisk_andTheLoopGoesOn() {
        var firstBlock = new CompletableFuture<Bytes>();
        node.loop.execute(() -> {
            try (var view = node.storage.view()) {
                view.scan(RowKeys.PREFIX, (key, _) -> !firstBlock.complete(key));
            }
        });
        node.storage.evict(firstBlock.join());
        var first = read("LINDEX", "list", "0");
        assertEquals(":6000\r\n", reply(read("LLEN", "list")));
        assertFalse(first.isDone());
        node.storage.finishLoads();
        assertEquals("$1000\r\n" + ELEMENT + "\r\n", reply(first));
    }
}
