package org.bellwether.node;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Feed;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.SecurityRecord;
import org.bellwether.api.Settings;
import org.bellwether.contract.Backup;
import org.bellwether.contract.ClusterEvent;
import org.bellwether.contract.Comparison;
import org.bellwether.contract.HistoryState;
import org.bellwether.contract.KeyPageSource;
import org.bellwether.contract.KeyStatistics;
import org.bellwether.contract.Listing;
import org.bellwether.contract.Messages;
import org.bellwether.contract.NodeLinks;
import org.bellwether.contract.NodeView;
import org.bellwether.contract.PatientCaller;
import org.bellwether.contract.ReadCaller;
import org.bellwether.contract.RedisStore;
import org.bellwether.contract.ScriptRecord;
import org.bellwether.contract.Wait;
import org.bellwether.contract.WaitingCall;
import org.bellwether.machine.Machine;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.log.UnsyncedEntries;
import org.bellwether.node.reads.Reads;
import org.bellwether.node.requests.Deadlines;
import org.bellwether.node.shutdown.GracefulShutdown;
import org.bellwether.node.snapshots.CommittedLog;
import org.bellwether.node.state.StateMaintenance;
import org.bellwether.node.waits.Waits;
import org.bellwether.node.writes.LargeValueWrites;
import org.bellwether.node.writes.ManyPartWrites;
import org.bellwether.node.writes.Writes;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Storage;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;

/// The entrance to a node for all front ends. It checks each request against the limits, refuses it
/// unless the node is running, and passes it to the part that answers it.
///
/// All methods are called on the node's loop. A callback may run before the method returns.
public final class NodeStore implements RedisStore, Messages, ChangeFeed {
    private final NodeContext context;
    private final TickTimer timer;
    private final Limits limits;
    private final Deadlines deadlines;
    private final Machine machine;
    private final Storage storage;
    private final Writes writes;
    private final LargeValueWrites largeValues;
    private final ManyPartWrites manyParts;
    private final GracefulShutdown shutdown;
    private final Reads reads;
    private final Waits waits;
    private final Broadcast broadcast;
    private final StateMaintenance maintenance;
    private final NodeViews views;

    private final UnsyncedEntries unsynced;

    NodeStore(NodeContext context, TickTimer timer, Deadlines deadlines, LocalState state,
            Writes writes, LargeValueWrites largeValues, ManyPartWrites manyParts,
            GracefulShutdown shutdown, Reads reads, Waits waits, Broadcast broadcast,
            StateMaintenance maintenance, NodeViews views,
            UnsyncedEntries unsynced) {
        this.context = context;
        this.timer = timer;
        this.limits = deadlines.limits();
        this.deadlines = deadlines;
        this.machine = state.machine();
        this.storage = state.storage();
        this.writes = writes;
        this.largeValues = largeValues;
        this.manyParts = manyParts;
        this.shutdown = shutdown;
        this.reads = reads;
        this.waits = waits;
        this.broadcast = broadcast;
        this.maintenance = maintenance;
        this.views = views;

        this.unsynced = unsynced;
    }

    private boolean isRunning() {
        return context.raft() != null;
    }

    private boolean acceptsRequests() {
        return isRunning() && hasUsableTables();
    }

    private boolean hasUsableTables() {
        return !context.lacksTables() && !machine.hasOldData();
    }

    private Raft raft() {
        return Objects.requireNonNull(context.raft(), "the node is not running");
    }

    /// Most commands go straight to [Writes]. Three kinds take a step before that: a command with
    /// many parts is prepared off the loop, a large value is uploaded in pieces, and the removal of
    /// this node waits for the replies to its other writes.
    @Override
    public void write(Command command, Ack ack, Duration timeout,
            Consumer<? super Outcome> reply) {
        timer.wake();
        if (isRunning() && !hasUsableTables()) {
            reply.accept(context.notReady());
            return;
        }
        if (isRunning() && !shutdown.refusesWrites() && manyParts.takes(command, reply)) {
            manyParts.add(command, ack, deadlines.nanosAfter(timeout), reply);
            return;
        }
        boolean mayBeLarge = largeValues.handles(command);
        var refusal = mayBeLarge ? largeValues.refusal(command, ack) : writes.refusal(command, ack);
        if (refusal != null) {
            reply.accept(new Outcome.Refused(refusal));
        } else if (isRunning() && shutdown.isRequestedBy(command)) {
            shutdown.leave(command, ack, deadlines.nanosAfter(timeout), reply);
        } else if (!isRunning() || shutdown.refusesWrites()) {
            reply.accept(context.notReady());
        } else if (command instanceof Command.StopProgram && maintenance.stopScript()) {
            // The leader may run a script too.
            writes.add(command, ack, deadlines.nanosAfter(timeout),
                    _ -> reply.accept(new Outcome.Applied(Result.Done.DONE, machine.revision())));
        } else if (mayBeLarge) {
            largeValues.add(command, ack, deadlines.nanosAfter(timeout), reply);
        } else {
            writes.add(command, ack, deadlines.nanosAfter(timeout), reply);
        }
    }

    @Override
    public void read(Read read, Consistency consistency, Duration timeout,
            Consumer<? super Outcome> reply) {
        read(read, writeLimits().check(read), consistency, timeout, reply);
    }

    @Override
    public void readAll(List<Bytes> keys, Consistency consistency, Duration timeout,
            ReadCaller reply) {
        read(new Read.GetMany(keys), machine.keyLimits().checkEach(keys), consistency, timeout,
                reply);
    }

    @Override
    public void readAll(Read.InDatabase getMany, Consistency consistency, Duration timeout,
            ReadCaller reply) {
        boolean isValid = getMany.read() instanceof Read.GetMany && getMany.database() >= 0
                && getMany.database() < Limits.DATABASES;
        read(getMany,
                isValid
                        ? machine.keyLimits().checkEach(getMany.keys())
                        : writeLimits().check(getMany),
                consistency, timeout, reply);
    }

    private void read(Read read, @Nullable Refusal refusal, Consistency consistency,
            Duration timeout, Consumer<? super Outcome> reply) {
        timer.wake();
        if (refusal != null) {
            reply.accept(new Outcome.Refused(refusal));
        } else if (!acceptsRequests()) {
            reply.accept(context.notReady());
        } else {
            try {
                machine.usedKeys().note(read);
                reads.add(read, consistency, timeout, reply);
            } catch (StorageException broken) {
                context.fail(broken);
                reply.accept(context.notReady());
            }
        }
    }

    @Override
    public Wait await(WaitingCall call, Consistency consistency, Consumer<? super Outcome> reply) {
        timer.wake();
        if (acceptsRequests() && !shutdown.refusesWrites())
            return waits.add(call, consistency, reply);
        reply.accept(context.notReady());
        return Wait.ENDED;
    }

    @Override
    public void expect(List<Bytes> keys) {
        if (isRunning()) storage.prefetch(keys);
    }

    @Override
    public void publish(Bytes channel, Bytes message) {
        timer.wake();
        broadcast.publish(channel, message);
    }

    @Override
    public void listen(Listener listener) {
        broadcast.addListener(listener);
    }

    @Override
    public void publishAfterLog() {
        broadcast.publishAfterLog();
    }

    @Override
    public boolean isBehindLog() {
        return broadcast.isBehindLog();
    }

    @Override
    public NodeLinks links() {
        return broadcast;
    }

    @Override
    public void followSettings(Consumer<? super Settings> listener) {
        machine.followSettings(listener);
    }

    @Override
    public Settings settings() {
        return fromCatalog(Catalog::settings, Settings.DEFAULT);
    }

    @Override
    public HistoryState historyOf(KeyRange range) {
        // A new cluster serves reads before its first rules are in effect, and holds writes back.
        if (isRunning() && machine.isNew()) return HistoryState.NOT_BEGUN;
        return fromCatalog(_ -> machine.historyPlanner(context.now()).stateOf(range),
                HistoryState.FORBIDDEN);
    }

    @Override
    public boolean isLeaseOf(long id, String user) {
        return fromCatalog(_ -> {
            var lease = machine.lease(id);
            return lease != null && lease.owner().equals(user);
        }, false);
    }

    /// Returns the feeds, as far as this node has applied the log.
    public List<Feed> feeds() {
        return fromCatalog(catalog -> catalog.feeds().live().stream()
                .map(feed -> feed.describe(context.now())).toList(), List.of());
    }

    public HistoryFigures historyFigures() {
        return fromCatalog(_ -> HistoryFigures.of(machine, context.now()), HistoryFigures.UNKNOWN);
    }

    /// Returns `otherwise` if the node is not running. A failure of the storage stops the node.
    private <T> T fromCatalog(Function<Catalog, T> read, T otherwise) {
        try {
            return isRunning() ? read.apply(machine.catalog()) : otherwise;
        } catch (StorageException broken) {
            context.fail(broken);
            return otherwise;
        }
    }

    @Override
    public KeyStatistics statistics() {
        return maintenance.statistics();
    }

    @Override
    public void follow(Follower follower) {
        machine.follow(follower);
    }

    @Override
    public void unfollow(Follower follower) {
        machine.unfollow(follower);
    }

    @Override
    public void list(Bytes prefix, Consistency consistency, Duration timeout,
            Consumer<? super Listing> opened, Consumer<? super Outcome> refused) {
        awaitCaughtUp(consistency, timeout,
                PatientCaller.like(refused, outcome -> {
                    if (outcome instanceof Outcome.Applied)
                        maintenance.list(prefix, timeout, opened, refused);
                    else
                        refused.accept(outcome);
                }));
    }

    @Override
    public void sampleKeys(Function<KeyPageSource, Result> task, Duration timeout,
            Consumer<? super Outcome> reply) {
        awaitCaughtUp(Consistency.LOCAL, timeout, PatientCaller.like(reply, outcome -> {
            if (outcome instanceof Outcome.Applied)
                maintenance.sampleKeys(task, timeout, reply);
            else
                reply.accept(outcome);
        }));
    }

    @Override
    public boolean isReplaying() {
        return machine.isReplaying();
    }

    @Override
    public long expiredKeys() {
        return machine.expiredKeys();
    }

    @Override
    public @Nullable Backup backup() {
        return backupRefusal() == null ? maintenance.backup(raft(), false) : null;
    }

    @Override
    public @Nullable Backup backupWithCaKeys() {
        return backupRefusal() == null ? maintenance.backup(raft(), true) : null;
    }

    @Override
    public Outcome.@Nullable Overloaded backupRefusal() {
        if (!isRunning() || reads.freshAsOfNanos() == null) return context.notReady();
        return maintenance.backupRefusal(raft());
    }

    public CommittedLog committedLog() {
        return maintenance.committedLog();
    }

    /// Begins to watch the storage as a whole. The caller must close the watch.
    public TableWatch watchTables() {
        return new TableWatch(machine, storage, context);
    }

    @Override
    public void compare(long index, Duration timeout, Consumer<? super Comparison> opened,
            Consumer<String> refused) {
        if (acceptsRequests()) {
            maintenance.compare(index, timeout, opened, refused);
        } else {
            refused.accept(context.notReady().what());
        }
    }

    @Override
    public SecurityRecord security() {
        return views.security();
    }

    @Override
    public ScriptRecord scripts() {
        return views.scripts();
    }

    @Override
    public @Nullable ScriptEdit scriptsAfter(long version, int length) {
        try {
            return isRunning() ? machine.scriptsAfter(version, length) : null;
        } catch (StorageException broken) {
            context.fail(broken);
            return null;
        }
    }

    @Override
    public NodeView node() {
        return views.node();
    }

    @Override
    public boolean isBlockedByDisk() {
        return views.isBlockedByDisk();
    }

    @Override
    public Revision syncedRevision() {
        return unsynced.syncedRevision();
    }

    @Override
    public void awaitSynced(Runnable task) {
        unsynced.awaitSynced(task);
    }

    @Override
    public ClusterView cluster() {
        return views.cluster();
    }

    @Override
    public List<ClusterEvent> events(long after) {
        return views.events(after);
    }

    @Override
    public long elapsedMillis() {
        return context.now().elapsedMillis();
    }

    @Override
    public long clusterMillis() {
        return views.clusterMillis();
    }

    @Override
    public Limits limits() {
        return limits;
    }

    @Override
    public List<NodeId> smallestHeaps() {
        return views.smallestHeaps();
    }

    @Override
    public Limits writeLimits() {
        return context.writeLimits();
    }

    @Override
    public long stalledNanos() {
        return context.stalledNanos();
    }
}
