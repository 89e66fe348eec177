package org.bellwether.simulation.clients;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.StoreCall;
import org.bellwether.api.Versioned;
import org.bellwether.api.Wait;
import org.bellwether.api.WaitingCall;
import org.bellwether.jobs.PopTracker;
import org.bellwether.jobs.PopTracker.TrackedPop;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.node.Node;
import org.bellwether.node.redelivery.PopDelivery;
import org.bellwether.node.redelivery.Recipient;
import org.bellwether.redis.RedisCommands;
import org.bellwether.request.RulesVersion;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.jspecify.annotations.Nullable;

/// A producer and workers on two lists and a sorted set with redelivery. Each job that was pushed must
/// start, and in a healthy cluster only once. A job counts when its worker starts it, not when its
/// reply is sent.
public final class JobClients {
    private static final String QUEUE = "queue:jobs";
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int WORKERS = 5;
    private static final List<StoreCall> POPS = Stream.of("BRPOP queue:idle # 0.3", "BLPOP # 0.3",
            "BLMPOP 0.3 1 # RIGHT COUNT 3", "RPOP #", "LPOP # 2", "LMPOP 2 other # LEFT",
            "BZPOPMIN schedule 0.3", "ZPOPMAX schedule 2")
            .map(line -> RedisCommands.call(line.replace("#", QUEUE).split(" ", -1))).toList();
    private static final List<String> SCRIPTS = List.of("RPOP batch",
            "LRANGE batch 0 -1;DEL batch",
            "LRANGE batch 0 2;LTRIM batch 3 -1",
            "ZRANGEBYSCORE schedule 0 4;ZREMRANGEBYSCORE schedule 0 4");
    /// The producer applies them in this order. Older rules refuse the second.
    private static final List<Command> SETTINGS = List.of(
            new SettingsEdit(Map.of(Setting.REDELIVER_PREFIXES, "queue:")),
            new SettingsEdit(Map.of(Setting.REDELIVER_ALL, "yes")));

    private final World world;
    private final Chance chance;
    private final List<SimulatedNode> nodes;
    private final boolean isHealthy;
    private final SortedSet<String> unstarted = new TreeSet<>();
    /// For each started job, the reply that delivered it first.
    private final Map<String, String> started = new HashMap<>();
    private final Set<String> repeatedReplies = new HashSet<>();
    private @Nullable SimulatedNode stopping;
    private @Nullable SimulatedNode preferred;
    private @Nullable Predicate<SimulatedNode> scriptedFault;
    private String scriptedRequest = "";
    private int appliedSettings;
    private boolean injectsFaults;
    private boolean isStopped;
    private boolean isOver;
    private int pushed;

    /// @param isHealthy whether the run has only handovers and clean stops
    public JobClients(World world, Chance chance, List<SimulatedNode> nodes, boolean isHealthy) {
        this.world = world;
        this.chance = chance;
        this.nodes = nodes;
        this.isHealthy = isHealthy;
    }

    public void start() {
        produce();
        for (int i = 0; i < WORKERS; i++)
            connect();
    }

    /// Begins the events that are aimed at the workers.
    public void disturb() {
        injectsFaults = !isHealthy;
        if (isHealthy) operate();
    }

    /// Makes one worker lose a job between its reply and its start.
    ///
    /// @param fault gets the worker's node; returns false to wait for another worker
    public void dropNextJob(Predicate<SimulatedNode> fault) {
        scriptedFault = fault;
    }

    /// Lets [#dropNextJob] wait for a pop or a script that begins with this command.
    public void aimAt(String command) {
        scriptedRequest = command;
    }

    /// Workers move to this node, and keep their connections to it.
    public void prefer(SimulatedNode node) {
        preferred = node;
    }

    /// The workers continue.
    public void stop() {
        isStopped = true;
        injectsFaults = false;
        scriptedFault = null;
    }

    /// Whether all jobs have started, and none can return. The workers end then.
    public boolean finish(Map<Bytes, Versioned> rows) {
        isOver = unstarted.isEmpty()
                && Stream.of(QUEUE, "schedule", "batch").map(Bytes::utf8)
                        .noneMatch(rows::containsKey)
                && Catalog.read(RulesVersion.V6, rows::get).kept().pops() == 0;
        return isOver;
    }

    /// Returns the number of pops whose jobs have started again. One pop can take many jobs.
    public int repeatedPops() {
        return repeatedReplies.size();
    }

    private SimulatedNode anyNode() {
        return nodes.get(chance.below(nodes.size()));
    }

    private void produce() {
        if (isStopped) return;
        world.after(chance.untilNext(25 * World.MILLI), this::produce);
        int applied = appliedSettings;
        if (applied < SETTINGS.size())
            write(SETTINGS.get(applied),
                    () -> appliedSettings = Math.max(appliedSettings, applied + 1));
        if (applied == 0) return;
        var job = "job" + ++pushed + ".".repeat(chance.below(500));
        var push = switch (applied < SETTINGS.size() ? 0 : chance.below(3)) {
            case 0 -> RedisCommands.call("LPUSH", QUEUE, job);
            case 1 -> RedisCommands.call("LPUSH", "batch", job);
            default -> RedisCommands.call("ZADD", "schedule", Integer.toString(pushed % 10), job);
        };
        write(new Command.DefinedCall(push), () -> {
            if (!started.containsKey(job)) unstarted.add(job);
        });
    }

    private void write(Command command, Runnable applied) {
        anyNode().onLoop(node -> node.store().write(command, TIMEOUT, outcome -> {
            if (outcome instanceof Outcome.Applied) applied.run();
        }));
    }

    /// Hands leadership over, or restarts a node in the order of `Server.close`.
    private void operate() {
        if (isStopped) return;
        var node = anyNode();
        if (nodes.stream().filter(SimulatedNode::isReady).count() < 3 || !node.isReady()
                || chance.percent(50) || !canAnnounceStop(node)) {
            nodes.forEach(SimulatedNode::transfer);
            world.after(World.SECOND, this::operate);
            return;
        }
        stopping = node;
        node.onDeath(() -> world.after(chance.between(0, World.SECOND), () -> {
            world.counts().count(FaultCounts.Kind.PLANNED_RESTARTS);
            stopping = null;
            node.start();
            world.after(2 * World.SECOND, this::operate);
        }));
        node.onLoop(it -> it.transfer(null, TIMEOUT, _ -> node.onLoop(_ -> it.awaitWritesAnswered(
                Duration.ofSeconds(3),
                () -> world.after(200 * World.MILLI, node::stopGracefully)))));
    }

    /// Otherwise its peers must take the stop for a crash.
    private static boolean canAnnounceStop(SimulatedNode node) {
        return node.rulesVersion() >= RulesVersion.V6;
    }

    private void connect() {
        if (isOver) return;
        world.after(chance.between(World.MILLI, 40 * World.MILLI), () -> {
            var node = preferred != null && preferred.isReady() ? preferred : anyNode();
            if (node.isReady()) {
                new Worker(node).pop();
            } else {
                connect();
            }
        });
    }

    /// A worker for the time of one connection, and the front end's part of that connection.
    private final class Worker {
        private final SimulatedNode host;
        private @Nullable Recipient recipient;
        private Wait wait = Wait.ENDED;
        private String request = "";
        private boolean isClosed;

        Worker(SimulatedNode host) {
            this.host = host;
            host.onDeath(this::reconnect);
        }

        private void reconnect() {
            if (!isClosed) connect();
            isClosed = true;
        }

        private void close() {
            if (isClosed) return;
            reconnect();
            host.onLoop(_ -> {
                if (recipient != null) recipient.close();
                wait.end();
            });
        }

        private boolean mayLeave() {
            return !isStopped && host != preferred;
        }

        void pop() {
            if (!isClosed) host.onLoop(this::serve);
        }

        private void serve(Node node) {
            var call = POPS.get(chance.below(POPS.size()));
            request = call.signature().redisName().toUpperCase(Locale.ROOT);
            if (recipient == null) recipient = node.redelivery().newRecipient();
            recipient.onNextPop(false);
            var delivery = isOver || host == stopping || !node.redelivery().covers(call)
                    ? null
                    : recipient.begin(PopTracker.Risk.DROPS_JOBS);
            if (delivery == null) {
                close();
                return;
            }
            // A worker that is killed while it waits.
            if (mayLeave() && chance.percent(5)) close();
            Consumer<Outcome> reply = outcome -> answer(node, delivery, outcome);
            if (node.redelivery().coversScripts() && chance.percent(30)) {
                request = SCRIPTS.get(chance.below(SCRIPTS.size()));
                node.store().write(JobScripts.of(delivery.id(), request), TIMEOUT, reply);
            } else if (WaitingCall.mayWait(call)) {
                wait = node.store().await(new WaitingCall(0, delivery.keeping(call)),
                        Consistency.LINEARIZABLE, reply);
            } else {
                node.store().write(new Command.DefinedCall(delivery.keeping(call)), TIMEOUT, reply);
            }
        }

        private void answer(Node node, PopDelivery delivery, Outcome outcome) {
            if (!delivery.answered(outcome, TrackedPop::bytesOfPop)) {
                world.after(20 * World.MILLI, this::pop);
            } else if (isClosed) {
                delivery.abandon();
            } else {
                delivery.sent();
                var other = secondNode(node);
                var reply = ((Result.Output) outcome.orThrow().result()).bytes().toUtf8();
                world.after(chance.between(0, 10 * World.MILLI), () -> receive(reply, other));
            }
        }

        /// Returns a working node to which a proxy routes the worker's second connection.
        private SimulatedNode secondNode(Node first) {
            var other = anyNode();
            boolean works = other.isReady() && first.store().cluster().members().stream().anyMatch(
                    peer -> peer.member().id().equals(other.id()) && peer.sinceHeard() != null
                            && peer.sinceHeard().toMillis() < 200);
            return works ? other : host;
        }

        private void receive(String reply, SimulatedNode second) {
            if (!isClosed && scriptedFault != null && request.startsWith(scriptedRequest)
                    && scriptedFault.test(host)) {
                scriptedFault = null;
                close();
            }
            if (!isClosed && injectsFaults && chance.percent(1)) {
                // The worker fails to record its job there.
                if (chance.percent(30)) {
                    second.stopFor(2_500 * World.MILLI);
                } else {
                    second.crash(chance.percent(50));
                }
                close();
            }
            if (isClosed) {
                world.counts().count(FaultCounts.Kind.JOBS_DROPPED);
                return;
            }
            reply.lines().filter(line -> line.startsWith("job")).forEach(job -> run(job, reply));
            if (mayLeave() && chance.percent(10)) {
                close();
            } else {
                world.after(
                        chance.percent(1) ? 4 * World.SECOND : chance.between(0, 20 * World.MILLI),
                        this::pop);
            }
        }
    }

    private void run(String job, String reply) {
        unstarted.remove(job);
        String firstReply = started.putIfAbsent(job, reply);
        if (firstReply != null) repeatedReplies.add(firstReply);
        boolean isFirst = firstReply == null;
        world.counts()
                .count(isFirst ? FaultCounts.Kind.JOBS_STARTED : FaultCounts.Kind.JOBS_REPEATED);
        if (!isFirst && isHealthy)
            world.violated(job.replace(".", "") + " has run twice in a healthy cluster");
    }
}
