package org.bellwether.simulation.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.bellwether.api.Command;
import org.bellwether.api.NodeId;
import org.bellwether.simulation.invariants.Invariants;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.SimulatedDisk;
import org.bellwether.simulation.world.World;

/// Injects random faults, as the seed decides: one after the other, often several at a time, and
/// half of them on the leader. Dead nodes restart after a while.
public final class FaultInjector {
    private static final int DAY_MILLIS = 24 * 60 * 60 * 1000;

    /// Longer than a leader counts a silent node as alive.
    private static final long DOWN_BEFORE_WIPE_MIN = 600 * World.MILLI;

    private static final int RESTORE_TRIES = 8;
    private static final int BLACKOUT_PERCENT = 20;
    private static final List<Fault> DURING_WRITE = List.of(Fault.KILL, Fault.POWER_LOSS,
            Fault.CLOSE_LINK, Fault.FULL_DISK, Fault.FAIL_SYNC);

    private final World world;
    private final Chance chance;
    private final SimulatedNetwork network;
    private final List<SimulatedNode> nodes;
    private final List<Fault> enabledFaults = new ArrayList<>();
    private final long meanNanosBetween;
    private boolean started;
    private boolean over;
    private int votersToCrash;
    private boolean attackNextLeader;
    private boolean quickRestart;
    private boolean corrupted;
    private final Invariants invariants;
    private final DiskCorruption corruption;
    private final Set<SimulatedNode> joining = new LinkedHashSet<>();
    /// Nodes that stay down until their disk was replaced.
    private final Set<SimulatedNode> heldDown = new LinkedHashSet<>();
    /// Former IDs of wiped nodes that may still be members.
    private final Set<NodeId> wiped = new LinkedHashSet<>();

    enum Fault {
        KILL(8), STOP(3), POWER_LOSS(8), ALL_DOWN(2), PAUSE(5), STALL(4), ISOLATE(5), SPLIT(4), //
        ONE_WAY(4), CLOSE_LINK(5), FAIL_SYNC(2), FAIL_WRITE(2), HANG_DISK(3), SLOW_DISK(
                3), FULL_DISK(3), //
        JUMP_CLOCK(2), TRANSFER(5), CRASH_AFTER_VOTE(5), ATTACK_NEW_LEADER(5), JOIN(8), LEASE_READS(
                4), //
        REMOVE(3), VOTERS(4), CORRUPT_TABLES(3), SET_WALL_CLOCK(3), WIPE(4), RESTORE_DISKS(4), //
        CONGEST_TABLES(4), SLOW_COMMITS(4), SLOW_PROCESSOR(3), REPORT_LATE(3), //
        SLOW_LINKS(4), BREAK_LINK(3), BAD_BLOCK(4), CORRUPT_TABLE_FILE(4), CORRUPT_LOG(3);

        private final int weight;

        Fault(int weight) {
            this.weight = weight;
        }
    }

    public FaultInjector(World world, Chance chance, SimulatedNetwork network,
            List<SimulatedNode> nodes,
            Invariants invariants, DiskCorruption corruption, long meanNanosBetween) {
        invariants.watch(this::voted, this::elected);
        invariants.watchTruncations(this::truncates);
        this.world = world;
        this.invariants = invariants;
        this.chance = chance;
        this.network = network;
        this.nodes = nodes;
        this.meanNanosBetween = meanNanosBetween;
        this.corruption = corruption;
        // Each run uses a random part of the faults; otherwise the harshest ones would hide the
        // effects of the others.
        for (var fault : Fault.values()) {
            if (chance.percent(60)) {
                for (int i = 0; i < fault.weight; i++)
                    enabledFaults.add(fault);
            }
        }
    }

    /// Leaves out the faults that could make a wrong minority of clocks a majority.
    public void keepVotersAndClocks() {
        enabledFaults.removeAll(EnumSet.of(Fault.JUMP_CLOCK, Fault.SET_WALL_CLOCK, Fault.REMOVE,
                Fault.VOTERS, Fault.WIPE, Fault.CORRUPT_LOG));
        enabledFaults.addAll(Collections.nCopies(Fault.KILL.weight, Fault.ALL_DOWN));
    }

    public void start() {
        started = true;
        for (var node : nodes)
            node.afterDeath(() -> died(node));
        scheduleNext();
    }

    /// Kills a node that has just voted. It restarts before the election is over.
    private void voted(int node) {
        if (over || votersToCrash == 0) return;
        votersToCrash--;
        boolean power = chance.percent(50);
        world.after(chance.between(0, World.MILLI), () -> {
            quickRestart = true;
            nodes.get(node).crash(power);
            quickRestart = false;
        });
    }

    /// A copy of the data directory is most valuable just before a truncation: its log ends with
    /// entries that no majority ever had.
    private void truncates(int node) {
        if (!started || over) return;
        if (!enabledFaults.contains(Fault.RESTORE_DISKS) || chance.percent(70)) return;
        var copy = nodes.get(node).copyDisks();
        if (copy != null) restoreSoon(nodes.get(node), copy, RESTORE_TRIES);
    }

    /// Kills or isolates a new leader while the first entries of its term are replicated.
    private void elected(int node) {
        if (over || !attackNextLeader) return;
        attackNextLeader = chance.percent(50);
        boolean dies = chance.percent(60);
        world.after(chance.between(0, 12 * World.MILLI), () -> {
            if (over) return;
            if (dies)
                nodes.get(node).crash(chance.percent(50));
            else
                partition(Fault.ISOLATE, node);
        });
    }

    /// A write of many blocks or pieces takes only milliseconds, so a fault at a random time would rarely meet it.
    public void largeWriteBegins() {
        if (!started || !chance.percent(10)) return;
        var fault = DURING_WRITE.get(chance.below(DURING_WRITE.size()));
        world.after(chance.between(0, 12 * World.MILLI), () -> {
            if (!over) inject(fault);
        });
    }

    private void died(SimulatedNode node) {
        if (!node.isMember() || heldDown.contains(node)) return;
        long delay = quickRestart
                ? chance.between(0, 4 * World.MILLI)
                : over
                        ? chance.between(5 * World.MILLI, 50 * World.MILLI)
                        : chance.between(5 * World.MILLI,
                                (chance.percent(15) ? 5_000 : 1_200) * World.MILLI);
        world.after(delay, node::start);
        if (nodes.stream().noneMatch(SimulatedNode::isUp))
            world.counts().count(FaultCounts.Kind.ALL_DOWN);
    }

    private void scheduleNext() {
        world.after(chance.untilNext(meanNanosBetween), () -> {
            if (over || enabledFaults.isEmpty()) return;
            inject(enabledFaults.get(chance.below(enabledFaults.size())));
            scheduleNext();
        });
    }

    private void inject(Fault fault) {
        var victim = victim();
        world.note(victim.index(), "fault", fault, fault.weight);
        switch (fault) {
            case KILL -> victim.crash(false);
            case STOP -> victim.stopGracefully();
            case POWER_LOSS -> victim.crash(true);
            case ALL_DOWN -> {
                boolean power = chance.percent(60);
                nodes.forEach(node -> node.crash(power));
            }
            case PAUSE -> {
                world.counts().count(FaultCounts.Kind.PAUSES);
                long nanos = chance.between(20 * World.MILLI, 1_500 * World.MILLI);
                victim.stopFor(nanos);
                sometimesBlackOut(nanos, FaultCounts.Kind.BLACKOUTS_IN_PAUSE);
            }
            case STALL -> stall(victim);
            case ISOLATE, SPLIT, ONE_WAY -> partition(fault, victim.index());
            case CLOSE_LINK -> {
                int other = chance.below(nodes.size());
                if (other != victim.index())
                    network.closeLink(victim.index(), other, chance.percent(40));
            }
            case FAIL_SYNC -> {
                logOrTables(victim).failSync(chance.below(10));
            }
            case FAIL_WRITE -> {
                logOrTables(victim).failWrite(chance.below(10));
            }
            case HANG_DISK -> hangDisks(victim);
            case SLOW_DISK -> slowDisks(victim);
            case SLOW_LINKS -> slowLinks(victim.index());
            case BREAK_LINK -> breakLink(victim.index());
            case FULL_DISK -> fill(victim);
            case JUMP_CLOCK -> {
                world.counts().count(FaultCounts.Kind.CLOCK_JUMPS);
                victim.jumpClock(chance.between(10 * World.MILLI, 2 * World.SECOND));
            }
            case SET_WALL_CLOCK -> {
                world.counts().count(FaultCounts.Kind.WALL_CLOCK_JUMPS);
                victim.setWallClock(chance.between(-DAY_MILLIS, DAY_MILLIS));
            }
            case TRANSFER -> transfer();
            case JOIN -> {
                for (var node : nodes) {
                    if (node.isOutsider() && joining.add(node)) {
                        node.join(this::anyUp);
                        break;
                    }
                }
            }
            case REMOVE -> {
                var id = victim.id();
                if (id != null && victim.isMember()) change(new Command.Remove(id));
            }
            case VOTERS -> change(new Command.SetVoters(chance.between(1, 5)));
            case LEASE_READS -> {
                world.counts().count(FaultCounts.Kind.LEASE_SWITCHES);
                change(new Command.SetLeaseReads(chance.percent(70)));
            }
            case CORRUPT_TABLES -> corrupt(victim);
            case BAD_BLOCK, CORRUPT_TABLE_FILE ->
                corruptTableFiles(victim, fault == Fault.BAD_BLOCK);
            case WIPE, CORRUPT_LOG -> wipe(victim, fault == Fault.CORRUPT_LOG);
            case RESTORE_DISKS -> {
                var copy = victim.copyDisks();
                if (copy != null) restoreSoon(victim, copy, RESTORE_TRIES);
            }
            case CONGEST_TABLES -> victim
                    .congestTables(chance.between(20 * World.MILLI, 1_500 * World.MILLI), 0);
            case SLOW_COMMITS -> victim
                    .slowCommits(chance.between(100 * World.MILLI, 2 * World.SECOND));
            case SLOW_PROCESSOR -> victim.starve(world.now()
                    + chance.between(World.SECOND, 10 * World.SECOND), () -> over);
            case REPORT_LATE -> {
                world.counts().count(FaultCounts.Kind.LATE_REPORTS);
                logOrTables(victim).reportLate(
                        world.now() + chance.between(20 * World.MILLI, 3 * World.SECOND));
            }
            case CRASH_AFTER_VOTE -> {
                votersToCrash = chance.between(1, nodes.size());
                victim.crash(false);
            }
            case ATTACK_NEW_LEADER -> {
                attackNextLeader = true;
                victim.crash(chance.percent(50));
            }
        }
    }

    /// Happens once per run, and only if a majority keeps correct tables; otherwise no node could
    /// tell which ones are wrong. (After a second time, a node that was in the majority at a marker
    /// could pass on wrong tables a moment later, and no node could detect it.)
    private void corrupt(SimulatedNode victim) {
        if (corrupted || !victim.isReady() || !invariants.canCorrupt(victim.index()))
            return;
        corrupted = true;
        victim.corruptTables();
        // With three voters, the remaining two now have different tables.
        var other = anyUp();
        if (other != victim && chance.percent(50)) partition(Fault.ISOLATE, other.index());
    }

    /// Sometimes a second node is corrupt at the same time, or the repair is disturbed.
    private void corruptTableFiles(SimulatedNode victim, boolean isBlock) {
        for (var node : chance.percent(30) ? List.of(victim, anyUp()) : List.of(victim)) {
            if (heldDown.contains(node)) continue;
            boolean isCorrupt = isBlock
                    ? corruption.corruptBlock(node)
                    : corruption.corruptFile(node);
            if (isCorrupt && chance.percent(30))
                corruption.disturbRepair(node, () -> over || heldDown.contains(node));
        }
    }

    /// A machine loses its disk and gets an empty one, or sets a corrupt log aside after a start has
    /// refused it. This requires that a majority keeps its
    /// disks, else the cluster is lost. The machine is down for long enough that all nodes know it:
    /// a node that counts as alive could become a voter, or be needed for the removal of another
    /// one.
    private void wipe(SimulatedNode victim, boolean corruptsLog) {
        if (!heldDown.isEmpty() || !canLose(victim)) return;
        heldDown.add(victim);
        victim.crash(chance.percent(50));
        if (corruptsLog) {
            victim.corruptLog();
            victim.start();
        }
        world.after(chance.between(DOWN_BEFORE_WIPE_MIN, 3 * DOWN_BEFORE_WIPE_MIN), () -> {
            if (!heldDown.remove(victim) || victim.isUp()) return;
            var was = victim.id();
            if (was == null || !canLose(victim)) {
                victim.undoLogCorruption();
                victim.start();
                return;
            }
            victim.wipe();
            wiped.add(was);
            joining.add(victim);
            world.after(chance.between(0, 2 * World.SECOND), () -> victim.join(this::anyUp));
            world.after(chance.between(0, 6 * World.SECOND), () -> removeWiped(was));
        });
    }

    private boolean canLose(SimulatedNode victim) {
        return victim.isMember() && invariants.canLose(victim.index()) && !hasDroppedTables();
    }

    /// A drop counts on the disks of a majority, like a node that has lost its own.
    private boolean hasDroppedTables() {
        return nodes.stream().anyMatch(node -> node.isMember() && node.decay().isDropped());
    }

    /// Restores an old copy of a data directory, or of a whole machine, as soon as Raft tolerates it;
    /// otherwise never.
    private void restoreSoon(SimulatedNode victim, SimulatedNode.Copy copy, int triesLeft) {
        world.after(chance.between(50 * World.MILLI, 600 * World.MILLI), () -> {
            if (over || triesLeft == 0 || !copy.node().equals(victim.id())) return;
            if (!victim.isReady() || !victim.isMember() || heldDown.contains(victim)
                    || victim.decay().isCorrupt() || hasDroppedTables()
                    || !invariants.canRestore(victim.index(), copy.known())) {
                restoreSoon(victim, copy, triesLeft - 1);
                return;
            }
            victim.crash(chance.percent(50));
            victim.restoreDisks(copy);
        });
    }

    /// Removes a wiped node, unless the leader was configured to do this and has done it.
    private void removeWiped(NodeId was) {
        if (invariants.wasRemoved(was)) {
            if (wiped.remove(was)) world.counts().count(FaultCounts.Kind.WIPED_REMOVED);
            return;
        }
        change(new Command.Remove(was));
        world.after(chance.between(200 * World.MILLI, World.SECOND), () -> removeWiped(was));
    }

    private SimulatedDisk logOrTables(SimulatedNode victim) {
        return chance.percent(75) ? victim.disks().log() : victim.disks().tables();
    }

    private SimulatedNode victim() {
        if (chance.percent(50)) {
            for (var node : nodes) {
                var raft = node.raft();
                if (raft != null && raft.leads()) return node;
            }
        }
        return nodes.get(chance.below(nodes.size()));
    }

    /// A random running node; if there is none, the first node, which will do nothing.
    private SimulatedNode anyUp() {
        var up = nodes.stream().filter(SimulatedNode::isUp).toList();
        return up.isEmpty() ? nodes.getFirst() : up.get(chance.below(up.size()));
    }

    private void change(Command.Change change) {
        anyUp().onLoop(node -> node.store().write(change, Duration.ofSeconds(2), outcome -> {
        }));
    }

    /// Whether all joining nodes are members and all wiped ones were removed.
    public boolean isMembershipSettled() {
        return wiped.isEmpty() && joining.stream().noneMatch(SimulatedNode::isOutsider);
    }

    /// In half of the cases only the log is affected, so that the tables could get ahead of it.
    private List<SimulatedDisk> someDisks(SimulatedNode victim) {
        if (chance.percent(50)) return List.of(victim.disks().log());
        return chance.percent(50) ? List.of(victim.disks().tables()) : victim.disks().both();
    }

    private void hangDisks(SimulatedNode victim) {
        world.counts().count(FaultCounts.Kind.HANGING_DISKS);
        long nanos = chance.between(100 * World.MILLI, 4 * World.SECOND);
        someDisks(victim).forEach(disk -> disk.hangUntil(world.now() + nanos));
        sometimesBlackOut(nanos, FaultCounts.Kind.BLACKOUTS_IN_DISK_FAULT);
    }

    private void slowDisks(SimulatedNode victim) {
        world.counts().count(FaultCounts.Kind.SLOW_DISKS);
        long nanos = chance.between(100 * World.MILLI, 4 * World.SECOND);
        for (var disk : someDisks(victim)) {
            disk.delay(someDelay());
            world.after(nanos, () -> disk.delay(0));
        }
        sometimesBlackOut(nanos, FaultCounts.Kind.BLACKOUTS_IN_DISK_FAULT);
    }

    /// Delays what a node sends, what it receives, or both.
    private void slowLinks(int victim) {
        if (nodes.size() == 1) return;
        world.counts().count(FaultCounts.Kind.SLOW_LINKS);
        long nanos = chance.between(100 * World.MILLI, 4 * World.SECOND);
        long outgoing = chance.percent(70) ? someDelay() : 0;
        long incoming = outgoing == 0 || chance.percent(50) ? someDelay() : 0;
        for (var peer : nodes) {
            network.slowDown(victim, peer.index(), outgoing);
            network.slowDown(peer.index(), victim, incoming);
            world.after(nanos, () -> {
                network.slowDown(victim, peer.index(), 0);
                network.slowDown(peer.index(), victim, 0);
            });
        }
        sometimesBlackOut(nanos, FaultCounts.Kind.BLACKOUTS_IN_LINK_FAULT);
    }

    private long someDelay() {
        return chance.between(2 * World.MILLI, (chance.percent(50) ? 40 : 200) * World.MILLI);
    }

    /// Blocks one or both directions between two nodes, which still reach all others.
    private void breakLink(int victim) {
        if (nodes.size() == 1) return;
        world.counts().count(FaultCounts.Kind.BROKEN_LINKS);
        int peer = (victim + chance.between(1, nodes.size() - 1)) % nodes.size();
        boolean outgoing = chance.percent(70);
        if (outgoing) network.block(victim, peer);
        if (!outgoing || chance.percent(50)) network.block(peer, victim);
        if (chance.percent(40)) network.closeBlocked();
        long nanos = chance.between(100 * World.MILLI, 4 * World.SECOND);
        world.after(nanos, network::unblockAll);
        sometimesBlackOut(nanos, FaultCounts.Kind.BLACKOUTS_IN_LINK_FAULT);
    }

    /// Cuts the power of all nodes during a fault, while their disks differ most.
    private void sometimesBlackOut(long faultNanos, FaultCounts.Kind counted) {
        if (!chance.percent(BLACKOUT_PERCENT)) return;
        world.after(chance.between(0, faultNanos), () -> {
            if (over) return;
            world.counts().count(counted);
            nodes.forEach(node -> node.crash(true));
        });
    }

    /// Sometimes the old leader is isolated while the other nodes elect the next one.
    private void transfer() {
        nodes.forEach(SimulatedNode::transfer);
        var leader = nodes.stream().filter(SimulatedNode::leads).findFirst();
        if (leader.isEmpty() || chance.percent(30)) return;
        world.after(chance.between(World.MILLI, 8 * World.MILLI), () -> {
            if (!over) partition(Fault.ISOLATE, leader.get().index());
        });
    }

    /// Pauses a node with unread messages, and isolates it when it resumes. So its knowledge of the
    /// other nodes is as old as possible.
    private void stall(SimulatedNode victim) {
        world.counts().count(FaultCounts.Kind.STALLS);
        victim.stopFor(chance.between(200 * World.MILLI, 1_200 * World.MILLI));
        world.after(chance.between(0, 40 * World.MILLI), () -> {
            if (!over) partition(Fault.ISOLATE, victim.index());
        });
    }

    /// A node that is killed meanwhile may need a snapshot, for which it has no space.
    private void fill(SimulatedNode victim) {
        world.counts().count(FaultCounts.Kind.FULL_DISKS);
        if (chance.percent(25)) victim.crash(false);
        victim.disks().fill(chance.percent(50), chance.percent(40));
        world.after(chance.between(100 * World.MILLI, 3 * World.SECOND),
                () -> victim.disks().makeRoom());
    }

    private void partition(Fault fault, int victim) {
        if (nodes.size() == 1) return;
        world.counts().count(fault == Fault.ONE_WAY
                ? FaultCounts.Kind.ONE_WAY_PARTITIONS
                : FaultCounts.Kind.PARTITIONS);
        boolean outgoing = chance.percent(50);
        boolean[] side = new boolean[nodes.size()];
        for (int i = 0; i < side.length; i++)
            side[i] = fault == Fault.SPLIT ? chance.percent(50) : i == victim;
        for (int from = 0; from < side.length; from++) {
            for (int to = 0; to < side.length; to++) {
                boolean apart = fault == Fault.ONE_WAY
                        ? side[outgoing ? from : to] && !side[outgoing ? to : from]
                        : side[from] != side[to];
                if (apart) network.block(from, to);
            }
        }
        if (chance.percent(40)) network.closeBlocked();
        // If only one direction is blocked, this may last longer, because the sender notices
        // nothing.
        int longest = fault == Fault.ONE_WAY && chance.percent(25) ? 8_000 : 2_500;
        world.after(chance.between(50 * World.MILLI, longest * World.MILLI),
                network::unblockAll);
    }

    /// Ends all faults: repairs everything, and starts all nodes that are down.
    public void stop() {
        over = true;
        heldDown.clear();
        network.unblockAll();
        network.stopFaults();
        for (var node : nodes) {
            node.disks().heal();
            node.undoLogCorruption();
            if (!node.isUp())
                world.after(chance.between(World.MILLI, 50 * World.MILLI), node::start);
        }
    }
}
