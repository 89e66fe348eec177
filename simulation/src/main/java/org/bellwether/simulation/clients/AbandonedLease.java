package org.bellwether.simulation.clients;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Command;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.jspecify.annotations.Nullable;

/// Checks that a lease which is never renewed ends on time, while leadership is handed over again and
/// again, or while the leader is starved of CPU. An unplanned election must not end it early. This runs
/// when all other faults have ended.
public record AbandonedLease(World world, Chance chance, List<SimulatedNode> nodes) {
    private static final Duration TIMEOUT = Duration.ofMillis(800);
    private static final long TTL = 1_500 * World.MILLI;
    /// The grace period and the elections.
    private static final long LATENESS_MAX = 2 * World.SECOND;
    private static final long HANDOVER_INTERVAL = 600 * World.MILLI;
    private static final long STALL = 120 * World.MILLI;

    /// Longer than any election timeout.
    private static final long PAUSE = 900 * World.MILLI;

    public void check() {
        check(chance.percent(60), STALL);
        checkElection();
    }

    public void checkHandovers() {
        check(true, STALL);
    }

    public void checkElection() {
        check(false, PAUSE);
    }

    private void check(boolean handsOver, long stall) {
        long sent = world.now();
        if (!(write(new LeaseEdit.Grant(
                Duration.ofNanos(TTL))) instanceof Outcome.Applied(Result.Leased lease, var _)))
            return;
        long latest = world.now() + TTL + LATENESS_MAX;
        // The next leader should find the lease in its tables.
        world.runUntil(world.now() + STALL);
        while (world.violation() == null) {
            long plannedTerm = term() + (handsOver ? 1 : 0);
            disturb(handsOver, stall);
            long asked = world.now();
            var outcome = write(new LeaseEdit.Describe(lease.id(), LeaseEdit.ANY_USER));
            if (outcome instanceof Outcome.Refused(Refusal.NoLease _)) {
                long early = sent + TTL * 9 / 10 - world.now();
                if (early > 0)
                    world.violated("a lease has ended " + early / World.MILLI + " ms early");
                world.counts().count(FaultCounts.Kind.LEASES_ON_TIME);
                return;
            }
            // An unplanned election starts the time again.
            if (stall == PAUSE || term() > plannedTerm || !(outcome instanceof Outcome.Applied))
                return;
            if (asked > latest) world.violated("an abandoned lease has outlived its grace period");
        }
    }

    private void disturb(boolean handsOver, long stall) {
        if (handsOver)
            leader().transfer();
        else
            leader().stopFor(stall);
        world.runUntil(world.now() + (handsOver ? HANDOVER_INTERVAL : stall));
    }

    private SimulatedNode leader() {
        return nodes.stream().filter(SimulatedNode::leads)
                .max(Comparator.comparingLong(AbandonedLease::termOf)).orElse(nodes.getFirst());
    }

    private long term() {
        return nodes.stream().mapToLong(AbandonedLease::termOf).max().orElseThrow();
    }

    private static long termOf(SimulatedNode node) {
        var raft = node.raft();
        return raft == null ? 0 : raft.term();
    }

    /// Returns null if the run has failed meanwhile.
    private @Nullable Outcome write(Command command) {
        var outcome = new CompletableFuture<Outcome>();
        TxnClients.ask(world, leader(), (store, reply) -> store.write(command, TIMEOUT, reply),
                outcome::complete);
        while (!outcome.isDone() && world.violation() == null)
            world.runUntil(world.now() + World.MILLI);
        return outcome.getNow(null);
    }
}
