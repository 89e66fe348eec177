package org.bellwether.simulation;

import static org.bellwether.simulation.ScriptedCluster.KEY;

import java.time.Duration;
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
