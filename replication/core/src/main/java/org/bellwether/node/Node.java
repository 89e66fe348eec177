package org.bellwether.node;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterEvent;
import org.bellwether.api.Consistency;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.ProgramRunner;
import org.bellwether.api.RemovedException;
import org.bellwether.api.SecurityRecord;
import org.bellwether.log.LogStore.LogSpace;
import org.bellwether.log.Recovered;
import org.bellwether.machine.keyspace.ChangedKeyspace.Location;
import org.bellwether.memory.MemoryAccount;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.memory.MemoryUse;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.EventLog;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.log.LogApplier;
import org.bellwether.node.log.LogWriter;
import org.bellwether.node.log.Startup;
import org.bellwether.node.loop.GuardedLoop;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.membership.ClusterMonitor;
import org.bellwether.node.membership.LeaderPreference;
import org.bellwether.node.membership.MemberHeaps;
import org.bellwether.node.membership.PendingTransfers;
import org.bellwether.node.queues.QueueMonitor;
import org.bellwether.node.queues.QueueParts;
import org.bellwether.node.queues.QueueReports;
import org.bellwether.node.reads.Reads;
import org.bellwether.node.redelivery.Redelivery;
import org.bellwether.node.redelivery.RedeliveryParts;
import org.bellwether.node.requests.Deadlines;
import org.bellwether.node.requests.SentRequests;
import org.bellwether.node.requests.UnknownOutcomes;
import org.bellwether.node.state.ClusterTime;
import org.bellwether.node.state.RepairParts;
import org.bellwether.node.state.StateMaintenance;
import org.bellwether.node.waits.WaitParts;
import org.bellwether.node.waits.Waits;
import org.bellwether.node.watches.Watches;
import org.bellwether.node.writes.GracefulShutdown;
import org.bellwether.node.writes.LeaderReads;
import org.bellwether.node.writes.LongValueWrites;
import org.bellwether.node.writes.ManyPartWrites;
import org.bellwether.node.writes.Writes;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Event;
import org.bellwether.raft.Raft;
import org.bellwether.request.RequestPart;
import org.bellwether.request.RulesVersion;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.SnapshotHead;
import org.jspecify.annotations.Nullable;

/// One node of the cluster. It connects its parts, starts and stops them, and gives them their
/// ticks. They run on its [Loop], where nothing may block.
///
/// Requests arrive through its [#store]. They, messages, finished syncs and ticks become events for
/// the consensus core ([RaftDriver]).
public final class Node {
    private static final Duration DISK_RETRY = Duration.ofSeconds(1);

    private final NodeParts parts;
    private final NodeSettings settings;
    private final Storage storage;
    private final Loop loop;
    private final Limits limits;
    private final MemberHeaps heaps;
    private final MemoryAccount memory;
    private final NodeId self;
    private final NodeContext context = new Context();
    private final PeerSender sender;
    private final MessageAssembler assembler;
    private final WriteDelays delays;
    private final PauseGrace grace;
    private final UnknownOutcomes unknown = new UnknownOutcomes();
    private final EventLog events;
    private final ClusterTime time;
    private final LogWriter logWriter;
    private final LogApplier logApplier;
    private final StateMaintenance maintenance;
    private final ClusterMonitor cluster;
    private final Writes writes;
    private final LongValueWrites longValues;
    private final Reads reads;
    private final Waits waits;
    private final TermChanges terms;
    private final EntryApplier applier;
    private final GracefulShutdown shutdown;
    private final MessageDelivery messages;
    private final Broadcast broadcast;
    private final Redelivery redelivery;
    private final QueueMonitor queues;
    private final NodeStore store;
    private final LeaderPreference preference;

    private State state = State.NEW;
    private @Nullable RaftDriver driver;
    private @Nullable Startup startup;
    private long ticks;
    private BooleanSupplier areClientsBehind = () -> false;
    private ProgramRunner programRunner = (_, _) -> {
        throw new UnsupportedOperationException("this node runs no programs");
    };

    private enum State {
        NEW, STARTING, RUNNING, CLOSED
    }

    public Node(NodeParts parts) {
        this.parts = parts;
        this.settings = parts.settings();
        this.limits = settings.limits();
        this.memory = new MemoryAccount(MemoryBudget.of(settings.heapBytes(), 0));
        this.heaps = new MemberHeaps(settings, context);
        this.self = settings.self();
        this.loop = new GuardedLoop(parts.platform().loop(), this::halt);
        var deadlines = new Deadlines(loop, limits);
        var platform = parts.platform().withLoop(loop);
        var local = parts.state();
        this.storage = local.storage();
        var transport = parts.transport();
        var replaceable = parts.replaceable();

        this.sender = new PeerSender(transport, platform, limits, context, parts.legacy());
        this.assembler = new MessageAssembler(loop, context,
                limits.forHeapOf(settings.heapBytes()).frameBytesMax(),
                () -> areClientsBehind.getAsBoolean());
        this.events = new EventLog(Limits.EVENTS_MAX, platform.wallMillis());
        this.logWriter = new LogWriter(parts.log(), platform.disk(), loop, this::halt);
        this.logApplier = new LogApplier(storage, loop, limits, logWriter, this::apply);
        this.maintenance = new StateMaintenance(settings, platform, local, transport, logWriter,
                new RepairParts(replaceable.checksumQuorum(), parts.wrongTables(), logApplier),
                context, events, this::tablesSuspected, this::snapshotInstalled);
        this.time = new ClusterTime(settings, loop, platform.wallMillis(), local, context,
                maintenance);
        this.cluster = new ClusterMonitor(settings, loop, storage, transport, context, events,
                logWriter, maintenance);
        this.grace = new PauseGrace(settings.cluster());
        var sent = new SentRequests(self, settings.cluster(), limits, unknown,
                platform.firstRequestId());
        this.queues = new QueueMonitor(new QueueParts(limits, platform, local, context,
                this::callsWaitingFor, () -> redelivery().onOverLimit()));
        this.writes = new Writes(settings, platform, local, transport, replaceable.writeOrder(),
                context, events, cluster, replaceable.slicing(), new ReadsOfWrites(),
                replaceable.safeguards(), sent, unknown, parts.legacy(), maintenance.eviction(),
                queues);
        this.longValues = new LongValueWrites(limits, loop, platform.random(), local, this::store,
                writes);
        this.reads = new Reads(settings, loop, local, replaceable.lease(), replaceable.slicing(),
                context, maintenance::scan, maintenance::readLong,
                new Watches(local.machine(), loop, context,
                        new Watches.Host(this::store, this::whyNotReady,
                                limits.pendingReadsMax())));
        this.terms = new TermChanges(settings, platform, local, context, events, time, cluster,
                writes, replaceable.voters());
        this.applier = new EntryApplier(local, loop, limits, replaceable.slicing(), context, events,
                time, cluster, maintenance, writes, reads);
        var waitHost = new NodeWaitHost(self, transport, deadlines, context, terms, writes, cluster,
                this::store);
        this.waits = new Waits(
                new WaitParts(self, waitHost, loop, local.machine(), settings.cluster(),
                        limits, sent, () -> grace.isActive(loop.nanoTime()), queues::onWait));
        this.delays = new WriteDelays(settings, loop, context, heaps, nanos -> {
            writes.postpone(nanos);
            longValues.postpone(nanos);
        });
        this.redelivery = new Redelivery(new RedeliveryParts(settings, platform, context,
                local.machine(), replaceable.redelivery(), this::store,
                (command, reply) -> writes.add(command, Ack.QUORUM,
                        deadlines.nanosAfter(Limits.WAIT_LEADER_TIMEOUT), reply)));
        var manyParts = new ManyPartWrites(platform, context, local.machine(), writes);
        this.shutdown = new GracefulShutdown(self, loop, settings.cluster().tick(), context, writes,
                () -> sender.hasWaitingMessages() || redelivery.hasUnconfirmed()
                        || manyParts.isBusy());
        this.messages = new MessageDelivery(loop, context, local, reads);
        this.broadcast = new Broadcast(self, limits, context, parts, messages);
        local.machine().onMessage(messages::logged);
        var views = new NodeViews(settings, loop, local, cluster, reads, time, events,
                () -> driver == null ? null : driver.core(), this::whyNotReady);
        this.store = new NodeStore(context, deadlines, local, writes, longValues,
                manyParts, shutdown, reads,
                waits,
                broadcast, maintenance, views, delays);
        this.preference = new LeaderPreference(settings, store, replaceable.voters());
    }

    /// Returns the node's interface for clients.
    public NodeStore store() {
        return store;
    }

    public MemoryAccount memory() {
        return memory;
    }

    public Redelivery redelivery() {
        return redelivery;
    }

    public QueueReports queues() {
        return queues;
    }

    // Life cycle.

    /// Opens the log, applies the entries that are known to be committed, and then takes part.
    ///
    /// @param started run on the loop when the node takes part; a failure goes to [NodeParts#onHalt]
    public void start(Runnable started) {
        if (state != State.NEW) throw new IllegalStateException("the node was already started");
        state = State.STARTING;
        startup = new Startup(settings.identity().cluster(), parts.log(), storage, loop, logWriter,
                logApplier,
                (recovered, space) -> takePart(recovered, space, started));
        // Until the end of the log is known, every entry is an old one.
        parts.state().machine().logOpened(Long.MAX_VALUE);
        startup.run();
    }

    private void takePart(Recovered recovered, LogSpace space, Runnable started) {
        var config = settings.cluster();
        var core = parts.replaceable().coreFactory().create(self,
                config.forRaft(limits), parts.platform().random(), recovered);
        driver = new RaftDriver(core, settings, loop, storage, parts.transport(), context,
                logWriter, applier, writes, reads, terms,
                cluster, maintenance);
        state = State.RUNNING;
        parts.state().machine().logOpened(recovered.last().index());
        writes.start(recovered);
        cluster.start(recovered);
        heaps.update(core);
        redelivery.start();
        countMemory();
        // Term 0 is older than any term in which this process may lead.
        time.tablesReplaced(0);
        logWriter.start(space, driver);
        parts.transport().start(new PeerReceiver(self, context, driver, cluster, writes,
                maintenance, terms, time, broadcast, waits, sender, assembler, heaps, delays,
                parts.state().machine(), queues, redelivery.failures(), redelivery.stops()));
        cluster.follow(core.membership());
        loop.schedule(config.tick(), this::tick);
        started.run();
    }

    private void countMemory() {
        storage.drawOn(memory);
        memory.count(MemoryUse.LOG,
                () -> driver().heapBytes() + writes.heapBytes());
        memory.count(MemoryUse.TRANSFERS, () -> sender.heapBytes() + assembler.heapBytes());
        memory.count(MemoryUse.TRANSFERS, messages::heapBytes);
        memory.shedWith(writes::rejectLargestWaiting);
        memory.shedWith(longValues::rejectNewest);
    }

    /// Keeps a preferred leader that is about to stop from asking for leadership again.
    public void declineLeadership() {
        preference.stop();
    }

    /// Hands leadership over if this node leads.
    ///
    /// @param to   null for the voter with the most entries
    /// @param done told once whether another node leads now, and this node knows which
    public void transfer(@Nullable NodeId to, Duration timeout, Consumer<Boolean> done) {
        if (state != State.RUNNING || !raft().leads()) {
            done.accept(true);
            return;
        }
        terms.handOver(to, loop.nanoTime() + timeout.toNanos(),
                end -> done.accept(end == PendingTransfers.End.DONE));
    }

    /// Accepts no more writes, and waits until the others are answered. Otherwise their outcome would
    /// be *unknown* when the node stops.
    ///
    /// @param done run on the loop, after `timeout` at the latest
    public void awaitWritesAnswered(Duration timeout, Runnable done) {
        shutdown.stop(timeout, done);
        redelivery.stop();
    }

    /// Makes the tables durable if that is quick, so that the next start is quick too.
    ///
    /// @param done run on the loop; not run if the node stops meanwhile
    public void saveBeforeStop(Runnable done) {
        if (state == State.RUNNING)
            maintenance.saveBeforeStop(done);
        else
            done.run();
    }

    /// Leaves the cluster's traffic, answers all waiting callers, and closes transport, storage and log.
    ///
    /// @param closed run on the loop at the end
    public void close(Runnable closed) {
        if (state == State.CLOSED) {
            closed.run();
            return;
        }
        try {
            stop("the node is closing");
        } finally {
            // Running background tasks may still use the loop and the log.
            var platform = parts.platform();
            platform.urgent().execute(() -> platform.background()
                    .execute(() -> loop.execute(() -> logWriter.close(closed))));
        }
    }

    private void stop(String why) {
        state = State.CLOSED;
        logWriter.stop();
        applier.close();
        try (var _ = storage; var _ = parts.transport()) {
            var outcome = new Outcome.Overloaded(Busy.NOT_READY, why);
            reads.answerAll(outcome);
            terms.close(outcome);
            writes.close(why);
            waits.close(why);
            queues.close(why);
            longValues.close(outcome);
            maintenance.close(outcome);
        }
    }

    /// Stops the node after a failure. It sends nothing more, because its state may be wrong. Later failures are ignored.
    private void halt(Throwable why) {
        if (state == State.CLOSED) return;
        try {
            // Other messages may name files, which are no matter for clients.
            stop("the node has stopped: "
                    + (why instanceof RemovedException ? why.getMessage() : "its log says why"));
        } catch (Throwable suppressed) {
            why.addSuppressed(suppressed);
        }
        parts.onHalt().accept(why);
    }

    private void guard(Runnable task) {
        if (state == State.CLOSED) return;
        try {
            task.run();
        } catch (Throwable failure) {
            halt(failure);
        }
    }

    /// See [GracefulShutdown#onLeaving].
    public void onLeaving(Consumer<Runnable> prepare, Runnable refused) {
        shutdown.onLeaving(prepare, refused);
    }

    /// @param listener called on the loop for every event, including old ones that this node learns late
    public void onEvent(Consumer<ClusterEvent> listener) {
        events.listen(listener);
    }

    /// @param listener called on the loop whenever this node has applied other security settings
    public void onSecurity(Consumer<? super SecurityRecord> listener) {
        cluster.onSecurity(listener);
    }

    /// Sets what runs the programs of clients. Called before [#start].
    public void runPrograms(ProgramRunner runner) {
        programRunner = runner;
    }

    /// Makes writes wait while this node's clients must first read large replies. Called before
    /// [#start].
    ///
    /// @param areBehind called on the loop; must stop being true within seconds, whatever clients do
    public void waitForClientsIf(BooleanSupplier areBehind) {
        areClientsBehind = areBehind;
    }

    private boolean executesOnLeader() {
        return parts.state().machine().version() >= RulesVersion.V5;
    }

    /// Whether this node's writes wait for large messages or replies at this moment.
    private boolean awaitsTransfer() {
        var leader = raft().leader();
        if (raft().leads()) return executesOnLeader() && context.awaitsReplies();
        return leader != null
                && (sender.sendsPiecesTo(leader) || assembler.awaitsPiecesFrom(leader));
    }

    private Outcome.Overloaded notReady() {
        var why = whyNotReady();
        return new Outcome.Overloaded(Busy.NOT_READY, why == null ? "the node is closing" : why);
    }

    private @Nullable String whyNotReady() {
        if (state == State.CLOSED) return "the node is closing";
        if (shutdown.isLeaving()) return "the node is leaving the cluster";
        if (state != State.RUNNING)
            return startup == null ? "the node was not started" : startup.status();
        var suspicion = maintenance.divergence().suspicion();
        if (suspicion != null) return suspicion;
        var listed = cluster.appliedMembership().find(self);
        return listed != null && parts.replaceable().voters().awaitsVote(listed)
                ? "the node replaces a lost voter, and has no vote yet"
                : reads.whyStale();
    }

    // Callbacks from the parts.

    private boolean apply(Entry entry) {
        return applier.apply(entry);
    }

    private int callsWaitingFor(Location key) {
        return waits.countFor(key);
    }

    private void snapshotInstalled(SnapshotHead head) {
        applier.snapshotInstalled(head);
        messages.lost();
    }

    private void tablesSuspected() {
        writes.abandonAppended();
        reads.answerAll(notReady());
    }

    private final class ReadsOfWrites implements LeaderReads {
        @Override
        public void confirm(Consumer<Outcome> done) {
            store.awaitCaughtUp(Consistency.LINEARIZABLE,
                    Duration.ofMillis(limits.timeoutMillisMax()), done);
        }

        @Override
        public void load(List<RequestPart> request, Runnable done) {
            reads.load(request, done);
        }
    }

    private final class Context implements NodeContext {
        @Override
        public @Nullable Raft core() {
            return state == State.RUNNING ? raft() : null;
        }

        @Override
        public Limits writeLimits() {
            return executesOnLeader() ? heaps.writeLimits() : limits;
        }

        @Override
        public boolean awaitsReplies() {
            return sender.isCongested() || areClientsBehind.getAsBoolean();
        }

        @Override
        public MemoryAccount memory() {
            return memory;
        }

        @Override
        public ProgramRunner programRunner() {
            return programRunner;
        }

        @Override
        public void handle(Event event) {
            driver().handle(event);
        }

        @Override
        public boolean propose(byte[] marker) {
            return driver().propose(marker);
        }

        @Override
        public boolean proposeRemoval(Stamp stamp, List<Bytes> rowKeys) {
            return driver().proposeRemoval(stamp, rowKeys);
        }

        @Override
        public Stamp now() {
            return time.now();
        }

        @Override
        public boolean logHasRoom() {
            return !logWriter.isFull() && !cluster.isMajorityFull(raft());
        }

        @Override
        public boolean logHasRoomFor(long recordBytes) {
            return logWriter.hasRoomFor(recordBytes);
        }

        @Override
        public Entry appliedMembership() {
            return cluster.appliedMembershipEntry();
        }

        @Override
        public boolean tablesAreTrusted() {
            return maintenance.divergence().suspicion() == null;
        }

        @Override
        public Outcome.Overloaded notReady() {
            return Node.this.notReady();
        }

        @Override
        public void scheduleTurn() {
            if (driver != null) driver.scheduleTurn();
        }

        @Override
        public void guard(Runnable task) {
            Node.this.guard(task);
        }

        @Override
        public void send(NodeId to, PeerMessage message) {
            if (message instanceof PeerMessage.ForwardReply reply) assembler.replied(to, reply);
            sender.send(to, message);
        }

        @Override
        public void fail(Throwable why) {
            halt(why);
        }
    }

    // Statistics.

    /// Returns the work that waits in this node at this moment. Called on the loop.
    public QueueLengths queueLengths() {
        return new QueueLengths(writes.waitingWrites(), writes.appendedEntries(),
                writes.forwardedWrites(), reads.waitingReads(), logWriter.waitingGroups(),
                applier.waitingEntries());
    }

    /// Whether the node has stopped, or is stopping. Called on the loop.
    public boolean isClosed() {
        return state == State.CLOSED;
    }

    /// Returns how many writes of this node's clients have ended as *unknown*. Called on the loop.
    public long unknownOutcomes(UnknownOutcomes.Cause cause) {
        return unknown.count(cause);
    }

    /// Returns the number of peers to which this node is sending a snapshot.
    public int snapshotsBeingSent() {
        return maintenance.source().transferCount();
    }

    /// @param listener called on the loop after each sync of the log, with the nanoseconds from the start of the write
    ///                 until this node could continue with its entries
    public void onLogSync(LongConsumer listener) {
        logWriter.listen(listener);
    }

    // Time.

    private void tick() {
        if (state != State.RUNNING) return;
        loop.schedule(settings.cluster().tick(), this::tick);
        memory.update();
        cluster.onTick(raft());
        driver().onTick();
        terms.onTick(raft());
        queues.onTick();
        writes.onTick(raft(), terms.leading());
        maintenance.eviction().onTick(raft());
        waits.onTick();
        redelivery.onTick(raft(), shutdown.isLeaving());
        assembler.acceptOffers();
        maintenance.resumeLongReads();
        delays.onTick(awaitsTransfer());
        if (++ticks % settings.cluster().ticks(settings.cluster().heartbeat()) == 0) heartbeat();
    }

    /// Does the work that need not be exact to a tick.
    private void heartbeat() {
        long now = loop.nanoTime();
        var diskTimeout = settings.cluster().diskPatience();
        if (logWriter.hasHungFor(diskTimeout, now)) {
            throw new IllegalStateException(
                    "the disk has not answered for " + diskTimeout.toSeconds() + " s");
        }
        logWriter.tick(now, DISK_RETRY);
        if (shutdown.mustStop(cluster.wasRemoved())) {
            halt(new RemovedException(self));
            return;
        }
        if (executesOnLeader()) {
            heaps.onHeartbeat(raft());
            delays.onHeartbeat(raft(), writes.takeBusyNanos());
        }
        if (parts.state().machine().version() >= RulesVersion.V6)
            driver().strain().onHeartbeat(raft());
        assembler.onHeartbeat(now);
        broadcast.onHeartbeat(raft());
        delays.add(grace.onHeartbeat(now));
        if (!grace.isActive(now)) {
            writes.expire(raft(), now);
            reads.expire(now);
        }
        writes.onHeartbeat(raft());
        longValues.onHeartbeat(now);
        terms.onHeartbeat(raft(), now);
        maintenance.onHeartbeat(raft(), now);
        cluster.onHeartbeat(raft(), now);
        redelivery.onHeartbeat();
        preference.onHeartbeat(raft());
        if (reads.probeFreshness() || writes.isWaiting()) context.scheduleTurn();
        if (raft().leads()) cluster.broadcastStatus(raft(), time.elapsedMillis(), now);
    }

    /// Returns the consensus core, for invariants and tests. Only on the loop, and once the node takes part.
    public Raft raft() {
        return driver().core();
    }

    private RaftDriver driver() {
        if (driver == null) throw new IllegalStateException("the node has not started yet");
        return driver;
    }
}
