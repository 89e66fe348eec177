package org.bellwether.node.writes;

import java.util.function.LongSupplier;
import org.bellwether.api.Ack;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.log.LogStore;
import org.bellwether.machine.MutationPayload;
import org.bellwether.machine.OpenEntry;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.storage.RowStorage;
import org.jspecify.annotations.Nullable;

/// Decides whether the leader has the space for a write that it has just executed.
public final class SpaceCheck {
    /// A blocking pop with this outcome waits on, and a plain one gets an empty reply.
    public static final Outcome WITHHELD = new Outcome.Refused(new Refusal.StorageFull(
            "the leader has no space to record further jobs, so they stay in their queue"));
    private static final Outcome NO_MEMORY = new Outcome.Refused(new Refusal.StorageFull(
            "the leader has no memory for so large a write; deletes and reads still work"));
    private static final Outcome NO_OUTCOME = new Outcome.Refused(new Refusal.StorageFull(
            "the leader has no memory for more idempotency keys; deletes without one still work"));
    /// In the words of Redis, for which client libraries look.
    private static final Outcome OVER_MAXMEMORY = new Outcome.Refused(
            new Refusal.StorageFull("command not allowed when used memory > 'maxmemory'."));
    static final Outcome NO_PIECES = new Outcome.Refused(new Refusal.StorageFull(
            "the leader has no space for so large a write; smaller deletes and reads still work"));

    final JobReserve jobs;
    final QuotaCheck quotas;
    private final NodeContext context;
    private final RowStorage storage;
    private boolean refusesGrowth;

    SpaceCheck(WriteParts parts, LayeredLog log) {
        this.jobs = new JobReserve(parts);
        this.quotas = new QuotaCheck(parts, log, jobs);
        this.context = parts.context();
        this.storage = parts.storage();
    }

    /// Sets whether the next entry begins above `maxmemory`, with nothing to evict.
    ///
    /// @param storedBytes see [JobReserve#update]
    void setRefusesGrowth(boolean refuses, LongSupplier storedBytes) {
        refusesGrowth = refuses;
        jobs.update(refuses || !hasRoom(), storedBytes);
    }

    /// Whether some growth is refused, so that the next entry must tell workers from producers.
    boolean isShort() {
        return jobs.isShort() || quotas.isAnyFull();
    }

    /// Whether the entry's last write has met a limit, and must run again at the start of an entry.
    /// The earlier writes may have freed space or raised the limit, and only an entry that was
    /// [#prepared] for a shortage shows if the write is a worker's.
    boolean needsOwnEntry(OpenEntry entry, ExecutedWrites earlier) {
        if (earlier.isEmpty())
            return !entry.workerSigns().inspectsSteps() && quotas.exceeded(entry) != null;
        return exceedsMaxmemory(entry) || quotas.exceeded(entry) != null;
    }

    /// Returns a new entry, prepared for these checks.
    static OpenEntry prepared(OpenEntry entry, boolean isShort) {
        if (isShort) entry.workerSigns().inspectSteps();
        return entry;
    }

    /// Whether `maxmemory` forbids the entry's last write.
    private boolean exceedsMaxmemory(OpenEntry entry) {
        return refusesGrowth && entry.hasGrown() && !isAdmittedWorker(entry);
    }

    private boolean isAdmittedWorker(OpenEntry entry) {
        return jobs.admits(entry.workerSigns(), entry.bytes());
    }

    /// Whether the entry's last write has taken jobs that must stay in their queue.
    boolean withholds(OpenEntry entry) {
        return entry.hasChanged()
                && (jobs.withholds(entry.workerSigns()) || quotas.withholds(entry));
    }

    /// Whether any write is accepted. Otherwise the rest of the space is reserved for deletes.
    boolean hasRoom() {
        return context.logHasRoom() && storage.hasRoom();
    }

    /// Whether the next piece may be appended. Those that only remove data may use the reserved space.
    boolean hasRoomFor(PiecedEntry entry) {
        return hasRoom() || entry.onlyRemoves && fitsIntoLog(entry.nextBytes());
    }

    boolean fitsIntoLog(long mutationBytes) {
        return context.logHasRoomFor(
                LogStore.recordBytes(MutationPayload.FIELDS_BYTES_MAX + (int) mutationBytes));
    }

    /// Whether the entry may not fit into tables in memory, beside those that are not applied yet.
    /// An entry that does not fit would block all deletes behind it.
    boolean isTight(OpenEntry entry, long appendedBytes) {
        return entry.hasChanged() && !entry.hasOnlyRemoved()
                && appendedBytes + entry.rowBytes() + entry.bytes() > storage.roomBytes();
    }

    /// Returns the outcome that refuses the entry's last write, or null.
    ///
    /// @param hasRoom see [#hasRoom]
    @Nullable
    Outcome refusal(OpenEntry entry, PendingWrite write, boolean hasRoom, long receiptBytes) {
        if (withholds(entry)) return WITHHELD;
        if (!hasRoom) {
            if (entry.hasChanged() && !entry.hasOnlyRemoved() && !isAdmittedWorker(entry))
                return ReservedSpace.NO_DATA;
            if (entry.needsPieces()
                    && (!entry.hasOnlyRemoved() || storage.isFull() || !fitsIntoLog(entry.bytes())))
                return NO_PIECES;
            if ((entry.isNeeded() || write.ack != Ack.QUORUM)
                    && !fitsIntoLog(entry.bytes() + receiptBytes))
                return ReservedSpace.NO_LOG;
        }
        if (!entry.hasChanged()) return null;
        if (exceedsMaxmemory(entry)) return OVER_MAXMEMORY;
        var quota = quotas.exceeded(entry);
        if (quota != null) return QuotaCheck.refusalBy(quota);
        // Its outcome is a new row, which must not take the last memory from plain deletes.
        if (write.command.ifSmall() instanceof Once && storage.roomBytes() <= 0) return NO_OUTCOME;
        long bytes = (entry.hasOnlyRemoved() ? 0 : entry.rowBytes())
                + (entry.needsPieces() ? entry.bytes() : 0);
        return bytes > 0 && bytes > storage.roomBytes() ? NO_MEMORY : null;
    }

    /// Called before the entry's last write gets its [#refusal].
    void onRefused(OpenEntry entry, boolean hasRoom) {
        var quota = hasRoom && !exceedsMaxmemory(entry) ? quotas.exceeded(entry) : null;
        if (quota == null) {
            jobs.onRefused(entry.workerSigns(), hasRoom);
        } else {
            quotas.onRefused(entry, quota);
        }
    }
}
