package org.bellwether.node.checksums;

import java.time.Duration;
import java.util.function.Consumer;
import org.bellwether.api.ClusterEvent.Kind;
import org.bellwether.api.NodeId;
import org.bellwether.machine.UnreadableRows;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.context.EventLog;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.log.LogApplier;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.snapshots.SnapshotFetch;
import org.bellwether.node.snapshots.SnapshotSource;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Storage;
import org.bellwether.storage.StorageDamagedException;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.TableDamage;
import org.bellwether.transport.SnapshotHead;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces this node's tables by a snapshot from another node, if they are damaged or differ from
/// the majority's ([Divergence]).
///
/// The log and the ballot are not in doubt, so the node keeps its identity, votes and stores
/// entries throughout. That is why a majority can be repaired at once. The rest depends on
/// the fault:
///
/// | the tables | reads | writes of its clients | entries |
/// |---|---|---|---|
/// | have a bad block | answered, unless they meet it | forwarded | applied |
/// | have wrong rows, or diverge | refused | forwarded | applied |
/// | are a [placeholder][Storage#damageAtStart] | refused | refused | left in the log |
///
/// The snapshot may be older than the tables, but must reach the log's base. The node then applies
/// the later entries from its own log. The old tables stay on the disk until the new ones are
/// durable, so a node without a healthy peer loses nothing.
public final class TableRepair {
    private static final Logger log = LoggerFactory.getLogger(TableRepair.class);

    /// An installation costs a leader the outcomes of its pending writes, so it first tries to hand
    /// over for this long.
    private static final int HANDOVER_HEARTBEATS = 50;
    private static final int RETRY_HEARTBEATS = 5;
    /// Ten minutes at the default heartbeat.
    private static final int RETRIES_WITHOUT_ROOM = 1_200;
    private static final int CHECK_HEARTBEATS = 100;
    /// A dying disk must not keep the other nodes sending snapshots. After so many repairs, each
    /// waits twice as long as the one before, until a day has passed without damage.
    private static final int REPAIRS_WITHOUT_PAUSE = 3;
    private static final Duration PAUSE_MIN = Duration.ofMinutes(1);
    private static final int PAUSE_DOUBLINGS_MAX = 6;
    private static final Duration FORGET_AFTER = Duration.ofDays(1);

    private final NodeId self;

    private final Loop loop;
    private final Storage storage;
    private final UnreadableRows unreadable;
    private final WrongTablesArchive archive;
    private final LogApplier applier;
    private final BackgroundThread background;
    private final NodeContext context;
    private final EventLog events;
    private final SnapshotFetch fetch;
    private final Owner owner;

    private @Nullable TableDamage damage;
    /// How the tables differ from the majority's.
    private @Nullable String difference;
    /// Whether the tables are a placeholder, or have replaced one and are still behind.
    private boolean lacksTables;
    /// Whether a snapshot has replaced the damaged tables, but is not durable or up to date yet.
    private boolean isReplaced;
    /// Whether the tables are older than what Raft has delivered, and catch up from the log.
    private boolean isReapplying;
    private boolean isArchiving;
    private int retriesWithoutRoom;
    private int heartbeatsUntilCheck = CHECK_HEARTBEATS;
    private int heartbeatsUntilFetch;
    private int heartbeatsAsLeader;
    private int recentRepairs;
    private long repairedNanos;

    /// The rest of the node.
    public interface Owner {
        /// The tables may have given wrong answers, so all callers that wait for them must fail.
        void tablesSuspected();

        /// The tables have gone back to an earlier entry, so work that has begun on them must end.
        void tablesReverted();
    }

    public TableRepair(NodeId self, Loop loop, LocalState state, RepairParts parts,
            BackgroundThread background, NodeContext context, EventLog events, SnapshotFetch fetch,
            Owner owner) {
        this.self = self;

        this.loop = loop;
        this.storage = state.storage();
        this.unreadable = state.machine().unreadable();
        this.archive = parts.archive();
        this.applier = parts.applier();
        this.background = background;
        this.context = context;
        this.events = events;
        this.fetch = fetch;
        this.owner = owner;
        this.damage = storage.damageAtStart();
        this.lacksTables = damage != null && !damage.allowsServing();
    }

    /// Called once Raft runs.
    public void start(Raft raft) {
        if (damage != null) addEvent(damage);
        tolerateIfAlone(raft);
    }

    private void tolerateIfAlone(Raft raft) {
        Consumer<StorageDamagedException> report = failure -> loop
                .execute(() -> context.guard(() -> damaged(TableDamage.badBlock(failure))));
        unreadable.reportTo(raft.membership().isSoleVoter(self) ? report : null);
    }

    /// Returns why the node may not answer from its tables, or null if it may.
    public @Nullable String whyUntrusted() {
        if (isReapplying) return "this node's data is being brought up to date from its log";
        if (difference != null) return difference;
        return damage == null || damage.allowsServing() || isReplaced
                ? null
                : "this node's data is corrupt, and it waits for a copy from a healthy node";
    }

    /// Returns the damage until its repair is complete, or null.
    public @Nullable TableDamage damage() {
        return damage;
    }

    /// Whether a snapshot is arriving, or the tables catch up after one.
    public boolean isUnderWay() {
        return fetch.isReceiving() || isReplaced || isReapplying;
    }

    /// Whether another node should lead.
    public boolean needsSuccessor() {
        return difference != null || damage != null && !isReplaced || isReapplying;
    }

    /// Whether the tables say nothing about the cluster, not even its version and settings.
    public boolean lacksTables() {
        return lacksTables;
    }

    /// Whether the tables are right, but behind what this node has already answered from.
    public boolean isReapplying() {
        return isReapplying;
    }

    /// Whether delivered entries must be ignored for the moment: they are applied from the log later.
    public boolean skipsEntries() {
        return isReapplying || lacksTables;
    }

    /// Whether older tables may be installed soon, so that the log must keep its entries.
    public boolean holdsLog() {
        return whyUntrusted() != null || damage != null && fetch.isUnderWay();
    }

    /// Begins the repair of damage, unless one is under way.
    public void damaged(TableDamage found) {
        // A read of the replaced tables may fail only now.
        if (isReplaced || lacksTables || !found.isWorseThan(damage)) return;
        boolean wasTrusted = whyUntrusted() == null;
        damage = found;
        addEvent(found);
        background.run(() -> {
            storage.noteDamage(found);
            return found;
        }, _ -> {}, TableRepair::warnAboutNote);
        if (!found.allowsServing() && wasTrusted) suspect();
    }

    /// The node halts. If damage is the cause, its next start must not run into it again.
    public void halting(Throwable why) {
        for (var cause = why; cause != null; cause = cause.getCause()) {
            if (!(cause instanceof StorageDamagedException failure)) continue;
            try {
                storage.noteDamage(TableDamage.unusable(failure));
            } catch (StorageException failed) {
                warnAboutNote(failed);
            }
            return;
        }
    }

    private static void warnAboutNote(Exception failed) {
        log.warn("cannot record the corruption for the next start: {}", failed.getMessage());
    }

    /// All users may read events, so only the log names the file.
    private void addEvent(TableDamage found) {
        log.warn("the stored data is corrupt: {}", found.reason());
        events.add(Kind.STATE_DIVERGED, self, Position.NONE, true, "this node's stored data is"
                + " corrupt, and will be replaced if another node has a healthy copy. Check its"
                + " disk and memory");
    }

    /// The tables differ from the majority's.
    ///
    /// @param event describes the difference
    void diverged(Position at, String event) {
        if (whyUntrusted() != null) return;
        difference = "this node's data differs from the majority's as of entry " + at.index()
                + ", and is being replaced";
        events.add(Kind.STATE_DIVERGED, self, at, true, event);
        suspect();
    }

    /// The tables match the majority's. Later writes may have replaced or deleted the wrong rows.
    void agreed(Position at) {
        if (difference == null || fetch.isUnderWay()) return;
        difference = null;
        if (damage == null)
            repaired("as of entry " + at.index() + " the data matches the majority's");
    }

    /// The tables of this leader are known to be correct, so they can replace diverged ones.
    void confirmedBy(NodeId leader) {
        if (difference != null && !isArchiving) fetch.repair(leader);
    }

    private void suspect() {
        owner.tablesSuspected();
        var raft = context.raft();
        if (raft == null || !SnapshotSource.hasPosition(storage, raft)) return;
        var view = storage.view();
        var head = new SnapshotHead(raft.termAt(view.appliedIndex()), context.appliedMembership(),
                view.metadata());
        isArchiving = true;
        background.run(() -> {
            try (view) {
                return archive.keep(view, head);
            }
        }, where -> archived("the previous data is in " + where),
                failed -> archived("the previous data cannot be kept: " + failed.getMessage()));
    }

    private void archived(String text) {
        isArchiving = false;
        events.add(Kind.EVIDENCE_KEPT, self, 0, text);
    }

    public void onHeartbeat(Raft raft, long nowNanos) {
        tolerateIfAlone(raft);
        if (lacksTables && !isReplaced) checkWhetherPassed();
        heartbeatsAsLeader = damage != null && raft.leads() ? heartbeatsAsLeader + 1 : 0;
        if (damage == null || fetch.isUnderWay() || isReapplying || isArchiving) return;
        if (isReplaced) {
            damageRepaired(nowNanos);
        } else if (--heartbeatsUntilFetch <= 0 && !isPausing(nowNanos)
                && !awaitsHandover(raft)) {
            heartbeatsUntilFetch = RETRY_HEARTBEATS;
            fetchIfRoom();
        }
    }

    /// An attempt without space would fill the disk, on which the node may still be serving. A node
    /// without tables tries it now and then, because the snapshot may be smaller than its old files.
    private void fetchIfRoom() {
        if (storage.hasRoomForCopy()) {
            retriesWithoutRoom = 0;
        } else {
            boolean isDue = retriesWithoutRoom++ % RETRIES_WITHOUT_ROOM == 0;
            if (isDue) log.warn("the repair needs disk space for a second copy of the data");
            if (!isDue || !lacksTables) return;
        }
        fetch.repairFromAny();
    }

    /// Shared storage may have failed the reads of all nodes, so that none can be a source.
    private void checkWhetherPassed() {
        if (--heartbeatsUntilCheck > 0 || fetch.isReceiving()) return;
        heartbeatsUntilCheck = Integer.MAX_VALUE;
        background.build(storage::hasDamagePassed, hasPassed -> {
            heartbeatsUntilCheck = CHECK_HEARTBEATS;
            if (hasPassed && !isReplaced && lacksTables && !fetch.isReceiving())
                context.fail(new StorageException("its disk had failed, and works again"));
        }, context::fail);
    }

    private boolean awaitsHandover(Raft raft) {
        return raft.leads() && heartbeatsAsLeader <= HANDOVER_HEARTBEATS && !lacksTables
                && !raft.membership().isSoleVoter(self);
    }

    private boolean isPausing(long nowNanos) {
        int doublings = Math.min(recentRepairs - REPAIRS_WITHOUT_PAUSE, PAUSE_DOUBLINGS_MAX);
        return doublings >= 0 && nowNanos - repairedNanos < PAUSE_MIN.toNanos() << doublings;
    }

    private void damageRepaired(long nowNanos) {
        damage = null;
        isReplaced = false;
        recentRepairs = nowNanos - repairedNanos < FORGET_AFTER.toNanos() ? recentRepairs + 1 : 1;
        repairedNanos = nowNanos;
        replaced();
    }

    /// A snapshot has replaced the tables. If it is older than what Raft has delivered, the log
    /// supplies the rest.
    public void installed(Raft raft) {
        boolean hadDiverged = difference != null;
        difference = null;
        isReplaced = damage != null;
        Runnable upToDate = () -> {
            isReapplying = false;
            lacksTables = false;
            if (hadDiverged && damage == null) replaced();
            // Writes have waited for the tables.
            context.scheduleTurn();
        };
        if (storage.appliedIndex() >= raft.appliedIndex()) {
            upToDate.run();
        } else {
            isReapplying = true;
            owner.tablesReverted();
            applier.applyDelivered(raft, upToDate);
        }
    }

    private void replaced() {
        repaired("the data was replaced from a snapshot, and continues from entry "
                + storage.appliedIndex());
    }

    private void repaired(String text) {
        events.add(Kind.STATE_REPAIRED, self, 0, text);
        context.scheduleTurn();
    }
}
