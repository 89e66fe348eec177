package org.bellwether.node;

import static org.bellwether.node.LocalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyChange;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Step;
import org.bellwether.node.LocalCluster.RunningNode;
import org.bellwether.redis.Calls;
import org.bellwether.redis.RedisCommands;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.StorageException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// Commands that take longer than one turn of the loop, because each row comes from a slow disk.
class SlowEntryTest {
    private static final String ON_REPLICA = "on-replica";
    private static final int ELEMENTS = 400;
    /// All blocks together take many times as long as a turn may.
    private static final long READ_NANOS = 300_000;
    private static final Command REMOVE_ALL = call("LREM", "list", "0",
            "e".repeat(1_000));

    private LocalCluster cluster;
    private RunningNode node;

    /// A leader does the work when it makes the entry, and a replica when it applies it.
    @BeforeEach
    void start(@TempDir Path directory, TestInfo test) throws Exception {
        boolean isReplica = test.getTags().contains(ON_REPLICA);
        cluster = new LocalCluster(directory, RedisCommands.ALL, isReplica ? 2 : 1);
        cluster.awaitReady();
        node = isReplica ? cluster.replica() : cluster.leader();
        var arguments = new ArrayList<>(List.of("list", "last"));
        arguments.addAll(Collections.nCopies(ELEMENTS, "e".repeat(1_000)));
        write(call("LPUSH", arguments.toArray(String[]::new))).join().orThrow();
        assertEquals(":" + (ELEMENTS + 1), reply(read("LLEN", "list")));
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    private static Command call(String command, String... arguments) {
        return new Command.DefinedCall(Calls.of(command, arguments));
    }

    private CompletableFuture<Outcome> write(Command command) {
        return node.store.write(command, TIMEOUT);
    }

    private CompletableFuture<Outcome> read(String command, String... arguments) {
        return node.store.read(new Read.DefinedQuery(Calls.of(command, arguments), 0, 0),
                Consistency.LINEARIZABLE, TIMEOUT);
    }

    private static String reply(CompletableFuture<Outcome> outcome) {
        return ((Result.Output) outcome.join().orThrow().result()).bytes().toUtf8().strip();
    }

    /// Makes the disk slow. When another thread than the loop reads from it, this gives a task to the loop, once.
    private <T> CompletableFuture<T> betweenSlices(Supplier<T> task) {
        var loopThread = CompletableFuture.supplyAsync(Thread::currentThread, node.loop).join();
        var result = new CompletableFuture<T>();
        var isGiven = new AtomicBoolean();
        node.storage.beforeRead = () -> {
            if (!result.isDone()) LockSupport.parkNanos(READ_NANOS);
            if (!Thread.currentThread().equals(loopThread) && !isGiven.getAndSet(true))
                result.completeAsync(task, node.loop);
        };
        return result.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // Both nested futures are awaited.
    void theLoopAnswersMeanwhile_withTheStateBeforeTheEntry() {
        var during = betweenSlices(() -> {
            var length = new CompletableFuture<Outcome>();
            node.node.store().read(new Read.DefinedQuery(Calls.of("LLEN", "list"), 0, 0),
                    Consistency.LOCAL, TIMEOUT, length::complete);
            return length;
        });
        var removed = write(REMOVE_ALL);
        var pushed = write(call("RPUSH", "list", "later"));
        assertEquals(":" + (ELEMENTS + 1), reply(during.join()));
        assertEquals(":" + ELEMENTS, reply(removed));
        assertEquals(":2", reply(pushed));
    }

    @Test
    void aBackupBeginsMeanwhile_withTheStateBeforeTheEntry() {
        var before = node.metadata().revision();
        var during = betweenSlices(() -> {
            assertNull(node.node.store().backupRefusal());
            try (var backup = Objects.requireNonNull(node.node.store().backup())) {
                return backup.revision();
            }
        });
        var removed = write(REMOVE_ALL);
        assertEquals(before, during.join());
        assertEquals(":" + ELEMENTS, reply(removed));
    }

    /// Makes the disk slow, and gives a task to the loop after the first rows of the next entry.
    private <T> CompletableFuture<T> afterSomeRows(Supplier<T> task) {
        var result = new CompletableFuture<T>();
        var reads = new AtomicInteger();
        node.storage.beforeRead = () -> {
            LockSupport.parkNanos(READ_NANOS);
            if (reads.incrementAndGet() == ELEMENTS / 8) result.completeAsync(task, node.loop);
        };
        return result.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /// Has the leader pop all elements but one, in one entry.
    private void popAllButOne() {
        var pops = new Command.Transaction(List.of(),
                Collections.nCopies(ELEMENTS, (Step) call("LPOP", "list")));
        cluster.leader().store.write(pops, TIMEOUT).join().orThrow();
    }

    @Test
    @Tag(ON_REPLICA)
    void anEntryOfManyShortCommandsPausesBetweenThem_andStaysAtomic() {
        var length = new Read.DefinedQuery(Calls.of("LLEN", "list"), 0, 0);
        var during = afterSomeRows(() -> node.machine.read(length));
        popAllButOne();

        assertEquals(":" + (ELEMENTS + 1), reply(during));
        assertEquals(":1", reply(read("LLEN", "list")));
    }

    @Test
    void aFollowerThatComesMeanwhileHearsOfTheChange() {
        var events = new ConcurrentLinkedQueue<String>();
        var follower = new ChangeFeed.Follower() {
            @Override
            public void changed(KeyChange change) {}

            @Override
            public void cleared(Revision at) {}

            @Override
            public void jumped(Revision to) {}

            @Override
            public void happened(KeyEvent event) {
                events.add(event.name());
            }
        };
        var followed = betweenSlices(() -> {
            node.node.store().follow(follower);
            return true;
        });
        write(REMOVE_ALL).join().orThrow();
        assertTrue(followed.join());
        assertEquals(List.of("lrem"), List.copyOf(events));
    }

    @Test
    void aRowThatCannotBeReadStopsTheNode() {
        var broken = new StorageException("the storage has failed");
        var _ = betweenSlices(() -> node.storage.readFailure = broken);
        assertInstanceOf(Outcome.Overloaded.class, write(REMOVE_ALL).join());
        assertSame(broken, node.halted.join());
    }

    @Test
    void aBadBlockCostsTheOnlyNodeJustTheWriteThatMeetsIt() {
        var broken = new CorruptStorageException("a block is damaged");
        var _ = betweenSlices(() -> node.storage.readFailure = broken);
        assertInstanceOf(Outcome.Refused.class, write(REMOVE_ALL).join());
        node.storage.readFailure = null;
        assertInstanceOf(Outcome.Applied.class, write(REMOVE_ALL).join());
    }

    @Test
    @Tag(ON_REPLICA)
    void aNodeThatStopsMeanwhileAppliesTheEntryAtItsNextStart() throws Exception {
        var before = node.metadata().revision();
        var closed = new CompletableFuture<Void>();
        var atStop = afterSomeRows(() -> {
            var applied = node.machine.revision();
            node.node.close(() -> closed.complete(null));
            return applied;
        });
        popAllButOne();
        assertEquals(before, atStop.join());
        closed.join();
        node.stop();

        cluster.beforeStart = next -> next.storage.beforeRead = () -> LockSupport
                .parkNanos(READ_NANOS);
        node = cluster.start(node.self);
        assertEquals(":1", reply(read("LLEN", "list")));
    }

    @Test
    void aLongReadLeavesTheLoop() {
        var rowsOnLoop = new AtomicInteger();
        node.storage.beforeRead = () -> {
            if (rowsOnLoop.incrementAndGet() < ELEMENTS) LockSupport.parkNanos(READ_NANOS);
        };
        assertEquals(":" + ELEMENTS, reply(read("LPOS", "list", "last")));
        assertTrue(rowsOnLoop.get() < ELEMENTS / 2, rowsOnLoop + " rows were read on the loop");
    }
}
