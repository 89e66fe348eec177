package org.bellwether.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bellwether.api.Address;
import org.bellwether.node.bootstrap.BootstrapAttempt;
import org.bellwether.node.bootstrap.BootstrapParticipant;
import org.bellwether.node.bootstrap.BootstrapReply;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.Trace;
import org.bellwether.simulation.world.World;
import org.jspecify.annotations.Nullable;

/// Nodes with `--bootstrap` on virtual time. They crash, lose their disks and are partitioned; messages
/// are lost, delayed and duplicated; and the list of nodes grows.
///
/// The decisions are the real [BootstrapParticipant] and [BootstrapAttempt]. A cluster is only a number on the
/// disks of its members, and any member admits a node: [Simulation] covers what happens within one.
final class BootstrapSimulation {
    private static final long TIMEOUT = 2 * World.SECOND;
    private static final long FAULTS_END = 30 * World.SECOND;
    private static final long HEALING = 60 * World.SECOND;
    private static final int HOSTS_MAX = 5;

    /// Each removes one safeguard.
    enum BootstrapBug {
        NONE, SILENT_NODE_COUNTS_AS_EMPTY, RESERVATION_NOT_DURABLE, ONLY_ONE_ROUND, LATE_JOIN_ACCEPTED, LISTS_NOT_COMPARED, BACKUPS_IGNORED
    }

    private final World world = new World(new Trace(60, false));
    private final Chance chance;
    private final BootstrapBug bug;
    private final boolean isRandom;
    private final boolean hasSchedule;
    private final boolean restores;
    private final long faultInterval;
    /// Whether a member loses its disk whenever it admits a node, so that the only copy keeps moving.
    private final boolean movesData;
    private final List<SimulatedHost> hosts = new ArrayList<>();
    /// The disks that were listed when a cluster was created.
    private final Set<UUID> witnesses = new HashSet<>();
    private int clusters;
    private boolean hasBackups;
    /// Why the first node has given up its last attempt.
    private String refusal = "";

    /// @param isRandom false for one of the [BootstrapScenarios], which injects all faults itself
    BootstrapSimulation(long seed, BootstrapBug bug, boolean isRandom) {
        this.isRandom = isRandom;
        this.chance = new Chance(seed);
        this.bug = bug;
        this.hasSchedule = isRandom && chance.percent(30);
        this.restores = isRandom && chance.percent(50);
        this.movesData = isRandom && chance.percent(40);
        this.faultInterval = chance.between(500, 4000) * World.MILLI;
    }

    /// Returns the finished run.
    World run() {
        for (int count = chance.between(1, 3); count > 0; count--)
            addHost();
        for (long at = chance.untilNext(faultInterval); at < FAULTS_END; at += chance
                .untilNext(faultInterval))
            world.at(at, this::injectFault);
        world.at(FAULTS_END, () -> hosts.forEach(SimulatedHost::restart));
        world.runUntil(FAULTS_END + 3 * TIMEOUT);
        if (!needsOperator()) world.runUntil(FAULTS_END + HEALING);
        if (hosts.stream().anyMatch(host -> host.cluster == 0) && !needsOperator())
            world.violated("a node still waits");
        return world;
    }

    World world() {
        return world;
    }

    /// Nodes that run already keep their shorter list.
    SimulatedHost addHost() {
        hosts.add(new SimulatedHost(hosts.size()));
        hosts.getLast().restart();
        return hosts.getLast();
    }

    void takeBackup() {
        hasBackups = true;
    }

    /// Runs until the condition holds. It is a violation if it never does.
    void await(String what, BooleanSupplier condition) {
        long deadline = world.now() + HEALING;
        while (world.violation() == null && !condition.getAsBoolean()) {
            if (world.now() > deadline) world.violated(what + " did not occur");
            world.runUntil(world.now() + World.MILLI);
        }
    }

    void awaitRefusal(String reason) {
        refusal = "";
        await("a refusal with '" + reason + "'", () -> refusal.contains(reason));
    }

    int clusters() {
        return clusters;
    }

    /// All data is lost, and a backup or a reservation shows it.
    private boolean needsOperator() {
        return hosts.stream().allMatch(host -> host.cluster == 0) && (hasBackups && !restores
                || hosts.stream().anyMatch(host -> host.reservedBy != null
                        && !host.reservedBy.equals(hosts.getFirst().disk)));
    }

    private long pause() {
        return chance.between(1, chance.percent(50) ? 50 : 1000) * World.MILLI;
    }

    private SimulatedHost anyHost() {
        return hosts.get(chance.below(hosts.size()));
    }

    private void injectFault() {
        var host = anyHost();
        int kind = chance.below(100);
        if (kind < 45) {
            host.wipe();
        } else if (kind < 60) {
            hosts.stream().filter(other -> other != host).forEach(SimulatedHost::wipe);
        } else if (kind < 72) {
            host.restart();
        } else if (kind < 85) {
            world.note(host.index, "partitioned", null, 0);
            host.isolatedUntil = world.now() + chance.between(0, 8 * World.SECOND);
        } else if (hosts.size() < HOSTS_MAX) {
            addHost();
        }
    }

    private void send(SimulatedHost from, SimulatedHost to, Runnable arrival) {
        boolean hasFaults = isRandom && world.now() < FAULTS_END;
        if (from != to && world.now() < Math.max(from.isolatedUntil, to.isolatedUntil)) return;
        if (hasFaults && chance.percent(2)) return;
        for (int copies = hasFaults && chance.percent(2) ? 2 : 1; copies > 0; copies--)
            world.after(
                    chance.between(1, hasFaults && chance.percent(15) ? 2500 : 20) * World.MILLI,
                    arrival);
    }

    /// Lets a scenario delay one kind of step.
    static final class StepGate {
        private final List<Runnable> waiting = new ArrayList<>();
        private boolean isHeld;

        void hold() {
            isHeld = true;
        }

        boolean isWaiting() {
            return !waiting.isEmpty();
        }

        void release() {
            isHeld = false;
            waiting.forEach(Runnable::run);
            waiting.clear();
        }

        private void pass(Runnable step) {
            waiting.add(step);
            if (!isHeld) release();
        }
    }

    final class SimulatedHost {
        final int index;
        /// The first node's questions to this one.
        final StepGate questions = new StepGate();
        /// The replies that admit this node to a cluster.
        final StepGate admissions = new StepGate();
        boolean mayJoin = true;
        long isolatedUntil;
        // On the disk.
        UUID disk = new UUID(0, chance.number());
        @Nullable
        UUID reservedBy;
        int cluster;
        /// Null while the host is down.
        @Nullable
        BootstrapParticipant process;
        List<Address> list = List.of();
        /// The disks of the listed nodes when the current attempt began.
        List<UUID> listedDisks = List.of();

        SimulatedHost(int index) {
            this.index = index;
        }

        void wipe() {
            world.note(index, "wiped", null, 0);
            disk = new UUID(0, chance.number());
            reservedBy = null;
            cluster = 0;
            restart();
        }

        void restart() {
            world.note(index, "restarts", null, 0);
            process = null;
            world.after(pause(), () -> {
                list = hosts.stream().map(host -> new Address("host", host.index + 1)).toList();
                var node = BootstrapParticipant.empty(disk,
                        list.stream().map(Address::toString).toList(),
                        reservedBy, founder -> {
                            if (bug != BootstrapBug.RESERVATION_NOT_DURABLE) reservedBy = founder;
                        });
                process = node;
                if (cluster == 0) askToJoin(node);
            });
        }

        /// A crash cancels the task.
        void later(BootstrapParticipant node, Runnable task) {
            world.after(pause(), () -> {
                if (process == node) task.run();
            });
        }

        <T> void call(SimulatedHost to, Function<BootstrapParticipant, T> handler, T atTimeout,
                Consumer<T> then) {
            var caller = process;
            var isDone = new AtomicBoolean();
            Consumer<T> once = reply -> {
                if (process == caller && !isDone.getAndSet(true)) then.accept(reply);
            };
            world.after(TIMEOUT, () -> once.accept(atTimeout));
            send(this, to, () -> {
                var reply = to.process == null ? atTimeout : handler.apply(to.process);
                send(to, this, () -> once.accept(reply));
            });
        }

        /// Returns the cluster that the other host may join; 0 for none.
        int admit(SimulatedHost other) {
            if (!other.mayJoin) return 0;
            if (cluster == 0 || !movesData || world.now() >= FAULTS_END) return cluster;
            if (other.index == 0) return 0;
            world.after(World.MILLI, this::wipe);
            return cluster;
        }

        void askToJoin(BootstrapParticipant node) {
            var contact = hosts.get(chance.below(list.size()));
            long ticket = node.joinTicket();
            call(contact, _ -> contact.admit(this), 0, admitted -> {
                if (admitted == 0)
                    onJoinReply(node, ticket, 0);
                else
                    admissions.pass(() -> onJoinReply(node, ticket, admitted));
            });
        }

        void onJoinReply(BootstrapParticipant node, long ticket, int admitted) {
            if (admitted > 0 && node.beginJoining(
                    bug == BootstrapBug.LATE_JOIN_ACCEPTED ? node.joinTicket() : ticket)) {
                later(node, () -> becomeMember(admitted));
            } else if (index == 0) {
                listedDisks = hosts.stream().limit(list.size()).map(host -> host.disk).toList();
                var attempt = new BootstrapAttempt(node, list);
                perform(node, attempt, attempt.begin());
            } else {
                later(node, () -> askToJoin(node));
            }
        }

        void perform(BootstrapParticipant node, BootstrapAttempt attempt,
                BootstrapAttempt.Action action) {
            world.note(index, "decides", action, 0);
            Consumer<BootstrapReply> then = reply -> later(node,
                    () -> perform(node, attempt, attempt.onReply(withBug(node.reply(), reply))));
            switch (action) {
                case BootstrapAttempt.AskNode(var to) when bug == BootstrapBug.ONLY_ONE_ROUND
                        && to.port() > 1 ->
                    then.accept(new BootstrapReply.Waiting(new UUID(0, 0), node.reply().list(),
                            false, null, false));
                case BootstrapAttempt.AskNode(var to) -> ask(to, BootstrapParticipant::reply, then);
                case BootstrapAttempt.ReserveNode(var to, var id) ->
                    ask(to, other -> other.reserve(id), then);
                case BootstrapAttempt.CheckBackups _ -> later(node, () -> perform(node, attempt,
                        attempt.onBackups(
                                hasBackups && !restores && bug != BootstrapBug.BACKUPS_IGNORED
                                        ? "backups"
                                        : null)));
                case BootstrapAttempt.CreateCluster _ -> later(node, () -> create(node));
                case BootstrapAttempt.RetryLater(var reason) -> {
                    refusal = reason;
                    later(node, () -> askToJoin(node));
                }
            }
        }

        void ask(Address address, Function<BootstrapParticipant, BootstrapReply> question,
                Consumer<BootstrapReply> then) {
            var to = hosts.get(address.port() - 1);
            to.questions.pass(() -> call(to, other -> to.cluster > 0
                    ? new BootstrapReply.InCluster("member")
                    : question.apply(other),
                    new BootstrapReply.NoReply("timeout"), then));
        }

        void create(BootstrapParticipant node) {
            if (isRandom && chance.percent(10)) {
                node.abandonCreating();
                askToJoin(node);
                return;
            }
            becomeMember(++clusters);
            if (hosts.stream().anyMatch(host -> witnesses.contains(host.disk)))
                world.violated("a second cluster, although a disk has outlived the first");
            if (hasBackups && !restores) world.violated("a second cluster, empty despite backups");
            witnesses.addAll(listedDisks);
            if (hasSchedule) later(node, () -> hasBackups = true);
        }

        void becomeMember(int number) {
            world.note(index, "is in cluster", number, number);
            cluster = number;
            reservedBy = null;
            if (hosts.stream().anyMatch(host -> host.cluster != 0 && host.cluster != clusters))
                world.violated("a second cluster beside a member of the first");
        }
    }

    private BootstrapReply withBug(BootstrapReply.Waiting own, BootstrapReply reply) {
        var anyId = new UUID(1, 1);
        if (bug == BootstrapBug.SILENT_NODE_COUNTS_AS_EMPTY
                && reply instanceof BootstrapReply.NoReply)
            return new BootstrapReply.Waiting(anyId, own.list(), false, null, false);
        if (!(reply instanceof BootstrapReply.Waiting other) || other.id().equals(own.id()))
            return reply;
        return new BootstrapReply.Waiting(
                bug == BootstrapBug.ONLY_ONE_ROUND ? anyId : other.id(),
                bug == BootstrapBug.LISTS_NOT_COMPARED ? own.list() : other.list(), other.isBusy(),
                other.reservedBy(), other.hasData());
    }
}
