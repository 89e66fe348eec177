package org.bellwether.node.snapshots;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongConsumer;
import org.bellwether.api.NodeId;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.log.LogWriter;
import org.bellwether.node.snapshots.CatchUpHold.LogMark;
import org.bellwether.raft.Event;
import org.bellwether.raft.Raft;
import org.bellwether.storage.SnapshotStorage;
import org.bellwether.storage.StorageCongestedException;

/// Regularly makes the tables durable, and then compacts the log. It keeps the end of the log for
/// replicas that are not far behind, the entries that the receiver of a snapshot needs, and those
/// that the backups lack. A nearly full disk keeps little, so that it need not refuse writes.
public final class Checkpointer {
    private static final long SECOND = 1_000_000_000L;
    private static final long SMALL_HOLD_BYTES_MAX = 16 << 20;
    /// Pause after a checkpoint that failed because the disk was full.
    private static final long RETRY_NANOS = 5 * SECOND;

    private final SnapshotStorage storage;
    private final LogWriter logWriter;
    private final TableFlusher flusher;
    private final NodeContext context;
    private final SnapshotSource source;
    private final MaintenanceConfig config;
    /// Size of all entries applied since the start of this process.
    private long bytesApplied;
    private long bytesAtFlush;
    private long staggerBytes;
    private long flushNanos;
    private long retryNanos;
    private boolean flushing;
    private boolean compacting;
    /// A regular flush would displace the last one while that waits for the log.
    private boolean stopping;
    /// The last index for which compaction had no effect, so that it is not requested again in
    /// vain.
    private long compactedThrough;
    private long compactedWhenFull;
    /// See [CommittedLog#holdAfter].
    private long heldAfter = Long.MAX_VALUE;
    /// Like `compactedThrough`, for the compaction that limits the held entries.
    private long compactedWhenHeld;
    /// See [#discardLogThrough].
    private long discardThrough;
    /// See [#dropLogThrough].
    private long dropThrough;
    /// Counts the calls of [#rewriteTables], and those that a flush has served.
    private long rewritesWanted;
    private long rewritesDone;
    /// One sample per second, for as long as entries are kept because of their age.
    private final Deque<Sample> samples = new ArrayDeque<>();
    /// Index of the last applied entry that is older than that.
    private long olderThanKeepTime;
    private boolean isHeld;

    private record Sample(long nanos, long applied, long bytes) {}

    public Checkpointer(SnapshotStorage storage, LogWriter logWriter, TableFlusher flusher,
            NodeContext context,
            SnapshotSource source, MaintenanceConfig config, long nowNanos) {
        this.storage = storage;
        this.logWriter = logWriter;
        this.flusher = flusher;
        this.context = context;
        this.source = source;
        this.config = config;
        this.flushNanos = nowNanos;
        this.retryNanos = nowNanos;
    }

    /// All nodes apply the same bytes, and would flush at the same time. This moves the first flush
    /// of a busy period forward. Flushes then usually slow one disk, which the quorum can do without.
    public void staggerBy(NodeId self) {
        long earliest = config.flushBytes() / 4;
        staggerBytes = Math.floorMod(self.uuid().getLeastSignificantBits(),
                config.flushBytes() - earliest);
        bytesAtFlush = -staggerBytes;
    }

    public void applied(int bytes) {
        bytesApplied += bytes;
    }

    public long bytesApplied() {
        return bytesApplied;
    }

    /// Returns by how much the log has grown since the start of this process.
    public long logBytes() {
        return bytesApplied + logWriter.gapBytes();
    }

    /// Whether the log keeps entries only for the backups, or for the receiver of a snapshot.
    public boolean isLogHeld() {
        return isHeld;
    }

    void holdAfter(long index) {
        heldAfter = index;
    }

    /// Flushes the tables soon, even if they have not changed, because a file of theirs is corrupt.
    public void rewriteTables() {
        rewritesWanted++;
    }

    /// Compacts the log through this index as soon as the tables have it, because a segment is corrupt.
    /// No replica or backup can hold these entries, as reading them would stop the node.
    public void discardLogThrough(long index) {
        discardThrough = Math.max(discardThrough, index);
    }

    /// Whether the work of [#rewriteTables] or [#discardLogThrough] is still to be done.
    public boolean isReplacingFiles() {
        return rewritesDone < rewritesWanted || discardThrough > 0;
    }

    /// Compacts the log of a placeholder, whose entries up to this index only other nodes will have.
    public void dropLogThrough(long index) {
        dropThrough = index;
    }

    public boolean isDroppingLog() {
        return dropThrough > 0;
    }

    public boolean isCompactingLog() {
        return compacting;
    }

    /// @param installing whether a snapshot is about to replace the tables
    /// @param suspected  whether the tables may have to be replaced by older ones: the log then
    ///                   keeps everything
    public void onHeartbeat(Raft raft, boolean installing, boolean suspected, long nowNanos) {
        if (samples.isEmpty() || nowNanos - samples.getLast().nanos >= SECOND)
            samples.addLast(new Sample(nowNanos, storage.appliedIndex(), logBytes()));
        while (samples.size() > 1 && isPast(samples.getFirst(), nowNanos))
            olderThanKeepTime = samples.removeFirst().applied;
        if (!flushing && !installing && context.tablesAreTrusted()
                && nowNanos - retryNanos >= 0 && isFlushDue(nowNanos))
            flush(nowNanos);
        source.advanceHolds(raft, new LogMark(storage.appliedIndex(), logBytes()));
        isHeld = Math.min(heldAfter, source.neededAfter(Long.MAX_VALUE)) < olderThanKeepTime;
        if (storage.needsDiskSpace()) source.cancelOutdatedTransfers(raft);
        if (!compacting && dropThrough > 0)
            compact(Math.min(dropThrough, raft.appliedAndSyncedIndex()), 0, _ -> dropThrough = 0);
        if (!compacting && !suspected) compactLog(raft);
        storage.reclaimSpace();
    }

    private boolean isPast(Sample sample, long nowNanos) {
        return nowNanos - sample.nanos > config.keepTime().toNanos()
                || logBytes() - sample.bytes > config.keepBytesMax();
    }

    private boolean isFlushDue(long nowNanos) {
        if (stopping) return false;
        if (rewritesDone < rewritesWanted) return true;
        if (storage.durableIndex() >= storage.appliedIndex()) return false;
        if (storage.durableIndex() < discardThrough && discardThrough <= storage.appliedIndex())
            return true;
        boolean forSpace = logWriter.isFull() && nowNanos - flushNanos >= RETRY_NANOS;
        return forSpace || logBytes() - bytesAtFlush >= flushBytes()
                || wasQuiet(nowNanos);
    }

    private boolean wasQuiet(long nowNanos) {
        return nowNanos - flushNanos >= config.flushAfter().toNanos();
    }

    /// The log can be compacted only after a flush, so the less space there is, the sooner it comes.
    private long flushBytes() {
        return logWriter.isFull()
                ? config.flushBytes() / 16
                : isNearlyFull() ? config.flushBytes() / 4 : config.flushBytes();
    }

    private boolean isNearlyFull() {
        return logWriter.isNearlyFull() || storage.needsDiskSpace();
    }

    private void flush(long nowNanos) {
        flushing = true;
        long bytes = logBytes() - (wasQuiet(nowNanos) ? staggerBytes : 0);
        flushNanos = nowNanos;
        long rewrites = rewritesWanted;
        flusher.flush(() -> {
            flushing = false;
            rewritesDone = rewrites;
            bytesAtFlush = bytes;
        }, failed -> {
            flushing = false;
            retryNanos = nowNanos + RETRY_NANOS;
            if (!(failed instanceof StorageCongestedException)) context.fail(failed);
        });
    }

    /// Makes the tables durable before the node stops, so that its next start need not apply the end of the log. Does
    /// nothing if all rows would have to be written.
    ///
    /// @param done run on the loop, also after a failure
    public void saveBeforeStop(Runnable done) {
        if (!storage.flushesOnlyChanges() || storage.durableIndex() >= storage.appliedIndex()) {
            done.run();
            return;
        }
        stopping = true;
        flusher.flush(done, _ -> done.run());
    }

    private void compactLog(Raft raft) {
        long applied = Math.min(storage.appliedIndex(), raft.appliedAndSyncedIndex());
        long through = Math.min(storage.durableIndex(), applied);
        if (discardThrough > 0 && through >= discardThrough) {
            compact(discardThrough, 0, asked -> {
                if (asked == discardThrough) discardThrough = 0;
            });
            return;
        }
        boolean nearlyFull = isNearlyFull();
        if (!nearlyFull) through = Math.min(through, olderThanKeepTime);
        // A small hold lets the data move to a larger disk while clients write.
        long holdBytesMax = nearlyFull
                ? Math.min(config.flushBytes() / 4, SMALL_HOLD_BYTES_MAX)
                : Long.MAX_VALUE;
        if (!logWriter.isFull()) through = Math.min(through, source.neededAfter(holdBytesMax));
        if (nearlyFull) {
            if (through <= compactedWhenFull) return;
            compact(through, 0, asked -> {
                compactedWhenFull = asked;
                compactedThrough = Math.max(compactedThrough, asked);
            });
        } else if (Math.min(through, heldAfter) > compactedThrough) {
            compact(Math.min(through, heldAfter), config.keepBytes(),
                    asked -> compactedThrough = Math.max(compactedThrough, asked));
        } else if (through > Math.max(heldAfter, compactedWhenHeld)) {
            compact(through, config.keepBytesMax(), asked -> compactedWhenHeld = asked);
        }
    }

    /// @param exhausted told the index if there was nothing to remove
    private void compact(long through, long keepBytes, LongConsumer exhausted) {
        compacting = true;
        logWriter.compact(through, keepBytes, base -> {
            compacting = false;
            var now = context.raft();
            if (now == null) return;
            // One call removes a limited number of segments. If it removed none, there is no more
            // to remove.
            if (base.index() == now.base().index()) exhausted.accept(through);
            context.handle(new Event.Compacted(base));
        });
    }
}
