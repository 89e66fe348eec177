package org.bellwether.resp;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Limits;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.StoreFutures;
import org.bellwether.archive.exporting.Exports;
import org.bellwether.disk.FolderDisk;
import org.bellwether.frontend.connections.SocketLoops;
import org.bellwether.frontend.loop.EventLoops;
import org.bellwether.frontend.security.ClusterSecurity;
import org.bellwether.legacy.LegacyRules;
import org.bellwether.log.Identity;
import org.bellwether.log.LogConfig;
import org.bellwether.log.SegmentedLog;
import org.bellwether.machine.Machine;
import org.bellwether.node.Node;
import org.bellwether.node.NodeParts;
import org.bellwether.node.ReplaceableParts;
import org.bellwether.node.TableWatch;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.JoinRecord;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.Platform;
import org.bellwether.node.loop.ThreadLoop;
import org.bellwether.raft.Membership;
import org.bellwether.redis.RedisCommands;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.resp.session.RespNode;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Storage;
import org.bellwether.testing.Await;
import org.bellwether.transport.MemoryNetwork;

/// A node with a real log on a real disk, and a port for Redis clients. It is the leader of a cluster of one node.
public final class RealNode implements AutoCloseable {
    /// Whether nodes start with `redeliver-all yes`, which must change no reply.
    public static final boolean REDELIVERS_ALL = Boolean.getBoolean("bellwether.redeliver.all");
    private static final LogConfig LOG = new LogConfig(1 << 20, 0, 1 << 18);
    private static final NodeId SELF = new NodeId(new UUID(0, 1));

    private final EventLoops loops = EventLoops.open("resp-test", 1);
    private final ExecutorService disk = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("disk").daemon().factory());
    private final FolderDisk folder;
    private final Node node;
    private final RespServer server;
    final Address address;

    public RealNode(Path dir) throws Exception {
        this(dir, new MemoryStorage());
    }

    RealNode(Path dir, Storage tables) throws Exception {
        this(dir, tables, SocketLoops.count());
    }

    RealNode(Path dir, Storage tables, int socketLoops) throws Exception {
        folder = new FolderDisk(dir);
        var self = new Member(SELF, "n1", true, new Address("memory", 1),
                new Address("127.0.0.1", 1));
        var membership = new Membership(new ClusterId(new UUID(0, 2)), List.of(self));
        var identity = new Identity(SELF, membership.cluster());
        SegmentedLog.create(folder, LOG, identity, membership.bootstrapEntry());
        var eventLoop = loops.next();
        var loop = new ThreadLoop(eventLoop);
        var halted = new CompletableFuture<Throwable>();
        var random = new SplittableRandom();
        node = new Node(new NodeParts(
                new NodeSettings(identity, JoinRecord.of(self), ClusterConfig.DEFAULT,
                        MaintenanceConfig.DEFAULT, Limits.DEFAULT),
                new Platform(loop, disk, disk, random::nextInt, System::currentTimeMillis,
                        () -> new NodeId(UUID.randomUUID())),
                new SegmentedLog(folder, LOG, identity),
                new LocalState(new Machine(tables, RedisCommands.ALL, LegacyRules.ALL), tables),
                new MemoryNetwork(Limits.DEFAULT).transport(SELF, loop), halted::complete,
                (_, _) -> "nowhere",
                LegacyRules.ALL, ReplaceableParts.standard()));
        var scripts = new RespScripts(node.store(), ClusterSecurity.alwaysOpen(eventLoop));
        node.runScripts(scripts);
        var backend = new RespBackend(
                new RespNode(node.store(), node.store(), node.store(), eventLoop,
                        new SplittableRandom()),
                scripts);
        node.onTick(_ -> backend.node().onTick());
        backend.node().setRedelivery(node.redelivery());
        backend.node().setExports(new Exports(loop, node.store()::watchTables));
        server = new RespServer(
                backend,
                "test",
                RespConfig.DEFAULT.withFlush());
        eventLoop.execute(backend::start);
        var started = new CompletableFuture<Void>();
        var _ = halted.thenAccept(started::completeExceptionally);
        loop.execute(() -> node.start(() -> started.complete(null)));
        started.get(FakeNode.HANG.toSeconds(), TimeUnit.SECONDS);
        address = server.bind(new Address("127.0.0.1", 0), loops.openSockets(socketLoops));
        var store = new StoreFutures(node.store(), loop, Runnable::run);
        Await.eagerly("a leader that is ready", () -> {
            var view = store.node().join();
            return view.leads() && view.notReady() == null;
        });
        if (REDELIVERS_ALL) {
            var edit = new SettingsEdit(Map.of(Setting.REDELIVER_ALL, "yes"));
            Await.eagerly("redelivery",
                    () -> store.write(edit, FakeNode.HANG).join() instanceof Outcome.Applied);
        }
    }

    long refusedWrites() {
        return CompletableFuture
                .supplyAsync(() -> server.clientPort().refusedWrites().count(), loops.next())
                .join();
    }

    /// Returns the size of the replies that the loops of the sockets have written.
    long batchedBytes() {
        return server.state().counters().batchedBytes.sum();
    }

    Executor loop() {
        return loops.next();
    }

    TableWatch watchTables() {
        return node.store().watchTables();
    }

    public RespClient connect() throws IOException {
        return new RespClient(address);
    }

    @Override
    public void close() throws Exception {
        var closed = new CompletableFuture<Void>();
        loops.next().execute(() -> {
            node.close(() -> closed.complete(null));
            server.close();
        });
        closed.get(FakeNode.HANG.toSeconds(), TimeUnit.SECONDS);
        loops.close();
        disk.shutdown();
        folder.close();
    }

    boolean hasReplicatedScript() {
        return CompletableFuture.supplyAsync(() -> {
            var stored = node.store().scriptsAfter(0, 0);
            return stored != null && stored.content().length() > 1_000;
        }, loops.next()).join();
    }
}
