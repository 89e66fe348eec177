package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Expiry;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Txn;
import org.bellwether.redis.RedisCommands;
import org.bellwether.simulation.clients.AbandonedLease;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;

/// Scenarios for things that expire: keys, remembered outcomes and leases.
final class TimeScenarios {
    /// Writes change nothing because their date has passed. The log must get that time, or a later
    /// read could see an earlier one.
    static final Scenario PASSED_DATE = Scenario.of("write with a passed date",
            TimeScenarios::writePassedDates);
    /// The nodes restart with wall clocks that are hours ahead, and a client repeats a write.
    static final Scenario CLOCK_SKIP = Scenario.of("skip of the wall clock",
            TimeScenarios::repeatAfterSkip);
    /// After a long downtime, one of the first two nodes has a clock in the past.
    static final Scenario LATE_DOWNTIME = Scenario.of("late agreement on downtime",
            cluster -> agreeLate(cluster, false));

    /// The same, and a client sets a TTL before the third node is back.
    static final Scenario TTL_BEFORE_AGREEMENT = Scenario.of("TTL before the agreement",
            cluster -> agreeLate(cluster, true));

    /// All clocks step ahead in the first moments of a cluster, and its leader is cut off.
    static final Scenario EARLY_STEP = Scenario
            .of("step of all clocks before the first heartbeat", TimeScenarios::stepEarly)
            .with(Scenario.Option.DEFAULT_SETTINGS).with(Scenario.Option.LATE_CLIENTS);

    /// The leader's clock is a day ahead for a while.
    static final Scenario FAST_LEADER = Scenario.of("leader with a fast clock",
            TimeScenarios::leadWithFastClock);

    /// The only node boots with a clock in the past, and then with a right one.
    static final Scenario CORRECTED_CLOCK = Scenario
            .of("corrected clock of a single node", TimeScenarios::correctByRestart).withNodes(1);

    /// The monotonic clock of the leader jumps ahead while a lease runs out.
    static final Scenario CLOCK_JUMPS = Scenario.of("jumps of the monotonic clock",
            TimeScenarios::jumpDuringLease);
    /// Leadership is handed over again and again while a lease runs out.
    static final Scenario LEASE_IN_HANDOVERS = Scenario.of("lease during handovers", cluster -> {
        abandonedLease(cluster).checkHandovers();
        cluster.expect("the lease ends",
                cluster.world.counts().get(FaultCounts.Kind.LEASES_ON_TIME) > 0);
    });
    /// A leader is replaced without a handover while a lease runs out.
    static final Scenario LEASE_IN_ELECTION = Scenario.of("lease during an election", cluster -> {
        int old = cluster.awaitLeader();
        abandonedLease(cluster).checkElection();
        cluster.expect("another node leads", cluster.leaderBut(old) >= 0);
    });

    private TimeScenarios() {}

    private static AbandonedLease abandonedLease(ScriptedCluster cluster) {
        return new AbandonedLease(cluster.world, cluster.chance, cluster.nodes);
    }

    private static void writePassedDates(ScriptedCluster cluster) {
        writePassedDate(cluster,
                date -> new Command.Put(KEY, KEY, Condition.ALWAYS, new Expiry.At(date), false));
        writePassedDate(cluster, date -> new Command.DefinedCall(RedisCommands.call("HSETEX",
                "hash", "PXAT", date.toString(), "FIELDS", "1", "field", "value")));
    }

    private static void writePassedDate(ScriptedCluster cluster, Function<Long, Command> write) {
        int leader = cluster.awaitLeader();
        cluster.pass(World.SECOND / 2);
        long date = loggedDate(cluster) + 1;
        cluster.pass(World.SECOND / 2);
        cluster.expect("the date passes without an entry", loggedDate(cluster) < date);
        cluster.write(leader, write.apply(date));
        if (loggedDate(cluster) < date)
            cluster.world.violated("a write has seen a date pass that the log has not reached");
    }

    private static long loggedDate(ScriptedCluster cluster) {
        var tables = cluster.invariants.tables();
        return tables.datesFrom(tables.appliedThrough()).getMax();
    }

    private static void repeatAfterSkip(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        var once = new Once(Bytes.utf8("id"), Txn.of(new Txn.Put(Bytes.utf8("once"), KEY)));
        var first = cluster.write(leader, once);
        cluster.write(leader, new Command.Put(KEY, KEY, Condition.ALWAYS,
                Expiry.after(Duration.ofHours(1)), false));
        for (var node : cluster.nodes) {
            node.crash(false);
            node.setWallClock(Duration.ofHours(3).toMillis());
        }
        cluster.await("the cluster skips more than an hour",
                () -> !cluster.invariants.tables().rows().containsKey(KEY));
        if (!cluster.write(cluster.awaitLeader(), once).at().equals(first.at()))
            cluster.world.violated("a repeated write has run twice after a skip of the clock");
    }

    private static void agreeLate(ScriptedCluster cluster, boolean setsTtl) {
        var tables = cluster.invariants.tables();
        var hour = Expiry.after(Duration.ofHours(1));
        var later = Bytes.utf8("later");
        cluster.write(cluster.awaitLeader(), new Command.Put(KEY, KEY, hour));
        cluster.pass(World.SECOND);
        for (var node : cluster.nodes) {
            cluster.stop(node.index());
            node.setWallClock(Duration.ofHours(node.index() == 0 ? -400_000 : 3).toMillis());
        }
        cluster.start(0);
        cluster.start(1);
        cluster.write(cluster.awaitLeader(),
                new Command.Put(later, later, setsTtl ? hour : Expiry.NEVER));
        if (tables.isGone(KEY) || !tables.stamp().doubt().isUnconfirmed())
            cluster.world.violated("one clock has decided the downtime");
        cluster.start(2);
        cluster.await("the voters agree", () -> !tables.stamp().doubt().isUnconfirmed());
        if (tables.isGone(later)) cluster.world.violated("downtime has ended a later TTL");
        if (!setsTtl && !tables.isGone(KEY)) cluster.world.violated("downtime has not counted");
        // A run ends when no key has a TTL.
        for (var key : List.of(KEY, later))
            cluster.write(cluster.awaitLeader(), new Command.Put(key, key));
    }

    private static void stepEarly(ScriptedCluster cluster) {
        int old = cluster.awaitLeader();
        cluster.write(old, new Command.Put(KEY, KEY, Expiry.after(Duration.ofHours(1))));
        cluster.nodes.forEach(node -> node.setWallClock(Duration.ofDays(1).toMillis()));
        // The followers apply this entry after their election, when they have read the new clocks.
        cluster.drop((_, to, _) -> to == old);
        var _ = cluster.send(old, new Command.Put(Bytes.utf8("last"), KEY));
        cluster.pass(2 * World.MILLI);
        cluster.isolate(old);
        cluster.pass(3 * World.SECOND);
        if (cluster.invariants.tables().isGone(KEY))
            cluster.world.violated("a step of running clocks has counted as downtime");
        cluster.heal();
        cluster.write(cluster.awaitLeader(), new Command.Put(KEY, KEY));
    }

    private static void leadWithFastClock(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        cluster.write(leader, new Command.Put(KEY, KEY));
        cluster.write(leader, new Command.Put(KEY, KEY,
                new Expiry.At(loggedDate(cluster) + Duration.ofHours(1).toMillis())));
        cluster.node(leader).setWallClock(Duration.ofDays(1).toMillis());
        cluster.pass(5 * World.SECOND);
        requireWarning(cluster, "its clock is 24 hours ahead", true);
        if (cluster.invariants.tables().isGone(KEY))
            cluster.world.violated("one clock has expired a key");
        cluster.write(leader, new Command.Put(KEY, KEY));
        cluster.node(leader).setWallClock(0);
        cluster.pass(3 * World.SECOND);
        requireWarning(cluster, "clock", false);
    }

    private static void requireWarning(ScriptedCluster cluster, String text, boolean isExpected) {
        cluster.running().forEach(index -> cluster.node(index).onLoop(node -> {
            var warnings = node.store().cluster().warnings();
            if (warnings.toString().contains(text) != isExpected)
                cluster.world.violated("a node has the warnings " + warnings);
        }));
        cluster.pass(10 * World.MILLI);
    }

    private static void correctByRestart(ScriptedCluster cluster) {
        var other = Bytes.utf8("other");
        cluster.write(cluster.awaitLeader(),
                new Command.Put(KEY, KEY, Expiry.after(Duration.ofDays(30))));
        for (int days : new int[]{-19_000, 0, 31}) {
            if (cluster.invariants.tables().isGone(KEY))
                cluster.world.violated("a correction has counted as downtime");
            cluster.stop(0);
            cluster.node(0).setWallClock(Duration.ofDays(days).toMillis());
            cluster.start(0);
            cluster.write(cluster.awaitLeader(), new Command.Put(other, other));
        }
        if (!cluster.invariants.tables().isGone(KEY))
            cluster.world.violated("downtime has not counted");
    }

    /// Each jump is short, because a long one would earn the lease an equally long grace period.
    private static void jumpDuringLease(ScriptedCluster cluster) {
        int leader = cluster.awaitLeader();
        long term = cluster.raft(leader).term();
        var lease = (Result.Leased) cluster
                .write(leader, new LeaseEdit.Grant(Duration.ofSeconds(3))).result();
        for (int i = 0; i < 10; i++) {
            cluster.node(leader).jumpClock(400 * World.MILLI);
            cluster.pass(50 * World.MILLI);
        }
        cluster.pass(World.SECOND);
        var outcome = cluster.ask(leader, new LeaseEdit.Describe(lease.id(), LeaseEdit.ANY_USER));
        if (outcome instanceof Outcome.Refused(Refusal.NoLease _))
            cluster.world.violated("a lease has ended after half of its time");
        cluster.expect("the same leader still has the lease",
                outcome instanceof Outcome.Applied && cluster.raft(leader).term() == term);
    }
}
