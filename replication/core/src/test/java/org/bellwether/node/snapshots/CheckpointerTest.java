package org.bellwether.node.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.Identity;
import org.bellwether.log.LogConfig;
import org.bellwether.log.SegmentedLog;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.node.context.PartContext;
import org.bellwether.node.log.LogWriter;
import org.bellwether.node.loop.InlineLoop;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Event;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Message;
import org.bellwether.raft.Position;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.MemoryStorage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckpointerTest extends PartContext {
    private static final Member SELF = member(1);
    private static final Member LEADER = member(2);
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));
    private static final LogConfig LOG = new LogConfig(1 << 20, 0, 1 << 18);

    private final Deque<Runnable> diskTasks = new ArrayDeque<>();
    private final InlineLoop loop = new InlineLoop();

    CheckpointerTest() {
        super(SELF.id(),
                new Membership(CLUSTER, List.of(SELF, LEADER, member(3))).bootstrapEntry());
    }

    private static Member member(int number) {
        return new Member(new NodeId(new UUID(7, number)), "n" + number, true,
                new Address("m", number), new Address("m", 100 + number));
    }

    /// The tables of a follower are durable beyond its synced log, as they can be after a snapshot.
    @Test
    void logIsCompactedOnlyAsFarAsItIsSynced(@TempDir Path directory) throws IOException {
        withCheckpointer(directory, (checkpointer, tables) -> {
            checkpoint(checkpointer, tables, 1);
            assertTrue(checkpointer.isCompactingLog());
            diskTasks.remove().run();

            var unsynced = List.of(Entry.empty(new Position(1, 2)));
            handle(new Event.Received(LEADER.id(),
                    new Message.Append(1, raft().last(), unsynced, 2)));
            checkpoint(checkpointer, tables, 2);
            assertEquals(2, raft().appliedIndex());
            assertFalse(checkpointer.isCompactingLog());
        });
    }

    @Test
    void nodesFlushEquallyOftenButAtDifferentTimes_alsoAfterAPause(@TempDir Path directory)
            throws IOException {
        assertEquals(List.of(64, 128, 130, 194), mebibytesAtFlushes(directory.resolve("a"), 0));
        assertEquals(List.of(44, 108, 130, 174),
                mebibytesAtFlushes(directory.resolve("b"), 20 << 20));
        assertEquals(List.of(17, 81, 130, 147), mebibytesAtFlushes(directory.resolve("c"), -1));
    }

    private List<Integer> mebibytesAtFlushes(Path directory, long idBits) throws IOException {
        var flushes = new ArrayList<Integer>();
        withCheckpointer(Files.createDirectory(directory), (checkpointer, tables) -> {
            checkpointer.staggerBy(new NodeId(new UUID(7, idBits)));
            for (int index = 1; index <= 200; index++) {
                if (index == 130) loop.nanos += MaintenanceConfig.DEFAULT.flushAfter().toNanos();
                tables.commit(List.of(), CommitMetadata.NONE.withAppliedIndex(index));
                checkpointer.applied(1 << 20);
                checkpointer.onHeartbeat(raft(), false, false, loop.nanos);
                if (tables.durableIndex() == index) flushes.add(index);
            }
        });
        return flushes;
    }

    private void withCheckpointer(Path directory, BiConsumer<Checkpointer, MemoryStorage> test)
            throws IOException {
        var identity = new Identity(SELF.id(), CLUSTER);
        try (var logDisk = new DirectoryDisk(directory.resolve("log"));
                var tableDisk = new DirectoryDisk(directory.resolve("tables"));
                var log = new SegmentedLog(logDisk, LOG, identity)) {
            SegmentedLog.create(logDisk, LOG, identity, appliedMembership());
            log.open();
            var tables = new MemoryStorage(tableDisk);
            test.accept(newCheckpointer(tables, log), tables);
        }
    }

    private Checkpointer newCheckpointer(MemoryStorage tables, SegmentedLog log) {
        var config = MaintenanceConfig.DEFAULT.withKeep(0, Duration.ZERO);
        var background = new BackgroundThread(Runnable::run, loop, this);
        var source = new SnapshotSource(tables, loop, background, this, () -> null, config,
                ClusterConfig.DEFAULT);
        return new Checkpointer(tables, new LogWriter(log, diskTasks::add, loop, this::fail),
                new TableFlusher(tables, background, loop, this), this, source, config, loop.nanos);
    }

    /// Makes an entry durable in the tables, and too old to be kept in the log.
    private void checkpoint(Checkpointer checkpointer, MemoryStorage tables, long index) {
        tables.commit(List.of(), CommitMetadata.NONE.withAppliedIndex(index));
        try (var view = tables.view()) {
            tables.flush(view);
        }
        for (int i = 0; i < 2; i++) {
            loop.nanos += Duration.ofSeconds(1).toNanos();
            checkpointer.onHeartbeat(raft(), false, false, loop.nanos);
        }
    }
}
