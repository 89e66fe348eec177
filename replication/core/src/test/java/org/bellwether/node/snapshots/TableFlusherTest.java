package org.bellwether.node.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.context.PartContext;
import org.bellwether.node.loop.InlineLoop;
import org.bellwether.raft.Membership;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.StorageBehindException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each test begins with a flush of entry 1, which the log has not synced.
final class TableFlusherTest extends PartContext {
    private static final Member SELF = new Member(new NodeId(new UUID(7, 1)), "n1", true,
            new Address("m", 1), new Address("m", 2));

    private final Deque<Runnable> timers = new ArrayDeque<>();
    private final List<String> results = new ArrayList<>();
    private final DirectoryDisk disk;
    private final MemoryStorage tables;
    private final TableFlusher flusher;
    private boolean isLogFull;

    TableFlusherTest(@TempDir Path directory) throws IOException {
        super(SELF.id(),
                new Membership(new ClusterId(new UUID(1, 2)), List.of(SELF)).bootstrapEntry());
        var loop = new InlineLoop() {
            @Override
            public void schedule(Duration delay, Runnable task) {
                timers.add(task);
            }
        };
        disk = new DirectoryDisk(directory);
        tables = new MemoryStorage(disk);
        flusher = new TableFlusher(tables, new BackgroundThread(Runnable::run, loop, this), loop,
                this);
        tables.logSynced(0);
        tables.commit(List.of(), CommitMetadata.NONE.withAppliedIndex(1));
        flush();
    }

    @AfterEach
    void closeDisk() throws IOException {
        disk.close();
    }

    @Override
    public boolean logHasRoomFor(long recordBytes) {
        return !isLogFull;
    }

    private void flush() {
        flusher.flush(() -> results.add("stored " + tables.durableIndex()), failure -> {
            assertInstanceOf(StorageBehindException.class, failure);
            results.add("refused");
        });
    }

    private void syncThrough(long index) {
        tables.logSynced(index);
        timers.remove().run();
    }

    @Test
    void flushEndsAlthoughTheTablesStayAheadOfTheLog() {
        tables.commit(List.of(), CommitMetadata.NONE.withAppliedIndex(2));
        syncThrough(0);
        assertEquals(List.of(), results);
        syncThrough(1);
        assertEquals(List.of("stored 1"), results);
    }

    @Test
    void waitingFlushDoesNotOverwriteASnapshot() {
        var restore = tables.restore();
        restore.finish(CommitMetadata.NONE.withAppliedIndex(50), Bytes.EMPTY);
        tables.install(restore);
        flush();
        syncThrough(50);
        assertEquals(List.of("refused", "stored 50"), results);
    }

    @Test
    void flushDoesNotWaitForALogWithoutSpace() {
        isLogFull = true;
        syncThrough(0);
        assertEquals(List.of("refused"), results);
    }

    @Test
    void closeEndsTheWait() {
        flusher.close(new Outcome.Unknown("closed"));
        syncThrough(1);
        assertEquals(0, tables.durableIndex());
    }
}
