package org.bellwether.node.log;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.bellwether.disk.Disk.DiskFullException;
import org.bellwether.log.LogStore;
import org.bellwether.log.LogStore.LogSpace;
import org.bellwether.log.LogStore.LogSpace.Level;
import org.bellwether.log.Runway;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.loop.Pauses;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Envelope;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Position;
import org.bellwether.raft.Synced;
import org.jspecify.annotations.Nullable;

/// Writes the log on the disk thread, in batches. While one batch is written and synced, the next one
/// collects; so there is one sync per batch, and an entry waits for two syncs at most.
///
/// Where the disk gains by it, a batch does not wait, but joins the [Flights] under way. Any other work
/// on the log waits until they have landed. The batch after it goes through the disk thread, and
/// brings the next [Runway] along.
///
/// Messages that promise durability are held back. They leave in order once the groups before them are
/// synced.
///
/// If the disk has no space for a batch, the batch waits, with everything behind it, until there is space.
/// Nothing in it was promised, so the other nodes can go on without this one.
public final class LogWriter {
    /// Space reserved in a full log for the empty entries that begin a leader's term: a few dozen.
    private static final long TERM_START_BYTES = 4096;
    private static final long IDLE_NANOS = 500_000_000L;
    private static final Duration PAUSE_MIN = Duration.ofSeconds(2);
    /// Applies while small batches arrive all the time.
    private static final long NOTE_ANYWAY_NANOS = 10_000_000_000L;
    /// A slice of the next segment delays a batch, and all nodes need that segment at the same time.
    /// So a log in use prepares one slice for this many bytes of records, which is a quarter of a slice.
    private static final long BYTES_PER_SLICE = 64 << 10;
    /// With less room, the next segment is prepared without pauses: it is the reserve for a full disk.
    private static final long AMPLE_BYTES = 16 << 20;

    /// Flights are at least this far apart. That is within the 3,000 writes per second of a basic cloud
    /// volume, and costs no more processor time than fewer batches would.
    private static final long SPACING_NANOS_MIN = 500_000;
    private static final long SPACING_NANOS_MAX = 10_000_000;

    private final LogStore log;
    private final Executor disk;
    private final Loop loop;
    private final Consumer<Throwable> failed;
    private final RecentSyncs recentSyncs = new RecentSyncs();
    /// Null until [#start].
    private @Nullable Owner owner;

    private List<Persist> nextGroups = new ArrayList<>();
    private List<Envelope> nextPromises = new ArrayList<>();
    private List<Runnable> waitingCompactions = new ArrayList<>();
    private LongConsumer syncListener = _ -> {
    };
    private boolean stopped;
    private boolean busy;
    private long busySinceNanos;
    private long batchBytes;

    /// The batch that is being written or is blocked.
    private @Nullable Batch unsyncedBatch;
    /// The batch that waits for disk space.
    private @Nullable Batch blockedBatch;
    private LogSpace space = LogSpace.UNKNOWN;
    /// Used by the disk thread only.
    private LogSpace reportedSpace = LogSpace.UNKNOWN;
    /// The submitted bytes at that report. Used by the disk thread only.
    private long reportedBytes;
    /// Bytes of all submitted records, and how many of them `space` takes into account.
    private long submittedBytes;
    private long bytesInSpace;
    private boolean preparing;
    private long preparedNanos;
    /// Whether something was synced since [LogStore#recordSynced].
    private boolean hasUnnotedSync;
    private long notedNanos;

    private List<Executor> lanes = List.of();
    private BooleanSupplier allowsGaps = () -> false;
    /// Null unless the end of the log is lent out.
    private @Nullable Flights flights;
    /// Whether no further flight may begin, because something waits for the disk thread.
    private boolean isDraining;
    private final List<Runnable> tasksAfterFlights = new ArrayList<>();
    /// A runway is void if a task was given to the disk thread after its batch.
    private long taskCount;
    private boolean isReporting;
    private boolean hasSpacingTimer;
    /// A moving average.
    private long syncNanos;
    private long gapBytes;
    /// Of the submitted bytes: those before the runway, those up to the last flight, and those up to
    /// the last flight that has caused a step of [#prepare].
    private long bytesBeforeFlights;
    private long bytesThroughFlights;
    private long bytesAtPrepare;

    /// Groups that are written and synced together.
    private static final class Batch {
        final List<Persist> groups;
        final List<Envelope> promises;
        /// Bytes of all records submitted up to the end of this batch.
        final long submitted;
        /// Used by the disk thread, except while the batch is blocked.
        int groupsStarted;
        boolean finished = true;

        Batch(List<Persist> groups, List<Envelope> promises, long submitted) {
            this.groups = groups;
            this.promises = promises;
            this.submitted = submitted;
        }

        void write(LogStore log) throws IOException {
            if (!finished) finished = log.finish();
            while (finished && groupsStarted < groups.size())
                finished = log.write(groups.get(groupsStarted++));
        }

        /// @return null if the disk has no space for all groups
        @Nullable
        Synced sync(LogStore log) throws IOException {
            if (!finished) return null;
            try {
                return log.sync();
            } catch (DiskFullException full) {
                finished = false;
                return null;
            }
        }

        boolean mayRestartTheLog() {
            return groups.subList(groupsStarted, groups.size()).stream()
                    .anyMatch(group -> group.restart() != null);
        }
    }

    /// Called on the loop.
    public interface Owner {
        /// Sends the promises, then reports `synced` to Raft.
        void synced(Synced synced, List<Envelope> promises);

        /// Sends messages that wait for no sync.
        void release(List<Envelope> messages);
    }

    /// @param failed called on the loop if the disk fails
    public LogWriter(LogStore log, Executor disk, Loop loop, Consumer<Throwable> failed) {
        this.log = log;
        this.disk = disk;
        this.loop = loop;
        this.failed = failed;
    }

    /// Lets batches overlap, where the disk gains by it.
    ///
    /// @param threads     one for each of [Runway#LANES], or none
    /// @param mayHaveGaps asked before each batch
    public void useLanes(List<Executor> threads, BooleanSupplier mayHaveGaps) {
        lanes = threads;
        allowsGaps = mayHaveGaps;
    }

    public void submit(@Nullable Persist group, List<Envelope> promises) {
        if (stopped) return;
        if (group == null && nextGroups.isEmpty() && !isBusy()) {
            if (!promises.isEmpty()) owner().release(promises);
            return;
        }
        if (group != null) {
            nextGroups.add(group);
            submittedBytes += bytesOf(group.entries());
        }
        nextPromises.addAll(promises);
        advance();
    }

    private boolean isBusy() {
        return busy || flights != null && !flights.isEmpty();
    }

    /// Begins the work that waits, as far as it need not wait any longer.
    private void advance() {
        if (isReporting) return;
        var current = flights;
        if (current != null) {
            isDraining |= stopped || current.hasFailed() || !mayOverlap();
            if (!isDraining && fly(current)) return;
            isDraining = true;
            if (current.areRunning()) return;
            handBack(current);
        }
        if (!busy && !stopped && (!nextGroups.isEmpty() || !nextPromises.isEmpty()))
            writeNextBatch();
    }

    /// A disk with little space has none for gaps.
    private boolean mayOverlap() {
        return !lanes.isEmpty() && !isNearlyFull() && allowsGaps.getAsBoolean();
    }

    /// @return false if the waiting groups need the disk thread
    private boolean fly(Flights current) {
        var promises = nextPromises;
        if (nextGroups.isEmpty()) {
            if (promises.isEmpty()) return true;
            nextPromises = new ArrayList<>();
            if (current.isEmpty())
                owner().release(promises);
            else
                current.holdBack(promises);
            return true;
        }
        if (!current.hasFreeLane() || isTooSoon(current)) return true;
        if (current.isEmpty()) busySinceNanos = loop.nanoTime();
        var flight = current.begin(nextGroups, promises);
        if (flight == null) return false;
        nextGroups = new ArrayList<>();
        nextPromises = new ArrayList<>();
        batchBytes = submittedBytes - bytesThroughFlights;
        gapBytes += flight.gapBytes();
        submittedBytes += flight.gapBytes();
        bytesThroughFlights = submittedBytes;
        if (bytesThroughFlights - bytesAtPrepare >= BYTES_PER_SLICE) prepareBesideFlights();
        startCompactions();
        return true;
    }

    /// The leader spaces the batches, but its disk may be much faster than this one.
    private boolean isTooSoon(Flights current) {
        if (current.isEmpty()) return false;
        long left = current.newestNanos() + spacingNanos() / 2 - loop.nanoTime();
        if (left > 0 && !hasSpacingTimer) {
            hasSpacingTimer = true;
            loop.schedule(Duration.ofNanos(left), () -> {
                hasSpacingTimer = false;
                advance();
            });
        }
        return left > 0;
    }

    /// Returns how far apart batches should be, so that each finds a lane; 0 if they do not overlap now.
    public long spacingNanos() {
        if (flights == null || isDraining) return 0;
        return Math.clamp(syncNanos / (lanes.size() - 1), SPACING_NANOS_MIN, SPACING_NANOS_MAX);
    }

    private void open(Runway runway, long submitted) {
        bytesBeforeFlights = submitted;
        bytesThroughFlights = submitted;
        isDraining = false;
        flights = new Flights(runway, lanes, loop, new Flights.Listener() {
            @Override
            public void landed(Synced synced, List<Envelope> promises, long beganNanos) {
                // A pause may have moved it.
                if (beganNanos - busySinceNanos > 0) busySinceNanos = beganNanos;
                if (!stopped) batchSynced(synced, promises);
            }

            @Override
            public void ended() {
                advance();
            }

            @Override
            public void failed(Throwable failure) {
                failed.accept(failure);
            }
        });
    }

    private void handBack(Flights ended) {
        flights = null;
        onDisk(ended::handBack);
        var blocked = ended.blockedPromises();
        if (blocked != null) {
            var rest = new Batch(List.of(), blocked, bytesThroughFlights);
            rest.finished = false;
            write(rest);
        }
        tasksAfterFlights.forEach(this::execute);
        tasksAfterFlights.clear();
    }

    private void writeNextBatch() {
        var groups = nextGroups;
        var promises = nextPromises;
        nextGroups = new ArrayList<>();
        nextPromises = new ArrayList<>();
        if (groups.isEmpty()) {
            // These promises arrived during the last sync, without a group of their own.
            owner().release(promises);
            return;
        }
        write(new Batch(groups, promises, submittedBytes));
        startCompactions();
    }

    private void startCompactions() {
        if (waitingCompactions.isEmpty()) return;
        var compactions = waitingCompactions;
        waitingCompactions = new ArrayList<>();
        compactions.forEach(Runnable::run);
    }

    private void write(Batch batch) {
        busy = true;
        unsyncedBatch = batch;
        busySinceNanos = loop.nanoTime();
        batchBytes = 0;
        for (var group : batch.groups)
            batchBytes += bytesOf(group.entries());
        // Two tasks, so that a simulated disk can lose power between write and sync.
        onDisk(() -> batch.write(log));
        boolean wantsRunway = mayOverlap();
        long lastTask = taskCount + 1;
        onDisk(() -> {
            var synced = batch.sync(log);
            if (synced == null) {
                reportedSpace = LogSpace.NONE;
                loop.execute(() -> block(batch));
                return;
            }
            var runway = wantsRunway ? log.runway() : null;
            loop.execute(() -> {
                batchSynced(synced, batch.promises);
                busy = false;
                unsyncedBatch = null;
                if (runway != null && taskCount == lastTask) open(runway, batch.submitted);
                advance();
            });
            // Each sync may have used up a segment. A full disk must show before the next one is needed.
            if (!mayPrepareSlowly(reportedSpace)
                    || batch.submitted - reportedBytes >= BYTES_PER_SLICE)
                prepareAfterBatch(batch.submitted);
        });
    }

    private void block(Batch batch) {
        blockedBatch = batch;
        // Compaction frees the space that the batch needs, so it must not wait behind the batch.
        if (mayCompact()) startCompactions();
        prepared(LogSpace.NONE, batch.submitted);
    }

    /// Returns false while a group waits that may restart the log: the caller means the log after that.
    private boolean mayCompact() {
        if (blockedBatch == null) return nextGroups.isEmpty();
        return !blockedBatch.mayRestartTheLog()
                && nextGroups.stream().allMatch(group -> group.restart() == null);
    }

    private void batchSynced(Synced synced, List<Envelope> promises) {
        long nanos = loop.nanoTime() - busySinceNanos;
        recentSyncs.add(busySinceNanos, loop.nanoTime());
        syncNanos += (Math.min(nanos, Runway.LANES * SPACING_NANOS_MAX) - syncNanos) / 16;
        syncListener.accept(nanos);
        hasUnnotedSync = true;
        // New messages must not overtake those that wait.
        isReporting = true;
        try {
            owner().synced(synced, promises);
        } finally {
            isReporting = false;
        }
    }

    /// Reads entries on the disk thread.
    ///
    /// @param throughIndex must be synced. After it, the disk may have entries that Raft has replaced
    public void read(long fromIndex, long throughIndex, int bytesMax, Consumer<List<Entry>> done) {
        run(() -> log.read(fromIndex, bytesMax).stream()
                .takeWhile(entry -> entry.index() <= throughIndex).toList(), done);
    }

    /// Calls [LogStore#compact] on the disk thread, after all groups submitted before. Only a batch that waits
    /// for disk space is overtaken.
    public void compact(long through, long keepBytes, Consumer<Position> done) {
        if (stopped) return;
        Runnable compaction = () -> run(() -> log.compact(through, keepBytes), base -> {
            if (space.isFull() && !busy) prepare();
            done.accept(base);
        });
        if (mayCompact())
            compaction.run();
        else
            waitingCompactions.add(compaction);
    }

    /// See [LogStore#compactableBytes].
    public void measureCompactable(Consumer<Long> done) {
        run(log::compactableBytes, done);
    }

    /// @param submitted bytes of all records given to the log before
    private void prepareAfterBatch(long submitted) throws IOException {
        var now = log.prepare();
        // Usually nothing changed, and a report would wake the loop after each sync.
        if (now.level() != reportedSpace.level() || now.isFull() || now.isPreparing())
            report(now, submitted);
    }

    private void report(LogSpace now, long submitted) {
        reportedSpace = now;
        reportedBytes = submitted;
        loop.execute(() -> prepared(now, submitted));
    }

    private void prepared(LogSpace now, long submitted) {
        space = now;
        bytesInSpace = submitted;
        preparing = false;
        preparedNanos = loop.nanoTime();
        boolean pauses = mayPrepareSlowly(now) && submittedBytes > 0 && !isIdle(preparedNanos);
        if (now.isPreparing() && !busy && !pauses) prepare();
    }

    private static boolean mayPrepareSlowly(LogSpace space) {
        return space.level() == Level.PREPARING && space.bytesLeft() >= AMPLE_BYTES;
    }

    private boolean isIdle(long nowNanos) {
        return nowNanos - busySinceNanos >= IDLE_NANOS;
    }

    /// The one task that need not wait for flights. The log does not know their bytes yet.
    private void prepare() {
        if (preparing || stopped) return;
        preparing = true;
        long submitted = flights == null ? submittedBytes : bytesThroughFlights;
        long flown = flights == null ? 0 : submitted - bytesBeforeFlights;
        disk.execute(reportingFailure(() -> {
            var now = log.prepare();
            report(new LogSpace(now.level(), Math.max(0, now.bytesLeft() - flown)), submitted);
        }));
    }

    private void prepareBesideFlights() {
        if (!preparing) bytesAtPrepare = bytesThroughFlights;
        prepare();
    }

    /// Called regularly. Tries a full disk again after `retry`, and notes how far the log is synced.
    public void tick(long nowNanos, Duration retry) {
        if (stopped) return;
        // A full disk must also show while flights are small and rare.
        if (flights != null && bytesThroughFlights > bytesAtPrepare && !space.isPreparing())
            prepareBesideFlights();
        if (hasUnnotedSync && !isBusy() && !space.isFull() && isTimeToNote(nowNanos)) {
            hasUnnotedSync = false;
            notedNanos = nowNanos;
            onDisk(log::recordSynced);
        }
        if (space.level() == Level.READY || nowNanos - preparedNanos < retry.toNanos())
            return;
        var batch = blockedBatch;
        if (batch != null) {
            blockedBatch = null;
            write(batch);
        } else if (!isBusy()) {
            prepare();
        }
    }

    /// A note costs as much as two or three batches, so it should rarely delay one.
    private boolean isTimeToNote(long nowNanos) {
        return isIdle(nowNanos) || nowNanos - notedNanos >= NOTE_ANYWAY_NANOS;
    }

    /// Must be called before anything is submitted.
    ///
    /// @param found the log's space
    public void start(LogSpace found, Owner told) {
        owner = told;
        prepared(found, 0);
    }

    /// @param listener called on the loop after each sync, with the nanoseconds since the write of its batch began
    public void listen(LongConsumer listener) {
        syncListener = listener;
    }

    public RecentSyncs recentSyncs() {
        return recentSyncs;
    }

    /// Returns the number of groups that wait until the current batch is synced.
    public int waitingGroups() {
        return nextGroups.size();
    }

    private Owner owner() {
        return Objects.requireNonNull(owner, "not started");
    }

    /// Whether the remaining space is reserved for deletes, compaction and membership changes.
    public boolean isFull() {
        return space.isFull();
    }

    /// Whether the disk is full or nearly full, so that the log should be as short as possible.
    public boolean isNearlyFull() {
        return space.isFull() || space.level() == Level.LOW || space.level() == Level.LOW_PREPARING;
    }

    /// Whether records of this size can certainly be written, and after them the entry that begins a term.
    public boolean hasRoomFor(long recordBytes) {
        return fits(recordBytes + TERM_START_BYTES);
    }

    /// Whether the entry can be written that begins a term.
    public boolean hasRoomToLead() {
        return fits(LogStore.recordBytes(0));
    }

    /// Demands twice the size, because the rest of a segment may be too small for the next record.
    private boolean fits(long recordBytes) {
        return !space.isFull()
                || 2 * (submittedBytes - bytesInSpace + recordBytes) <= space.bytesLeft();
    }

    public static long bytesOf(List<Entry> entries) {
        long bytes = 0;
        for (var entry : entries)
            bytes += LogStore.recordBytes(entry.bytes());
        return bytes;
    }

    /// Returns the size of all gaps that this process has left in the log.
    public long gapBytes() {
        return gapBytes;
    }

    /// Returns the size of the batch that was last given to the disk.
    public long batchBytes() {
        return batchBytes;
    }

    /// Returns for how long the oldest batch has been on its way to the disk, or 0 if there is none.
    public long unsyncedNanos(long nowNanos) {
        if (!isBusy()) return 0;
        long nanos = nowNanos - busySinceNanos;
        return flights == null ? nanos : Math.min(nanos, nowNanos - flights.oldestNanos());
    }

    /// A long pause does not count for [#hasHungFor], because the disk thread has stood still too.
    public void excuse(Pauses pauses) {
        pauses.listen(PAUSE_MIN,
                pause -> busySinceNanos = Math.min(busySinceNanos + pause, loop.nanoTime()));
    }

    /// Whether the oldest batch has been on its way to the disk for at least this long.
    public boolean hasHungFor(Duration time, long nowNanos) {
        return isBusy() && unsyncedNanos(nowNanos) >= time.toNanos();
    }

    /// Accepts no more work, but writes and syncs the waiting groups, because the node may have
    /// applied their entries (ADR 34). Their promises are dropped.
    ///
    /// @param commitIndex is recorded, because an offline backup ends there
    /// @param saved       called on the disk thread, unless the disk is full or fails
    public void saveAndStop(long commitIndex, Runnable saved) {
        stop();
        var earlier = unsyncedBatch;
        nextGroups.add(new Persist(null, 0, List.of(), commitIndex));
        var last = new Batch(List.copyOf(nextGroups), List.of(), submittedBytes);
        onDisk(() -> {
            if (earlier != null) earlier.write(log);
            if (!(earlier == null ? log.finish() : earlier.finished)) return;
            last.write(log);
            if (last.sync(log) == null) return;
            log.recordSynced();
            saved.run();
        });
    }

    /// Accepts no more work, and drops the waiting groups. The disk thread finishes what it has.
    public void stop() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped;
    }

    public void close(Runnable closed) {
        stop();
        execute(() -> {
            try {
                log.close();
            } catch (Exception failure) {
                loop.execute(() -> failed.accept(failure));
            } finally {
                loop.execute(closed);
            }
        });
    }

    /// Runs a task on the disk thread, after those before it, and hands the result to `done` on the loop. After
    /// [#stop] the result is dropped.
    public <T> void run(Callable<T> task, Consumer<T> done) {
        onDisk(() -> {
            var result = task.call();
            loop.execute(() -> {
                if (!stopped) done.accept(result);
            });
        });
    }

    private void onDisk(DiskTask task) {
        execute(reportingFailure(task));
    }

    /// Like [#run], for a task that reports its own result and failure.
    public void execute(Runnable task) {
        if (flights == null) {
            taskCount++;
            disk.execute(task);
        } else {
            tasksAfterFlights.add(task);
            isDraining = true;
            advance();
        }
    }

    private Runnable reportingFailure(DiskTask task) {
        return () -> {
            try {
                task.run();
            } catch (Throwable failure) {
                loop.execute(() -> failed.accept(failure));
            }
        };
    }
}
