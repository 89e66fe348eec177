package org.bellwether.simulation.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Placement;
import org.bellwether.api.RemovedException;
import org.bellwether.api.Result;
import org.bellwether.log.CorruptLogException;
import org.bellwether.log.Identity;
import org.bellwether.log.LogConfig;
import org.bellwether.log.SegmentedLog;
import org.bellwether.node.Node;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.JoinRecord;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.node.loop.BrokenInvariantException;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Raft;
import org.bellwether.simulation.invariants.Invariants;
import org.bellwether.simulation.invariants.WatchedNode;
import org.bellwether.simulation.sockets.SimulatedSocket;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.CorruptibleStorage;
import org.bellwether.simulation.world.FailureText;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.LogDecay;
import org.bellwether.simulation.world.NodeDisks;
import org.bellwether.simulation.world.SimulatedDisk;
import org.bellwether.simulation.world.SimulatedLoop;
import org.bellwether.simulation.world.TableDecay;
import org.bellwether.simulation.world.World;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.DropMark;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.TableCorruption;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// A machine with disks and a clock, on which one [SimulatedProcess] after the other starts and ends.
public final class SimulatedNode {
    /// Shorter than an election timeout.
    private static final long STARVED_PERIOD = 150 * World.MILLI;

    private final Environment environment;
    private final int index;
    private final ClusterId cluster;
    private @Nullable JoinRecord joinRecord;
    private final JoinRequests joinRequests;
    private boolean removed;
    private int wipes;
    private final Chance chance;
    private final NodeDisks disks;
    private final SimulatedDisk disk;
    private TableDecay decay;
    /// The log before it was corrupted; null unless a start may refuse it.
    private @Nullable Map<String, byte[]> intactLog;
    private final SimulatedLoop.Clock clock;
    private final List<Runnable> onDeath = new ArrayList<>();
    private Runnable afterDeath = () -> {
    };
    private @Nullable SimulatedProcess running;
    private int starts;
    private boolean isUpgraded;
    private boolean isFounder;
    private Placement placement = Placement.NONE;

    /// Shared by all nodes of a run.
    public record Environment(World world, SimulatedNetwork network, Invariants invariants,
            ProcessWiring wiring,
            ClusterConfig config, MaintenanceConfig maintenance, Limits limits, LogConfig logConfig,
            BinaryVersions versions, Supplier<NodeId> ids) {}

    /// A copy of a machine's disks, with the state that the invariants knew at that moment.
    public record Copy(NodeId node, Map<String, byte[]> log, Map<String, byte[]> tables,
            WatchedNode known) {}

    public SimulatedNode(Environment site, int index, ClusterId cluster, Chance chance,
            NodeDisks disks,
            SimulatedLoop.Clock clock) {
        this.environment = site;
        this.index = index;
        this.cluster = cluster;
        this.chance = chance;
        this.disks = disks;
        this.disk = disks.log();
        this.decay = new TableDecay(disks.tables());
        this.clock = clock;
        this.joinRequests = new JoinRequests(site.world(), chance, index, this::isOutsider,
                this::joined);
    }

    /// Makes this machine a founding node of the cluster.
    public void bootstrap(JoinRecord record, List<Entry> entries) {
        isFounder = true;
        try {
            makeLog(record, entries);
        } catch (IOException failed) {
            environment.world()
                    .violated("a log cannot be created: " + FailureText.describe(failed));
        }
    }

    private void makeLog(JoinRecord record, List<Entry> entries) throws IOException {
        SegmentedLog.create(disk, environment.logConfig(), identity(record), entries);
        joinRecord = record;
    }

    private Identity identity(JoinRecord record) {
        return new Identity(record.self().id(), cluster);
    }

    /// Sets the options of the next processes.
    public void place(Placement next) {
        placement = next;
    }

    public Placement placement() {
        return placement;
    }

    /// Whether `/readyz` would answer 200.
    public boolean servesClients() {
        return running != null && isReady() && running.node.store().node().notReady() == null;
    }

    public int index() {
        return index;
    }

    /// Whether the machine is a node of the cluster, as far as it knows.
    public boolean isMember() {
        return joinRecord != null && !removed;
    }

    boolean isOutsider() {
        return joinRecord == null && !removed;
    }

    public @Nullable NodeId id() {
        return joinRecord == null ? null : joinRecord.self().id();
    }

    /// Sends join requests through the given nodes until one is granted.
    public void join(Supplier<SimulatedNode> through) {
        joinRequests.send(through, placement.isStandby());
    }

    private void joined(Result.Joined joined) {
        var world = environment.world();
        world.note(index, "joins", joined.node(), joined.members().size());
        world.counts().count(FaultCounts.Kind.JOINS);
        environment.network().name(index, joined.node());
        environment.invariants().joined(index, joined.node());
        var self = joined.members().stream()
                .filter(member -> member.id().equals(joined.node())).findFirst().orElseThrow();
        createLogOfNewNode(new JoinRecord(self, joined.members()),
                Membership.bootstrapEntry(joined.bootstrap().array()));
    }

    /// With a failing disk this takes several attempts, as if an operator repeated the command.
    private void createLogOfNewNode(JoinRecord record, Entry entry) {
        var world = environment.world();
        try {
            if (SegmentedLog.exists(disk))
                joinRecord = record;
            else
                makeLog(record, List.of(entry));
            world.after(0, this::start);
        } catch (IOException failed) {
            if (disks.haveFailed()) disks.losePower();
            world.after(300 * World.MILLI, () -> createLogOfNewNode(record, entry));
        }
    }

    public NodeDisks disks() {
        return disks;
    }

    public TableDecay decay() {
        return decay;
    }

    /// Cuts the power, and corrupts the log.
    public void corruptLog() {
        crash(true);
        disks.losePower();
        environment.world().counts().count(FaultCounts.Kind.CORRUPT_LOGS);
        intactLog = disk.copy();
        LogDecay.corrupt(disk, chance);
    }

    /// Puts the files of a log back that no process has used since its corruption.
    public void undoLogCorruption() {
        if (intactLog == null) return;
        crash(true);
        disk.restore(intactLog);
        intactLog = null;
    }

    /// Replaces the disks of a stopped machine by empty ones. The machine must not return as the
    /// same node.
    public void wipe() {
        var world = environment.world();
        var before = joinRecord;
        if (running != null || before == null)
            throw new IllegalStateException("n" + (index + 1) + " is running, or is not a member");
        world.note(index, "has an empty disk", before.self().id(), ++wipes);
        world.counts().count(FaultCounts.Kind.WIPES);
        disks.wipe();
        decay = new TableDecay(disks.tables());
        intactLog = null;
        try {
            new SegmentedLog(disk, environment.logConfig(), identity(before)).open();
            world.violated("n" + (index + 1) + " restarts with an empty disk as if nothing"
                    + " had happened");
        } catch (IOException refused) {
            world.note(index, "is nobody", refused, 0);
        }
        joinRecord = null;
        joinRequests.forgetIdentity();
        environment.invariants().wiped(index);
    }

    /// Returns null if the machine is not a member, or has corrupt files.
    public @Nullable Copy copyDisks() {
        var id = id();
        if (id == null || !isMember() || intactLog != null || decay.isCorrupt()
                || decay.isDropped())
            return null;
        return new Copy(id, disks.log().copy(), disks.tables().copy(),
                environment.invariants().copyOf(index));
    }

    /// Restores an old copy of the disks of a stopped machine, so the node forgets its later
    /// promises.
    public void restoreDisks(Copy copy) {
        if (running != null || !copy.node().equals(id()))
            throw new IllegalStateException("n" + (index + 1) + " is running, or is another node");
        var world = environment.world();
        world.note(index, "has old disks", copy.node(), copy.known().lastSynced().index());
        world.counts().count(FaultCounts.Kind.RESTORED_DISKS);
        disks.log().restore(copy.log());
        disks.tables().restore(copy.tables());
        environment.invariants().restored(index, copy.known());
    }

    public boolean isUp() {
        return running != null;
    }

    public boolean isReady() {
        return running != null && running.isReady();
    }

    /// Numbers the processes of this machine. A request to an earlier process gets no answer.
    public int starts() {
        return starts;
    }

    public void start() {
        var record = joinRecord;
        if (running != null || record == null || removed) return;
        var world = environment.world();
        var tables = openTables();
        if (tables == null) return;
        world.note(index, "starts", null, ++starts);
        if (starts > 1) {
            world.counts().count(FaultCounts.Kind.RESTARTS);
            clock.processRestarts();
        }
        var placed = new JoinRecord(record.self().withPlacement(placement), record.contacts());
        var process = new SimulatedProcess(environment,
                new SimulatedProcess.Host(index, chance, disks, decay, clock),
                new SimulatedProcess.Start(identity(record), placed, tables, machineVersion()),
                new SimulatedProcess.Listeners(this::afterTurn, this::halted));
        running = process;
        process.start();
    }

    /// In some runs, founding nodes start with the previous binary, and get the new one at a
    /// restart. That must follow the first write: until then the cluster is new, and takes the
    /// rules of its leader without asking.
    private int machineVersion() {
        isUpgraded |= environment.world().counts().get(FaultCounts.Kind.WRITES_APPLIED) > 0;
        var versions = environment.versions();
        return isFounder && !isUpgraded ? versions.first() : versions.last();
    }

    /// Makes the node apply its next entry wrongly.
    public void corruptTables() {
        if (running != null) running.corruptible.corruptNext();
    }

    /// The tables refuse commits for a while, from this entry on.
    public void congestTables(long nanos, long from) {
        if (running != null) running.storage.congestUntil(environment.world().now() + nanos, from);
    }

    /// The tables answer from memory, until the process ends.
    public void cacheAllKeys() {
        if (running != null) running.storage.cacheAllKeys();
    }

    /// Each commit to the tables takes milliseconds for a while.
    void slowCommits(long nanos) {
        if (running != null) running.storage.slowDownUntil(environment.world().now() + nanos);
    }

    /// Sets a listener for installed snapshots, until the process ends.
    public void onInstall(Runnable listener) {
        if (running != null) running.storage.onInstall(listener);
    }

    /// Whether the node receives a snapshot.
    public boolean isFetching() {
        return running != null && running.storage.isRestoring();
    }

    /// If the tables cannot be read, the process ends and is started again later.
    private @Nullable MemoryStorage openTables() {
        try {
            var tables = loadTables();
            environment.invariants().tablesFound(index, tables);
            return tables;
        } catch (StorageException refused) {
            var world = environment.world();
            if (!disks.tables().hasFailed())
                world.violated("n" + (index + 1) + " cannot read its tables: "
                        + FailureText.describe(refused));
            disks.losePower();
            world.after(100 * World.MILLI, this::start);
            return null;
        }
    }

    /// Decides like the server of a node with peers.
    private MemoryStorage loadTables() {
        var corruption = decay.note();
        try {
            if (corruption == null || corruption.allowsServing()) {
                var tables = new MemoryStorage(disks.tables());
                if (tables.appliedIndex() > 0 || !decay.isDropped()) return tables;
                corruption = DropMark.CORRUPTION;
            }
        } catch (CorruptStorageException unreadable) {
            if (!decay.isCorrupt()) throw unreadable;
            corruption = TableCorruption.unusable(unreadable);
        }
        environment.world().counts().count(FaultCounts.Kind.PLACEHOLDERS);
        return MemoryStorage.placeholder(disks.tables(), Limits.HEAP_BYTES_MIN, corruption);
    }

    private void afterTurn() {
        if (running == null) return;
        var raft = running.isReady() ? running.node.raft() : null;
        environment.invariants().check(index, raft);
        if (raft != null) {
            intactLog = null;
            environment.world().note(index, "turn", null, raft.term() * 31 + raft.commitIndex() * 7
                    + raft.last().index() * 3 + (raft.leads() ? 1 : 0));
        }
    }

    /// The node stopped itself. This is allowed after a disk failure, or on corrupt files.
    private void halted(Throwable why) {
        var world = environment.world();
        world.note(index, "halts", why, 0);
        world.counts().count(FaultCounts.Kind.HALTS);
        if (why instanceof RemovedException) {
            removed = true;
            environment.invariants().reportsItsRemoval(index);
            world.after(0, () -> crash(false));
            return;
        }
        // A log restart needs a new file at once, and a start may have to write the log's end again.
        // No other operation may fail because of a full disk.
        boolean noRoom = disks.log().threwWhileFull(why)
                && Arrays.stream(why.getStackTrace()).map(StackTraceElement::getMethodName)
                        .anyMatch(Set.of("restart", "open")::contains);
        boolean isExcused = disks.haveFailed() || noRoom
                || why instanceof CorruptStorageException && decay.isCorrupt()
                || why instanceof CorruptLogException && intactLog != null;
        if (!isExcused || why instanceof BrokenInvariantException)
            world.violated("n" + (index + 1) + " stopped without a reason: "
                    + FailureText.describe(why));
        world.after(0, () -> crash(false));
    }

    /// Ends the process as after SIGTERM: it says goodbye to its peers.
    public void stopGracefully() {
        var stopping = running;
        if (stopping == null) return;
        environment.world().note(index, "is told to stop", null, 0);
        environment.world().counts().count(FaultCounts.Kind.STOPS);
        onLoop(_ -> stopping.close(() -> environment.world().after(0, () -> {
            if (running == stopping) crash(false);
        })));
    }

    /// Hands leadership over and answers the clients before it stops, in the order of
    /// `Server.close`.
    public void drainAndStop() {
        var stopping = running;
        if (stopping == null) return;
        Runnable stop = () -> stopping.loop.schedule(Duration.ofMillis(200), this::stopGracefully);
        onLoop(node -> node.transfer(null, Duration.ofSeconds(1), _ -> onLoop(
                _ -> stopping.redis()
                        .drain(() -> node.awaitWritesAnswered(Duration.ofSeconds(3), stop)))));
    }

    /// Passes a new socket to a Redis port, or closes it if the node is not ready.
    public void accept(PortSettings port, SimulatedSocket socket) {
        var present = running;
        if (present == null || !present.isReady()) {
            socket.abort();
            return;
        }
        onDeath(socket::abort);
        onLoop(_ -> present.redis().accept(port, socket));
    }

    /// See [RedisPorts#isIdle].
    public boolean hasIdlePorts() {
        return running == null || running.hasIdlePorts();
    }

    /// Kills the process.
    ///
    /// @param power whether the whole machine loses power: unsynced data may be lost, and the peers
    ///     do not notice
    public void crash(boolean power) {
        var ended = running;
        if (ended == null) return;
        var world = environment.world();
        world.note(index, power ? "loses power" : "is killed", null, 0);
        world.counts().count(power ? FaultCounts.Kind.POWER_LOSSES : FaultCounts.Kind.CRASHES);
        running = null;
        clock.processEnded();
        ended.end(power);
        if (power)
            disks.losePower();
        else
            disks.processDied();
        var told = List.copyOf(onDeath);
        onDeath.clear();
        told.forEach(Runnable::run);
        afterDeath.run();
    }

    /// Sets a listener for the end of every process.
    public void afterDeath(Runnable listener) {
        afterDeath = listener;
    }

    /// Adds a listener for the end of the current process.
    public void onDeath(Runnable listener) {
        onDeath.add(listener);
    }

    public void stopFor(long nanos) {
        if (running == null) return;
        running.loop.stopUntil(environment.world().now() + nanos);
    }

    /// The process runs for a fifth of the time only.
    void starve(long until, BooleanSupplier ended) {
        var world = environment.world();
        if (running == null || world.now() >= until || ended.getAsBoolean()) return;
        stopFor(STARVED_PERIOD * 4 / 5);
        world.after(STARVED_PERIOD, () -> starve(until, ended));
    }

    /// An operator changes the clock.
    public void setWallClock(long offMillis) {
        clock.setWall(offMillis);
    }

    public void jumpClock(long nanos) {
        clock.jump(nanos);
    }

    public boolean isStopped() {
        return running != null && environment.world().now() < running.loop.stoppedUntil();
    }

    /// Runs a task on the loop of the running process, if there is one.
    public void onLoop(Task task) {
        var present = running;
        if (present != null) present.loop.execute(() -> task.run(present.node));
    }

    /// A task with a node, on its loop.
    @FunctionalInterface
    public interface Task {
        void run(Node node);
    }

    public void transfer() {
        transfer(null);
    }

    /// @param to null for the best successor
    public void transfer(@Nullable NodeId to) {
        onLoop(node -> {
            if (isReady() && node.raft().leads()) {
                environment.world().counts().count(FaultCounts.Kind.TRANSFERS);
                node.transfer(to, Duration.ofSeconds(1), done -> {
                    if (done)
                        environment.world().counts().count(FaultCounts.Kind.HANDED_OVER);
                });
            }
        });
    }

    /// Returns the node's [Raft], for use between turns; null if the node is not ready.
    public @Nullable Raft raft() {
        return isReady() && running != null ? running.node.raft() : null;
    }

    /// Whether this node knows that the other one was alive a moment ago.
    public boolean hears(SimulatedNode other) {
        return running != null && running.node.store().cluster().members().stream()
                .anyMatch(peer -> peer.member().id().equals(other.id()) && peer.sinceHeard() != null
                        && peer.sinceHeard().toMillis() < 200);
    }

    /// Whether the process has ended, or has begun to close its node.
    public boolean isClosed() {
        return running == null || running.node.isClosed();
    }

    public boolean leads() {
        var raft = raft();
        return raft != null && raft.leads();
    }

    /// Returns the monotonic clock of the running process.
    public long nanoTime() {
        return running == null ? 0 : running.loop.nanoTime();
    }

    public int rulesVersion() {
        return running == null ? 0 : running.storage.metadata().version();
    }

    /// See [SimulatedProcess#tableReplacements].
    public long tableReplacements() {
        return running == null ? 0 : running.tableReplacements;
    }

    public boolean hasWrongTables() {
        return running != null && running.corruptible.get(CorruptibleStorage.WRONG) != null;
    }

    /// Returns a view of the tables; null if the node is down.
    public @Nullable View view() {
        return running == null ? null : running.corruptible.view();
    }

    /// The content of the tables as one number.
    public long digest() {
        if (running == null) return 0;
        try (var view = running.corruptible.view()) {
            return view.digest() * 31 + view.revision().number();
        }
    }
}
