package org.bellwether.node.writes;

import org.bellwether.jobs.JobPayloads;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import org.bellwether.api.Setting;
import org.bellwether.machine.redelivery.WorkerSigns;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.request.RequestDescription;

/// Lets workers drain a cluster that refuses other growth, without costing them a job (ADR 32). It
/// lives for one term.
///
/// Many libraries take a job, and drop it if the write that secures it fails. Three steps keep that
/// from happening:
///
/// 1. The [writes of workers][WorkerSigns] may add up to two *shares* to the smallest size that the
///    data has had during the shortage. Draining shrinks the data, so this rarely ends.
/// 2. Once one share is *spent*, such libraries get no further jobs. The other share is for the
///    jobs that they hold. Sidekiq, which writes only for a job that fails, gets half a share more.
/// 3. If a worker's write is refused all the same, as when another program fills the disk, the
///    unconfirmed jobs of such libraries return to their queues.
///
/// A scheduler's push looks like a producer's, except for the ID of its job. While a taken job has
/// an ID that this leader does not know, the reserve is *in doubt*: it counts as spent, and each
/// refused push counts as a worker's.
final class JobReserve {
    private static final long SHARE_BYTES_MIN = 8 << 20;
    private static final int SHARES_IN_MAXMEMORY = 16;
    /// The share is also spent if the log, or tables in memory, have less room.
    private static final long AMPLE_BYTES = 2 << 20;
    /// Workers leave this much of the log to deletes.
    private static final long DELETES_BYTES = 512 << 10;
    /// As long as redelivery waits for a scheduler.
    private static final long DOUBT_NANOS = Duration.ofSeconds(3).toNanos();
    /// The returned job might be refused again at once.
    private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int IDS_MAX = 2 * WorkerSigns.JOBS_MAX;

    private final WriteParts parts;
    /// The jobs that workers have taken most recently, the oldest first.
    private final SequencedSet<Long> takenIds = new LinkedHashSet<>();
    private boolean isShort;
    private long smallestBytes = Long.MAX_VALUE;
    /// Since the data had its smallest size; negative while the size is unknown.
    private long grownBytes = -1;
    private long shareBytes = SHARE_BYTES_MIN;
    private long doubtEndNanos;
    private long pauseEndNanos;

    JobReserve(WriteParts parts) {
        this.parts = parts;
        this.pauseEndNanos = parts.loop().nanoTime();
        // An earlier leader has handed out the jobs that are kept.
        this.doubtEndNanos = pauseEndNanos
                + (parts.machine().catalog().kept().pops() > 0 ? DOUBT_NANOS : 0);
    }

    /// Called before each batch of writes, and at each tick.
    ///
    /// @param storedBytes the size of the data, or a negative number while that is unknown
    void update(boolean refusesGrowth, LongSupplier storedBytes) {
        isShort = refusesGrowth;
        long bytes = isShort ? storedBytes.getAsLong() : -1;
        smallestBytes = bytes < 0 ? Long.MAX_VALUE : Math.min(smallestBytes, bytes);
        grownBytes = bytes < 0 ? -1 : bytes - smallestBytes;
        if (!isShort) return;
        long maxmemory = parts.machine().catalog().settings().number(Setting.MAXMEMORY);
        shareBytes = Math.max(SHARE_BYTES_MIN, maxmemory / SHARES_IN_MAXMEMORY);
    }

    /// Whether the leader refuses growth, so that it must tell workers from producers.
    boolean isShort() {
        return isShort;
    }

    /// Called for each write that is accepted.
    void onAccepted(WorkerSigns write) {
        if (write.jobs() == WorkerSigns.Jobs.NONE && write.takenIds().isEmpty()) return;
        if (write.jobs() == WorkerSigns.Jobs.UNKNOWN)
            doubtEndNanos = parts.loop().nanoTime() + DOUBT_NANOS;
        write.takenIds().forEach(takenIds::addLast);
        while (takenIds.size() > IDS_MAX)
            takenIds.removeFirst();
    }

    /// Whether the jobs of a write must stay in their queue, because their client might drop them.
    boolean withholds(WorkerSigns write) {
        return isShort && switch (write.jobs()) {
            case NONE -> false;
            case KEPT_UNLESS_FAILING -> 2 * grownBytes >= 3 * shareBytes
                    || parts.storage().roomBytes() < 2 * DELETES_BYTES
                    || !parts.context().logHasRoomFor(2 * DELETES_BYTES);
            case KNOWN -> isSpent();
            case UNKNOWN -> true;
        };
    }

    private boolean isSpent() {
        return grownBytes < 0 || grownBytes >= shareBytes || isInDoubt()
                || parts.loop().nanoTime() - pauseEndNanos < 0 || parts.storage().isFull()
                || parts.storage().roomBytes() < AMPLE_BYTES
                || !parts.context().logHasRoomFor(AMPLE_BYTES);
    }

    private boolean isInDoubt() {
        return parts.loop().nanoTime() - doubtEndNanos < 0;
    }

    /// Whether a write may add data during the shortage.
    boolean admits(WorkerSigns write, long entryBytes) {
        // A worker's process may also enqueue new jobs, which must not take the second share.
        return write.isOfWorker(
                id -> takenIds.contains(id) && (grownBytes < shareBytes || id != write.processId()))
                && grownBytes < 2 * shareBytes
                && parts.context().logHasRoomFor(entryBytes + DELETES_BYTES);
    }

    /// Called before a write is refused for lack of space. One that takes jobs loses none by that.
    ///
    /// @param hasRoom see [SpaceCheck#hasRoom]
    void onRefused(WorkerSigns write, boolean hasRoom) {
        if (write.hasTaken()) return;
        // Dramatiq keeps its jobs until they are done.
        if (write.processId() != JobPayloads.NO_ID) return;
        // The shortage can begin while a slow write runs.
        if (write.inspectsSteps() ? write.isOfWorker(takenIds::contains) : isShort || !hasRoom)
            onWorkerRefused();
        else if (isInDoubt() && write.addsElements()) parts.onWorkerRefused().run();
    }

    /// Called before a write is refused that may be a worker's.
    void onWorkerRefused() {
        pauseEndNanos = parts.loop().nanoTime() + PAUSE_NANOS;
        parts.onWorkerRefused().run();
    }

    /// Whether a write that has not run may be a worker's.
    boolean mayConcern(PendingWrite write) {
        var command = write.command.ifSmall();
        if (command == null) return true;
        var signs = new WorkerSigns(parts.machine().calls());
        RequestDescription.forEachPart(command, signs::onStep);
        return signs.isOfWorker(takenIds::contains) || (isInDoubt() && signs.addsElements());
    }
}
