package org.bellwether.node.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.log.Identity;
import org.bellwether.log.LogConfig;
import org.bellwether.log.Runway;
import org.bellwether.log.SegmentedLog;
import org.bellwether.node.FaultyDisk;
import org.bellwether.node.loop.InlineLoop;
import org.bellwether.node.loop.Pauses;
import org.bellwether.raft.Ballot;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Envelope;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Position;
import org.bellwether.raft.Synced;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The disk performs all operations in the order in which they were submitted.
class LogWriterTest implements LogWriter.Owner {
    private static final NodeId NODE = new NodeId(new UUID(7, 1));
    private static final Identity IDENTITY = new Identity(NODE, new ClusterId(new UUID(1, 2)));
    private static final Entry BOOTSTRAP = new Membership(IDENTITY.cluster(),
            List.of(new Member(NODE, "n1", true, new Address("m", 1), new Address("m", 2))))
            .bootstrapEntry();
    private static final LogConfig CONFIG = new LogConfig(1 << 16, 0, 1 << 14);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000L;

    @TempDir
    Path directory;
    private DirectoryDisk files;
    private FaultyDisk disk;
    private SegmentedLog log;
    private LogWriter writer;

    private final InlineLoop loop = new InlineLoop();
    private final Deque<Runnable> diskTasks = new ArrayDeque<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final List<Position> bases = new ArrayList<>();
    private final List<Synced> synced = new ArrayList<>();

    @BeforeEach
    void open() throws IOException {
        files = new DirectoryDisk(directory);
        SegmentedLog.create(files, CONFIG, IDENTITY, BOOTSTRAP);
        disk = new FaultyDisk(files);
        log = new SegmentedLog(disk, CONFIG, IDENTITY);
        log.open();
        writer = new LogWriter(log, diskTasks::add, loop, failures::add);
        var space = log.prepare();
        while (space.isPreparing())
            space = log.prepare();
        writer.start(space, this);
    }

    @AfterEach
    void close() throws IOException {
        log.close();
        files.close();
        assertEquals(List.of(), failures);
    }

    @Override
    public void synced(Synced synced, List<Envelope> promises) {
        this.synced.add(synced);
    }

    @Override
    public void release(List<Envelope> promises) {}

    private static Persist entries(long from, long to) {
        var entries = new ArrayList<Entry>();
        for (long index = from; index <= to; index++)
            entries.add(Entry.of(new Position(1, index), Entry.Kind.COMMANDS, new byte[1000]));
        return new Persist(from == 2 ? new Ballot(1, NODE) : null, 0, entries, 1);
    }

    private void restartLogAt(Position base) {
        writer.submit(new Persist(null, new Persist.Restart(base, BOOTSTRAP), 0, List.of(),
                base.index()), List.of());
    }

    private void runDiskTasks() {
        while (!diskTasks.isEmpty())
            diskTasks.remove().run();
    }

    private void tick() {
        writer.tick(loop.nanos, RETRY);
    }

    private void fillDisk() {
        disk.full = true;
        writer.submit(entries(2, 200), List.of());
    }

    private void freeDisk() {
        disk.full = false;
        loop.nanos += RETRY.toNanos();
        tick();
        runDiskTasks();
    }

    /// Starts with large segments and a first batch, while the next segment is missing.
    private void restartWith(LogConfig config) throws IOException {
        log.close();
        log = new SegmentedLog(disk, config, IDENTITY);
        log.open();
        writer = new LogWriter(log, diskTasks::add, loop, failures::add);
        writer.start(log.prepare(), this);
        appendOneByOne(2, 2);
    }

    private void appendOneByOne(long from, long to) {
        for (long index = from; index <= to; index++) {
            writer.submit(entries(index, index), List.of());
            runDiskTasks();
        }
    }

    private long preparedSlices() throws IOException {
        return Files.size(directory.resolve("spare")) / MIB;
    }

    @Test
    void nextSegmentGrowsWithTheLogAndIsCompletedWhenTheLogIsIdle() throws IOException {
        restartWith(new LogConfig(20 * MIB, 0, MIB));
        long before = preparedSlices();
        appendOneByOne(3, 140);
        assertEquals(before + 2, preparedSlices());

        loop.nanos += RETRY.toNanos();
        tick();
        runDiskTasks();
        assertEquals(20, preparedSlices());
    }

    @Test
    void nextSegmentIsCompletedAtOnceIfTheCurrentOneHasLittleRoom() throws IOException {
        restartWith(new LogConfig(8 * MIB, 0, MIB));
        assertEquals(8, preparedSlices());
    }

    @Test
    void nearlyFullDiskIsReportedAndGetsItsNextSegmentAtOnce() throws IOException {
        restartWith(new LogConfig(20 * MIB, disk.usableBytes() / 2, MIB));
        assertTrue(writer.isNearlyFull());
        assertEquals(20, preparedSlices());
    }

    /// Installing a snapshot restarts the log and then compacts it. The compaction must not reach
    /// the disk first (seed 50339 of the simulation).
    @Test
    void compactionWaitsForAnEarlierRestart() {
        writer.submit(entries(2, 2), List.of());
        var base = new Position(1, 50);
        restartLogAt(base);
        writer.compact(50, 0, bases::add);
        runDiskTasks();
        assertEquals(List.of(base), bases);
    }

    /// Without the recorded offset, the next start could not detect that the synced tail of the log
    /// is missing.
    @Test
    void syncedOffsetIsRecordedWhileIdle() throws IOException {
        tick();
        assertTrue(diskTasks.isEmpty());
        writer.submit(entries(2, 3), List.of());
        loop.nanos += SECOND;
        tick();
        assertEquals(2, diskTasks.size(), "the batch is being written");
        runDiskTasks();
        var ballot = directory.resolve("ballot");
        byte[] before = Files.readAllBytes(ballot);
        tick();
        runDiskTasks();
        assertFalse(Arrays.equals(before, Files.readAllBytes(ballot)));
        loop.nanos += 60 * SECOND;
        tick();
        assertTrue(diskTasks.isEmpty(), "there is no new offset to record");
    }

    /// Recording the offset costs more than a sync.
    @Test
    void syncedOffsetIsRecordedRarelyUnderLoad() {
        loop.nanos = 100 * SECOND;
        int records = 0;
        for (int i = 2; i < 102; i++) {
            writer.submit(entries(i, i), List.of());
            runDiskTasks();
            loop.nanos += SECOND / 5;
            tick();
            records += diskTasks.size();
            runDiskTasks();
        }
        assertEquals(2, records);
    }

    @Test
    void aDiskDoesNotHangWhileTheMachineIsSuspended() {
        var timeout = Duration.ofSeconds(20);
        var pauses = new Pauses(Duration.ofMillis(10));
        writer.excuse(pauses);
        pauses.onTick(loop.nanos);
        writer.submit(entries(2, 2), List.of());
        assertFalse(writer.hasHungFor(timeout, loop.nanos));
        loop.nanos += 3600 * SECOND;
        pauses.onTick(loop.nanos);
        assertFalse(writer.hasHungFor(timeout, loop.nanos));
        for (int second = 1; second < 20; second++) {
            loop.nanos += SECOND;
            assertFalse(writer.hasHungFor(timeout, loop.nanos));
        }
        loop.nanos += SECOND;
        assertTrue(writer.hasHungFor(timeout, loop.nanos));
    }

    /// The entries that were accepted before the disk filled up may need more space than is left
    /// (seed 64652 of the simulation).
    @Test
    void batchThatDoesNotFitBlocksLaterBatches() {
        fillDisk();
        writer.submit(entries(201, 202), List.of());
        runDiskTasks();
        assertEquals(List.of(), synced);
        assertTrue(writer.isFull());
        assertFalse(writer.hasRoomFor(1));
        assertFalse(writer.hasRoomToLead());

        // Each retry fails, but the log can still be compacted, which frees space.
        for (int i = 0; i < 3; i++) {
            loop.nanos += RETRY.toNanos();
            assertFalse(writer.hasHungFor(RETRY.plusNanos(1), loop.nanos));
            tick();
            writer.compact(2, 0, bases::add);
            runDiskTasks();
        }
        assertEquals(3, bases.size());
        assertEquals(List.of(), synced);
        tick();
        assertEquals(0, diskTasks.size(), "the next retry is not due");

        freeDisk();
        assertEquals(List.of(200L, 202L),
                synced.stream().map(each -> each.last().index()).toList());
        assertTrue(writer.hasRoomFor(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stopSavesABlockedBatchAndLaterGroupsIfThereIsSpace(boolean hasSpace) throws IOException {
        fillDisk();
        writer.submit(entries(201, 202), List.of());
        runDiskTasks();
        disk.full = !hasSpace;
        var saved = new AtomicBoolean();
        writer.saveAndStop(201, () -> saved.set(true));
        runDiskTasks();
        assertEquals(hasSpace, saved.get());
        try (var reopened = new SegmentedLog(files, CONFIG, IDENTITY)) {
            assertEquals(hasSpace ? 201 : 1, reopened.open().commitIndex());
        }
    }

    @Test
    void stopWaitsForFlights_andSavesThemWithoutAPromise() throws IOException {
        disk.isParallel = true;
        var config = new LogConfig(MIB, 0, MIB);
        restartWith(config);
        var laneTasks = new ArrayDeque<Runnable>();
        writer.useLanes(Collections.nCopies(Runway.LANES, laneTasks::add), () -> true);
        appendOneByOne(3, 4);
        assertFalse(laneTasks.isEmpty(), "no flight has begun");
        loop.nanos += SECOND;
        writer.submit(entries(5, 5), List.of());
        var saved = new AtomicBoolean();
        var closed = new AtomicBoolean();
        writer.saveAndStop(5, () -> saved.set(true));
        writer.close(() -> closed.set(true));
        runDiskTasks();
        assertFalse(saved.get() || closed.get());

        while (!laneTasks.isEmpty())
            laneTasks.remove().run();
        runDiskTasks();
        assertTrue(saved.get() && closed.get());
        assertEquals(3, synced.getLast().last().index());
        try (var reopened = new SegmentedLog(files, config, IDENTITY)) {
            assertEquals(5, reopened.open().commitIndex());
        }
    }

    /// The process may exit before it closes the log, which waits for background tasks.
    @Test
    void stopRecordsTheCommitIndexOfAnIdleLog() throws IOException {
        appendOneByOne(2, 3);
        log.recordSynced();
        writer.saveAndStop(3, () -> {});
        runDiskTasks();
        try (var reopened = new SegmentedLog(files, CONFIG, IDENTITY)) {
            assertEquals(3, reopened.open().commitIndex());
        }
    }

    @Test
    void compactionWaitsForARestartThatIsBlockedByAFullDisk() {
        fillDisk();
        runDiskTasks();
        var base = new Position(1, 500);
        restartLogAt(base);
        writer.compact(500, 0, bases::add);
        runDiskTasks();
        assertEquals(List.of(), bases);
        freeDisk();
        assertEquals(List.of(base), bases);
    }
}
