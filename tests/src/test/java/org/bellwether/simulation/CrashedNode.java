package org.bellwether.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Command;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.log.LogConfig;
import org.bellwether.node.config.JoinRecord;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.raft.Membership;
import org.bellwether.simulation.cluster.BinaryVersions;
import org.bellwether.simulation.cluster.SimulatedNetwork;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.invariants.Invariants;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.NodeDisks;
import org.bellwether.simulation.world.SimulatedDisk;
import org.bellwether.simulation.world.SimulatedLoop;
import org.bellwether.simulation.world.Trace;
import org.bellwether.simulation.world.World;

/// The data of a simulated node after crashes and power failures under load.
///
/// @param log          the files of its log
/// @param tables       the files of its tables
/// @param acknowledged the writes that this node acknowledged as the leader; none was overwritten later
record CrashedNode(Map<String, byte[]> log, Map<String, byte[]> tables,
        NavigableMap<Bytes, Bytes> acknowledged) {
    private static final int VALUE_BYTES = 2_000;
    private static final int WRITES_AT_ONCE = 32;
    /// More than the size of the log, to read it at once.
    private static final int WRITES = 1_000;
    private static final int LIVES = 4;
    private static final MaintenanceConfig SAVES_OFTEN = new MaintenanceConfig(32 << 10,
            Duration.ofMillis(100), 0, Duration.ZERO, 256 << 10, Duration.ofMillis(100), 4 << 10,
            0);
    private static final int DELETED_AT_ONCE = 4;
    /// Few enough for a small memory.
    private static final int KEPT = 60;

    /// With an odd seed, tables are saved often, and memory is so small that keys must be deleted.
    ///
    /// @param alone whether it is the only node of its cluster; else one of three, of which some entries may not be committed
    static CrashedNode of(long seed, boolean alone) {
        return new Run(seed, alone ? 1 : 3).run();
    }

    /// Writes the files as the data directory of a node.
    void export(Path dir) throws IOException {
        write(log, dir.resolve("log"));
        if (!tables.isEmpty()) write(tables, dir.resolve("tables"));
    }

    private static void write(Map<String, byte[]> files, Path directory) throws IOException {
        Files.createDirectories(directory);
        for (var file : files.entrySet())
            Files.write(directory.resolve(file.getKey()), file.getValue());
    }

    private static final class Run {
        private final Chance chance;
        private final World world = new World(new Trace(100, false));
        private final List<SimulatedNode> nodes = new ArrayList<>();
        private final List<NavigableMap<Bytes, Bytes>> acknowledged = new ArrayList<>();
        private int written;

        Run(long seed, int count) {
            this.chance = new Chance(seed);
            var plan = SimulationPlan.of(chance.split(), Wiring.REAL.scenario());
            var cluster = new ClusterId(new UUID(seed, 1));
            var ids = new NodeId[count];
            var members = new ArrayList<Member>();
            for (int i = 0; i < count; i++) {
                ids[i] = new NodeId(new UUID(seed, 100 + i));
                members.add(new Member(ids[i], "n" + (i + 1), true,
                        new Address("10.0.0." + (i + 1), 7501),
                        new Address("10.0.0." + (i + 1), 7401)));
            }
            var founding = new Membership(cluster, members).bootstrapEntry();
            var network = new SimulatedNetwork(world, chance.split(),
                    new SimulatedNetwork.Weather(0, 0, 0, 500), ids);
            // With the defaults, nothing is saved in such a short time, and the log is not compacted.
            var upkeep = seed % 2 == 0 ? MaintenanceConfig.DEFAULT : SAVES_OFTEN;
            var site = new SimulatedNode.Environment(world, network,
                    new Invariants(world, ids, count, List.of(founding), false),
                    seed % 2 == 0
                            ? Wiring.REAL
                            : Wiring.REAL.withStorages((_, tables) -> new SmallHeap(tables, world)),
                    plan.config(),
                    upkeep, plan.limits(), new LogConfig(256 << 10, 4096, 64 << 10),
                    BinaryVersions.NEWEST, () -> ids[0]);
            for (int i = 0; i < count; i++) {
                var clock = new SimulatedLoop.Clock(world, 1000, World.SECOND);
                var node = new SimulatedNode(site, i, cluster, chance.split(),
                        new NodeDisks(new SimulatedDisk(world, chance.split(), i, 100),
                                new SimulatedDisk(world, chance.split(), i, 100)),
                        clock);
                node.bootstrap(JoinRecord.of(members.get(i)), List.of(founding));
                nodes.add(node);
                acknowledged.add(new TreeMap<>());
            }
        }

        CrashedNode run() {
            for (var node : nodes)
                node.start();
            for (int client = 0; client < WRITES_AT_ONCE; client++)
                write();
            for (int life = 1; life <= LIVES; life++) {
                while (written < WRITES * life / LIVES && world.violation() == null)
                    world.runUntil(world.now() + chance.between(1, 20) * World.MILLI);
                for (var node : nodes)
                    node.crash(chance.percent(60));
                if (life == LIVES) break;
                for (var node : nodes)
                    node.start();
            }
            if (world.violation() != null) throw new AssertionError(world.violation());
            int most = 0;
            for (int i = 0; i < nodes.size(); i++) {
                if (acknowledged.get(i).size() > acknowledged.get(most).size()) most = i;
            }
            var disks = nodes.get(most).disks();
            return new CrashedNode(disks.log().copy(), disks.tables().copy(),
                    acknowledged.get(most));
        }

        /// Deletes a few keys. A node without free memory still accepts that.
        private void makeRoom(SimulatedNode node) {
            var known = acknowledged.get(node.index());
            for (int i = 0; i < DELETED_AT_ONCE && known.size() > KEPT; i++) {
                // From now on the state of this key is unknown.
                var key = known.pollFirstEntry().getKey();
                node.onLoop(it -> it.store().write(new Command.Delete(key), Duration.ofSeconds(1),
                        outcome -> {
                            if (outcome instanceof Outcome.Refused refused)
                                world.violated("a delete was refused: " + refused.why());
                        }));
            }
            world.after(5 * World.MILLI, this::write);
        }

        /// Each write has its own key, so that no later write hides a lost one.
        private void write() {
            var to = nodes.stream().filter(SimulatedNode::leads).findFirst();
            if (to.isEmpty() || !to.get().isReady()) {
                world.after(5 * World.MILLI, this::write);
                return;
            }
            var node = to.get();
            int life = node.starts();
            var key = Bytes.utf8("key%07d".formatted(written++));
            var value = new byte[chance.between(1, VALUE_BYTES)];
            value[0] = (byte) written;
            boolean[] over = {false};
            node.onLoop(it -> it.store().write(new Command.Put(key, Bytes.wrap(value)),
                    Duration.ofSeconds(1), outcome -> {
                        if (over[0]) return;
                        over[0] = true;
                        boolean led = node.leads() && node.starts() == life;
                        if (led && outcome instanceof Outcome.Applied)
                            acknowledged.get(node.index()).put(key, Bytes.wrap(value));
                        if (outcome instanceof Outcome.Refused(Refusal.StorageFull _))
                            makeRoom(node);
                        else
                            world.after(0, this::write);
                    }));
            // The process may have crashed.
            world.after(2 * World.SECOND, () -> {
                if (over[0]) return;
                over[0] = true;
                write();
            });
        }
    }
}
