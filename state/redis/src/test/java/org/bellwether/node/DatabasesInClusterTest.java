package org.bellwether.node;

import static org.bellwether.node.LocalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.node.LocalCluster.RunningNode;
import org.bellwether.redis.Calls;
import org.bellwether.redis.RedisCommands;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node's work for databases, beside applying their commands.
class DatabasesInClusterTest {
    private static final Bytes KEPT = Bytes.utf8("kept");
    /// More than one slice of the search.
    private static final int KEYS = 1_100;

    @TempDir
    Path directory;

    private static void write(RunningNode at, int database, Command.Plain command) {
        at.store.write(new Command.InDatabase(database, command), TIMEOUT).join().orThrow();
    }

    private static Command.Plain call(String command, String... arguments) {
        return new Command.DefinedCall(Calls.of(command, arguments));
    }

    private static List<Bytes> keys(RunningNode at, int database) {
        var scan = new Read.ScanDatabase(database, new Read.Scan(null, 10));
        return ((Result.TypedPage) at.store.read(scan, Consistency.LINEARIZABLE, TIMEOUT).join()
                .orThrow().result()).keys();
    }

    /// KeyDB forgot `SWAPDB` at a restart (its issue 738).
    @Test
    void swapSurvivesRestarts_andTheRowsOfFlushedDatabasesAreRemoved() throws Exception {
        try (var cluster = new LocalCluster(directory, RedisCommands.ALL, 1)) {
            cluster.awaitReady();
            var first = cluster.leader();
            var puts = IntStream
                    .range(0, KEYS).<Command.Single>mapToObj(
                            i -> new Command.Put(Bytes.utf8("k" + i), KEPT))
                    .toList();
            write(first, 0, new Command.Batch(puts));
            write(first, 2,
                    call("RPUSH", ("list" + " element".repeat(2_000)).split(" ")));
            write(first, 1, new Command.Put(KEPT, KEPT));
            write(first, 0, call("SWAPDB", "0", "1"));
            first.flush();
            write(first, 1, call("FLUSHDB"));
            write(first, 2, call("FLUSHDB"));
            first.stop();

            var second = cluster.start(first.self);
            cluster.awaitReady();
            assertEquals(List.of(KEPT), keys(second, 0));
            assertEquals(List.of(), keys(second, 1));
            Await.eagerly("only the key and the catalog", () -> second.metadata().keys() == 2);
            assertEquals(List.of(KEPT), keys(second, 0));
            assertEquals(1L, CompletableFuture.supplyAsync(() -> {
                try (var backup = Objects.requireNonNull(second.node.store().backup())) {
                    return backup.keys();
                }
            }, second.loop).join());
        }
    }
}
