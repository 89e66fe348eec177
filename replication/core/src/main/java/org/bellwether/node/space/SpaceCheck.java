package org.bellwether.node.space;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Setting;
import org.bellwether.api.StoreRequest;
import org.bellwether.contract.KeySelection;
import org.bellwether.log.LogStore;
import org.bellwether.machine.MutationPayload;
import org.bellwether.machine.OpenEntry;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.rows.Location;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.requests.Write;
import org.bellwether.node.space.SpaceClaim.Place;
import org.bellwether.storage.RowStorage;
import org.jspecify.annotations.Nullable;

/// Decides whether the leader has the space for a write that it has just executed. It lives for
/// one term.
public final class SpaceCheck {
    /// A blocking pop with this outcome waits on.
    public static final Outcome WITHHELD = new Outcome.Refused(new Refusal.StorageFull(
            "the leader has no space to record further jobs, so they stay in their queue"));
    private static final Outcome NO_MEMORY = new Outcome.Refused(new Refusal.StorageFull(
            "the leader has no memory for so large a write; deletes and reads still work"));
    private static final Outcome NO_OUTCOME = new Outcome.Refused(new Refusal.StorageFull(
            "the leader has no memory for more idempotency keys; deletes without one still work"));
    /// In the words of Redis, for which client libraries look.
    private static final Outcome OVER_MAXMEMORY = new Outcome.Refused(
            new Refusal.StorageFull("command not allowed when used memory > 'maxmemory'."));
    public static final Outcome NO_DATA = new Outcome.Refused(new Refusal.StorageFull(
            "the leader or a majority has no space for more data, on disk or in memory; deletes and reads"
                    + " still work"));
    public static final Outcome NO_LOG = new Outcome.Refused(new Refusal.StorageFull(
            "the leader's disk has no space left for the log; reads still work"));
    public static final Outcome NO_PIECES = new Outcome.Refused(new Refusal.StorageFull(
            "the leader has no space for so large a write; smaller deletes and reads still work"));
    private static final List<Outcome> RELIEVED_BY_FEEDS = List.of(NO_MEMORY, NO_OUTCOME,
            OVER_MAXMEMORY, NO_DATA, NO_PIECES);

    public final FeedSpace feeds;
    private final SpaceParts parts;
    private final JobReserve jobs;
    private final QuotaCheck quotas;
    private final NodeContext context;
    private final RowStorage storage;
    private final CallTable calls;
    private final UnappliedEntries unapplied;
    private boolean refusesGrowth;
    /// Null while the cluster accepts any write.
    private @Nullable Shortage ofCluster;
    /// Whether the [RecentJobs] include those of all earlier leaders.
    private boolean knowsEarlierJobs;

    public SpaceCheck(SpaceParts parts) {
        this.parts = parts;
        this.feeds = new FeedSpace(parts);
        this.jobs = new JobReserve(parts);
        this.quotas = new QuotaCheck(parts, jobs);
        this.context = parts.context();
        this.storage = parts.storage();
        this.calls = parts.machine().calls();
        this.unapplied = parts.unapplied();
    }

    /// Decides about the entry's last write. An admitted write must not be taken back afterwards.
    public SpaceVerdict admit(OpenEntry entry, SpaceClaim write) {
        if (mustRunAgain(entry, write.place())) return SpaceVerdict.Postponed.POSTPONED;
        var refusal = refusal(entry, write);
        if (refusal != null) {
            if (write.place() == Place.STEP) return SpaceVerdict.Postponed.POSTPONED;
            if (requestsSpaceOfFeeds(entry, refusal, write.hasRoom()))
                return SpaceVerdict.Postponed.POSTPONED;
            if (refusal.equals(WITHHELD)) return new SpaceVerdict.Denied(withheld(write.command()));
            onRefused(entry, write.hasRoom());
            return new SpaceVerdict.Denied(refusal);
        }
        if (entry.hasChanged()) onAdmitted(entry);
        return SpaceVerdict.Admitted.ADMITTED;
    }

    /// Backlogs count for no quota, so they stay if only a quota withholds a job.
    private boolean requestsSpaceOfFeeds(OpenEntry entry, Outcome refusal, boolean hasRoom) {
        return refusal.equals(WITHHELD)
                ? ofCluster != null && feeds.request(entry, hasRoom)
                : RELIEVED_BY_FEEDS.contains(refusal)
                        && feeds.request(entry, refusal.equals(OVER_MAXMEMORY));
    }

    /// The empty reply to a plain pop shows no data, so it need not wait for a commit.
    private Outcome withheld(@Nullable StoreRequest pop) {
        var nothing = pop == null ? null : EmptyPops.resultOf(pop, calls);
        return nothing == null
                ? WITHHELD
                : new Outcome.Applied(nothing, parts.machine().revision());
    }

    private void onAdmitted(OpenEntry entry) {
        var write = entry.workerSigns();
        if (write.inspectsSteps()) {
            jobs.onAdmitted(write, entry.writeBytes(),
                    withCluster(quotas.shortagesGrownBy(entry), entry.hasGrown()));
        }
        for (var handout : write.handouts())
            jobs.handouts.onHandedOut(handout, shortages());
    }

    private List<Shortage> shortages() {
        return isShort() ? withCluster(quotas.shortages(), true) : List.of();
    }

    private List<Shortage> withCluster(List<Shortage> ofQuotas, boolean isWanted) {
        return ofCluster == null || !isWanted
                ? ofQuotas
                : Stream.concat(Stream.of(ofCluster), ofQuotas.stream()).toList();
    }

    /// Returns the shortage of the cluster, which can begin while a write runs.
    private Shortage clusterShortage() {
        if (ofCluster == null)
            ofCluster = new Shortage(parts.loop(), parts.sizes(), KeySelection.ALL);
        return ofCluster;
    }

    public void onTick() {
        quotas.onTick();
        jobs.handouts.withheld.onTick(shortages());
    }

    public List<WithheldQueue> withheldQueues() {
        return jobs.handouts.withheld.all();
    }

    /// Notes that one of the [#withheldQueues] has no jobs left.
    public void onQueueEmpty(Location queue) {
        jobs.handouts.withheld.onEmpty(queue);
    }

    /// Called before each batch of writes and at each tick, once the entries of earlier leaders are
    /// applied.
    ///
    /// @param refuses     whether the data is above `maxmemory`, with nothing to evict
    /// @param storedBytes the size of the data, or a negative number while that is unknown
    public void update(boolean refuses, LongSupplier storedBytes) {
        refusesGrowth = refuses;
        if (refuses || !hasRoom()) {
            clusterShortage().update(storedBytes.getAsLong(),
                    parts.machine().catalog().settings().number(Setting.MAXMEMORY));
        } else {
            ofCluster = null;
        }
        knowsEarlierJobs = true;
    }

    /// Whether some growth is refused, so that the next entry must tell workers from producers.
    public boolean isShort() {
        return ofCluster != null || quotas.isAnyFull();
    }

    /// A write that has met a limit runs again at the start of an entry. The earlier writes may have
    /// freed space or raised the limit, and only an entry that was [#prepared] for a shortage shows if
    /// the write is a worker's.
    private boolean mustRunAgain(OpenEntry entry, Place place) {
        return switch (place) {
            case STEP -> isTight(entry);
            case FIRST -> unapplied.haveWrites() && isTight(entry)
                    || !entry.workerSigns().inspectsSteps() && quotas.exceeded(entry) != null;
            case LATER ->
                isTight(entry) || exceedsMaxmemory(entry) || quotas.exceeded(entry) != null;
            case OFF_LOOP -> unapplied.haveWrites() && isTight(entry);
        };
    }

    /// Returns a new entry, prepared for these checks.
    public static OpenEntry prepared(OpenEntry entry, boolean isShort) {
        if (isShort) entry.workerSigns().inspectSteps();
        return entry;
    }

    /// Whether `maxmemory` forbids the entry's last write.
    private boolean exceedsMaxmemory(OpenEntry entry) {
        return refusesGrowth && entry.hasGrown() && !isAdmittedWorker(entry);
    }

    private boolean isAdmittedWorker(OpenEntry entry) {
        return jobs.admits(entry.workerSigns(), entry.bytes(), clusterShortage());
    }

    /// Whether the entry's last write has taken jobs that must stay in their queue.
    private boolean withholds(OpenEntry entry) {
        var handouts = entry.workerSigns().handouts();
        if (handouts.isEmpty() || !isShort() || !entry.hasChanged()) return false;
        return withCluster(quotas.shortagesBefore(entry), true).stream()
                .anyMatch(shortage -> handouts
                        .stream().anyMatch(handout -> jobs.handouts.withholds(handout, shortage)));
    }

    /// Whether any write is accepted. Otherwise the rest of the space is reserved for deletes.
    public boolean hasRoom() {
        return parts.hasRoom();
    }

    /// Whether the next piece of a large write may be appended. Those that only remove data may use
    /// the reserved space.
    public boolean hasRoomForPiece(long bytes, boolean onlyRemoves) {
        return hasRoom() || onlyRemoves && fitsIntoLog(bytes);
    }

    public boolean fitsIntoLog(long mutationBytes) {
        return context.logHasRoomFor(
                LogStore.recordBytes(MutationPayload.FIELDS_BYTES_MAX + (int) mutationBytes));
    }

    /// Whether the entry may not fit into tables in memory, beside those that are not applied yet.
    /// An entry that does not fit would block all deletes behind it.
    private boolean isTight(OpenEntry entry) {
        return entry.hasChanged() && !entry.hasOnlyRemoved()
                && unapplied.rowBytes() + entry.rowBytes() + entry.bytes() > storage.roomBytes();
    }

    /// Returns the outcome that refuses the entry's last write, or null.
    private @Nullable Outcome refusal(OpenEntry entry, SpaceClaim write) {
        if (withholds(entry)) return WITHHELD;
        if (!write.hasRoom()) {
            if (entry.hasChanged() && !entry.hasOnlyRemoved() && !isAdmittedWorker(entry))
                return NO_DATA;
            if (entry.needsPieces()
                    && (!entry.hasOnlyRemoved() || storage.isFull() || !fitsIntoLog(entry.bytes())))
                return NO_PIECES;
            if ((entry.isNeeded() || write.needsEntry())
                    && !fitsIntoLog(entry.bytes() + write.receiptBytes()))
                return NO_LOG;
        }
        if (!entry.hasChanged()) return null;
        if (exceedsMaxmemory(entry)) return OVER_MAXMEMORY;
        var quota = quotas.exceeded(entry);
        if (quota != null) return QuotaCheck.refusalBy(quota);
        if (mayAddOnlyAnOutcome(write.command()) && storage.roomBytes() <= 0) return NO_OUTCOME;
        long bytes = (entry.hasOnlyRemoved() ? 0 : entry.rowBytes())
                + (entry.needsPieces() ? entry.bytes() : 0);
        return bytes > 0 && bytes > storage.roomBytes() ? NO_MEMORY : null;
    }

    /// Such a write counts as a removal, but its row must not take the last memory from deletes. A
    /// numbered delete stores its outcome only if it has removed something.
    private static boolean mayAddOnlyAnOutcome(@Nullable StoreRequest write) {
        return write instanceof Once || write instanceof NumberedWrite it
                && (it.command() == null || it.command() instanceof Once);
    }

    /// Whether a write that has not run may be a worker's, so that only its execution can decide.
    public boolean mayBeOfWorker(Write write) {
        var command = write.ifSmall();
        return !write.isImport
                && (command == null || write.isScript || !knowsEarlierJobs
                        || jobs.mayConcern(command, clusterShortage()));
    }

    /// Called before writes are refused because the storage is full, so that none can run.
    public void onStorageFull() {
        jobs.onWorkerRefused(0, clusterShortage());
    }

    /// Called before an admitted write is refused, because the disk has filled under its pieces.
    public void onPiecesRefused(Write write) {
        if (mayBeOfWorker(write)) jobs.onWorkerRefused(JobReserve.IN_PIECES, clusterShortage());
    }

    private void onRefused(OpenEntry entry, boolean hasRoom) {
        var write = entry.workerSigns();
        if (write.isImport()) return;
        long bytes = entry.needsPieces() ? JobReserve.IN_PIECES : entry.bytes();
        var quota = hasRoom && !exceedsMaxmemory(entry) ? quotas.exceeded(entry) : null;
        if (quota != null) {
            jobs.onRefused(write, bytes, quotas.shortageOf(quota));
        } else if (!hasRoom || refusesGrowth) {
            // The shortage has begun while a slow write ran.
            if (!write.inspectsSteps() && !write.hasTaken())
                jobs.onWorkerRefused(bytes, clusterShortage());
            else
                jobs.onRefused(write, bytes, clusterShortage());
        }
    }
}
