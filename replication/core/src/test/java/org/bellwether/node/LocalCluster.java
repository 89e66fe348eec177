package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Placement;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.contract.ClusterEvent;
import org.bellwether.contract.NodeView;
import org.bellwether.contract.StoreFutures;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.fields.CommandCodec;
import org.bellwether.log.Identity;
import org.bellwether.log.LogConfig;
import org.bellwether.log.SegmentedLog;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.call.NoCalls;
import org.bellwether.node.FaultyStorage.CommitFault;
import org.bellwether.node.checksums.WrongTablesArchive;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.JoinRecord;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.Platform;
import org.bellwether.node.extension.ExtensionParts;
import org.bellwether.node.extension.NodeExtension;
import org.bellwether.node.loop.GuardedLoop;
import org.bellwether.node.loop.NodeThread;
import org.bellwether.node.loop.RealTime;
import org.bellwether.node.loop.TestTime;
import org.bellwether.node.loop.ThreadLoop;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Position;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.TableChecksum;
import org.bellwether.transport.MemoryNetwork;
import org.jspecify.annotations.Nullable;

/// Nodes in one process, with real logs on disk. Messages go through memory.
///
/// Unless they are given another [TestTime], they have real threads and the real clock. A test needs
/// those only for sockets, or for races between threads. Other tests use a [VirtualCluster].
public sealed class LocalCluster implements AutoCloseable permits VirtualCluster {
    public static final Duration TIMEOUT = Duration.ofSeconds(20);
    /// The default timing. A stalled machine does not reach its election timeout, so a test that waits
    /// for that timeout chooses another.
    public static final ClusterConfig STEADY = ClusterConfig.DEFAULT
            .withElectionTimeout(Duration.ofSeconds(15));
    /// The key and the value of the write in a cluster whose version is below the floor.
    public static final Bytes OLD_KEY = Bytes.utf8("old");
    static final long WALL_ORIGIN = 1_700_000_000_000L;
    private static final long SEED = Long.getLong("bellwether.seed", 1);
    private static final LogConfig LOG_CONFIG = new LogConfig(1 << 20, 0, 1 << 18);

    private final MemoryNetwork network = new MemoryNetwork(Limits.DEFAULT);
    private final Path directory;
    private final CallTable calls;
    private final TestTime time;
    private final SplittableRandom seeds;
    private final Function<ExtensionParts, NodeExtension> extensions;
    private final ClusterConfig config;
    private final MaintenanceConfig maintenance;
    private final Membership membership;
    /// How far the wall clock of all nodes is ahead of the monotonic clock.
    private final AtomicLong wallAheadMillis = new AtomicLong();
    private final AtomicInteger ids = new AtomicInteger(100);
    private final List<RunningNode> running = new ArrayList<>();
    /// Version of the state machine for nodes that are started later.
    public int machineVersion;
    /// The heap that later nodes assume. It allows writes of 128 MiB, which fit the heap of a test.
    long heapBytes = 2L << 30;

    /// Called for each node before it starts.
    public volatile Consumer<RunningNode> beforeStart = _ -> {
    };
    volatile CommitFault initialCommitFault = CommitFault.NONE;
    public volatile WrongTablesArchive wrongTablesArchive = (_, _) -> "nowhere";

    public final class RunningNode {
        public final Member self;
        public final TestTime time = LocalCluster.this.time;
        public final NodeThread loop;
        final NodeThread diskThread;
        public final NodeThread background;
        final DirectoryDisk tables;
        final DirectoryDisk directoryDisk;
        final FaultyDisk disk;
        public final FaultyStorage storage;
        public final FaultyTransport transport;
        public final Node node;
        public final Machine machine;
        public final TestStore store;
        public final CompletableFuture<Throwable> halted = time.newFuture();

        RunningNode(JoinRecord joinRecord) throws Exception {
            this.self = joinRecord.self();
            this.loop = time.newLoop(self.name());
            this.diskThread = time.newWorker(self.name() + "-disk");
            this.background = time.newWorker(self.name() + "-background");
            this.directoryDisk = new DirectoryDisk(directory.resolve(self.name()));
            this.tables = new DirectoryDisk(directory.resolve(self.name()).resolve("tables"));
            boolean syncs = time instanceof RealTime;
            this.disk = new FaultyDisk(directoryDisk, syncs);
            var identity = new Identity(self.id(), membership.cluster());
            if (!SegmentedLog.exists(disk)) {
                SegmentedLog.create(disk, LOG_CONFIG, identity, membership.bootstrapEntry());
            }
            this.storage = new FaultyStorage(
                    new MemoryStorage(syncs ? tables : new FaultyDisk(tables, false), heapBytes),
                    initialCommitFault);
            this.transport = new FaultyTransport(network.transport(self.id(), loop));
            var random = seeds.split();
            this.machine = new Machine(storage, calls, machineVersion,
                    Limits.DEFAULT);
            this.node = new Node(
                    new NodeParts(
                            new NodeSettings(identity, joinRecord, config, maintenance,
                                    Limits.DEFAULT, heapBytes),
                            new Platform(loop, reporting(diskThread), reporting(background),
                                    random::nextInt,
                                    LocalCluster.this::wallMillis, LocalCluster.this::newId),
                            new SegmentedLog(disk, LOG_CONFIG, identity),
                            new LocalState(
                                    machine,
                                    storage),
                            transport, halted::complete,
                            (view, head) -> wrongTablesArchive.keep(view, head),
                            replaceableParts()),
                    extensions);
            this.store = new TestStore(new StoreFutures(node.store(), loop, Runnable::run), time);
            node.runScripts(ScriptExecutionTest::run);
            beforeStart.accept(this);
            CompletableFuture<Boolean> started = request(
                    done -> node.start(() -> done.accept(true)));
            var _ = halted.thenAccept(started::completeExceptionally);
            started.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        /// Starts something on the loop that gives its result to a callback.
        public <T extends @Nullable Object> CompletableFuture<T> request(
                Consumer<Consumer<T>> start) {
            CompletableFuture<T> result = time.newFuture();
            new GuardedLoop(loop, result::completeExceptionally)
                    .execute(() -> start.accept(result::complete));
            return result;
        }

        /// Returns the answer to a question that runs on the loop.
        public <T extends @Nullable Object> T ask(Supplier<T> question) {
            return this.<T>request(answer -> answer.accept(question.get())).join();
        }

        /// Begins to close the node, and leaves its threads running.
        public CompletableFuture<Boolean> beginClose() {
            return request(done -> node.close(() -> done.accept(true)));
        }

        /// Adds a row that no command wrote, as if a command was applied wrongly.
        public void addWrongRow() {
            addWrongRow(true);
        }

        /// Adds a row that the checksum does not contain, as if a row was corrupted on disk.
        void addWrongRowKeepingChecksum() {
            addWrongRow(false);
        }

        private void addWrongRow(boolean updateChecksum) {
            ask(() -> {
                try (var restore = storage.restore(); var all = storage.view()) {
                    var sum = new TableChecksum.Sum();
                    all.scan(Bytes.EMPTY, (key, value) -> {
                        restore.put(key, value);
                        return sum.visit(key, value);
                    });
                    var key = Bytes.utf8("~wrong");
                    var value = new Versioned(key, new Revision(1), new Revision(1), 1);
                    restore.put(key, value);
                    sum.add(key, value);
                    var metadata = storage.metadata();
                    var checksum = updateChecksum ? sum.checksum() : metadata.checksum();
                    restore.finish(metadata.withChecksum(checksum), storage.origin());
                    storage.install(restore);
                }
                return true;
            });
        }

        public void flush() {
            try (var view = ask(storage::view)) {
                time.<Long>newFuture().completeAsync(() -> storage.flush(view), background).join();
            }
        }

        public CommitMetadata metadata() {
            return ask(storage::metadata);
        }

        public List<ClusterEvent> events(ClusterEvent.Kind kind) {
            return store.events(0).join().stream().filter(event -> event.kind() == kind).toList();
        }

        public NodeView view() {
            return store.node().join();
        }

        /// Returns null if this node knows no leader.
        @Nullable
        NodeId knownLeader() {
            var leader = view().leader();
            return leader == null ? null : leader.id();
        }

        long lastIndex() {
            return ask(() -> node.raft().last().index());
        }

        /// Stops the disk of the log until the result is counted down.
        public CountDownLatch holdDisk() {
            return diskThread.hold();
        }

        public void stop() throws Exception {
            running.remove(this);
            beginClose().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            loop.close();
            diskThread.close();
            background.close();
            directoryDisk.close();
            tables.close();
        }
    }

    public LocalCluster(Path directory, int nodes) throws Exception {
        this(directory, nodes, STEADY);
    }

    public LocalCluster(Path directory, CallTable calls, int nodes) throws Exception {
        this(directory, calls, nodes, STEADY, MaintenanceConfig.DEFAULT,
                RulesVersion.NEWEST);
    }

    public LocalCluster(Path directory, int nodes, ClusterConfig config) throws Exception {
        this(directory, nodes, config, MaintenanceConfig.DEFAULT);
    }

    public LocalCluster(Path directory, int nodes, ClusterConfig config,
            MaintenanceConfig maintenance)
            throws Exception {
        this(directory, nodes, config, maintenance, RulesVersion.NEWEST);
    }

    public LocalCluster(Path directory, int nodes, ClusterConfig config,
            MaintenanceConfig maintenance,
            int machineVersion) throws Exception {
        this(directory, NoCalls.TABLE, nodes, config, maintenance, machineVersion);
    }

    public LocalCluster(Path directory, CallTable calls, int nodes, ClusterConfig config,
            MaintenanceConfig maintenance, int machineVersion) throws Exception {
        this(directory, calls, nodes, config, maintenance, machineVersion, ThreadLoop::new);
    }

    public LocalCluster(Path directory, CallTable calls, int nodes, ClusterConfig config,
            MaintenanceConfig maintenance, int machineVersion, Function<String, ThreadLoop> loops)
            throws Exception {
        this(directory, calls, nodes, config, maintenance, machineVersion, loops,
                _ -> NodeExtension.NONE);
    }

    /// @param loops returns the loop for the node with a name
    public LocalCluster(Path directory, CallTable calls, int nodes, ClusterConfig config,
            MaintenanceConfig maintenance, int machineVersion, Function<String, ThreadLoop> loops,
            Function<ExtensionParts, NodeExtension> extensions) throws Exception {
        this(directory, calls, nodes, config, maintenance, machineVersion, new RealTime(loops),
                extensions);
    }

    public LocalCluster(Path directory, CallTable calls, int nodes, ClusterConfig config,
            MaintenanceConfig maintenance, int machineVersion, TestTime time,
            Function<ExtensionParts, NodeExtension> extensions) throws Exception {
        this.extensions = extensions;
        this.time = time;
        this.seeds = new SplittableRandom(SEED + time.nanoTime());
        wallAheadMillis.set(WALL_ORIGIN - monotonicMillis());
        this.calls = calls;
        this.machineVersion = machineVersion;
        this.directory = directory;
        this.config = config;
        this.maintenance = maintenance;
        var members = new ArrayList<Member>();
        for (int i = 1; i <= nodes; i++) {
            members.add(new Member(new NodeId(new UUID(7, i)), "n" + i, true,
                    new Address("memory", i), new Address("memory", 100 + i)));
        }
        this.membership = new Membership(new ClusterId(new UUID(1, 2)), members);
        for (var member : members) {
            if (machineVersion < RulesVersion.FLOOR)
                createOldLog(member);
            else
                start(member);
        }
    }

    /// Shows the failures of a worker's tasks to [NoBrokenInvariants].
    private static Executor reporting(NodeThread worker) {
        return new GuardedLoop(worker, failure -> Thread.currentThread()
                .getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure));
    }

    private ReplaceableParts replaceableParts() {
        var usual = ReplaceableParts.standard();
        return new ReplaceableParts(usual.raftFactory(), usual.checksumQuorum(), usual.lease(),
                usual.writeOrder(), usual.safeguards(), usual.voters(), time.slicing(),
                usual.checks());
    }

    private void createOldLog(Member member) throws IOException {
        var now = new Stamp(wallMillis(), machineVersion < RulesVersion.V4 ? 0 : wallMillis());
        var put = CommandCodec.encode(new Command.Put(OLD_KEY, OLD_KEY));
        try (var disk = new DirectoryDisk(directory.resolve(member.name()))) {
            SegmentedLog.create(disk, LOG_CONFIG, new Identity(member.id(), membership.cluster()),
                    List.of(membership.bootstrapEntry(),
                            Entry.of(new Position(1, 2), Entry.Kind.COMMANDS,
                                    Payload.upgrade(machineVersion, now)),
                            Entry.of(new Position(1, 3), Entry.Kind.COMMANDS,
                                    Payload.of(now, List.of(put)))));
        }
    }

    public List<Member> founders() {
        return membership.members();
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(time.nanoTime());
    }

    public long wallMillis() {
        return monotonicMillis() + wallAheadMillis.get();
    }

    /// Sets the wall clock of all nodes forward, or back if the time is negative.
    public void moveWallClock(Duration by) {
        wallAheadMillis.addAndGet(by.toMillis());
    }

    private NodeId newId() {
        return new NodeId(new UUID(7, ids.incrementAndGet()));
    }

    /// Adds a node that joins through this one.
    public RunningNode join(RunningNode at, String name) throws Exception {
        return join(at, name, Placement.NONE);
    }

    public RunningNode join(RunningNode at, String name, Placement placement) throws Exception {
        int port = ids.incrementAndGet();
        var join = new Command.Join(new UUID(8, port), name, new Address("memory", port),
                new Address("memory", 1000 + port), !placement.duty().mayVote());
        var answer = assertInstanceOf(Outcome.Applied.class,
                at.store.write(join, TIMEOUT).join());
        var joined = assertInstanceOf(Result.Joined.class, answer.result());
        assertArrayEquals(membership.encode(), joined.bootstrap().array());
        var self = joined.members().stream()
                .filter(member -> member.id().equals(joined.node())).findFirst().orElseThrow();
        return start(new JoinRecord(self.withPlacement(placement), joined.members()));
    }

    public RunningNode start(Member member) throws Exception {
        return start(JoinRecord.of(member));
    }

    private RunningNode start(JoinRecord joinRecord) throws Exception {
        var started = new RunningNode(joinRecord);
        running.add(started);
        return started;
    }

    public List<RunningNode> nodes() {
        return List.copyOf(running);
    }

    /// See [TestTime#await].
    public void await(String what, BooleanSupplier condition) {
        time.await(what, condition);
    }

    /// See [TestTime#newFuture].
    public <T extends @Nullable Object> CompletableFuture<T> newFuture() {
        return time.newFuture();
    }

    public RunningNode leader() {
        await("a leader", () -> running.stream().anyMatch(each -> each.view().leads()));
        return running.stream().filter(each -> each.view().leads()).findFirst().orElseThrow();
    }

    public RunningNode replica() {
        var leader = leader();
        return running.stream().filter(each -> each != leader).findFirst().orElseThrow();
    }

    public void awaitReady() {
        await("every node ready",
                () -> running.stream().allMatch(each -> each.view().notReady() == null));
    }

    @Override
    public void close() throws Exception {
        for (var each : nodes())
            each.stop();
    }
}
