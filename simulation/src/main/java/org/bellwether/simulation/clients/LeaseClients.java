package org.bellwether.simulation.clients;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.KeyRange;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;

/// Holds leases with two keys each, renews them for a while, and lets them run out. Wall clocks jump and
/// leaders change meanwhile. No lease may be gone before its time, its keys must go together, and each
/// must end.
public final class LeaseClients {
    private static final Duration TIMEOUT = Duration.ofMillis(800);
    private static final long TTL = 1_500 * World.MILLI;
    /// The leader's clock may run a little fast.
    private static final long SAFE_TTL = TTL * 9 / 10;
    private static final int HOLDERS = 3;

    private final World world;
    private final Chance chance;
    private final List<SimulatedNode> nodes;
    private int holding;
    private boolean stopped;

    private static final class Held {
        final long id;
        final KeyRange range;
        long safeUntil;
        int renewalsLeft;

        Held(long id, long safeUntil, int renewals) {
            this.id = id;
            this.range = KeyRange.withPrefix(Bytes.utf8("lease/" + id + "/"));
            this.safeUntil = safeUntil;
            this.renewalsLeft = renewals;
        }
    }

    public LeaseClients(World world, Chance chance, List<SimulatedNode> nodes) {
        this.world = world;
        this.chance = chance;
        this.nodes = nodes;
    }

    public void start() {
        for (int i = 0; i < HOLDERS; i++)
            grant();
    }

    public void stop() {
        stopped = true;
    }

    public boolean isIdle() {
        return holding == 0;
    }

    private void write(Command command, Consumer<Outcome> done) {
        TxnClients.ask(world, nodes.get(chance.below(nodes.size())),
                (store, reply) -> store.write(command, TIMEOUT, reply),
                outcome -> world.after(chance.untilNext(40 * World.MILLI),
                        () -> done.accept(outcome)));
    }

    private void grant() {
        if (stopped) return;
        long sent = world.now();
        write(new LeaseEdit.Grant(Duration.ofNanos(TTL)), outcome -> {
            if (outcome instanceof Outcome.Applied(Result.Leased lease, var _)) {
                holding++;
                attach(new Held(lease.id(), sent + SAFE_TTL, chance.below(40)));
            } else {
                grant();
            }
        });
    }

    private void attach(Held held) {
        var puts = Stream.of("a", "b").<Txn.Op>map(name -> new Txn.Put(
                Bytes.utf8(held.range.from().toUtf8() + name), Bytes.EMPTY,
                Traits.ofLease(held.id)))
                .toList();
        write(new Txn(List.of(), puts, List.of()), outcome -> {
            if (outcome instanceof Outcome.Refused(Refusal.NoLease _))
                ended(held);
            else if (outcome instanceof Outcome.Applied)
                renew(held);
            else
                attach(held);
        });
    }

    private void renew(Held held) {
        if (stopped || held.renewalsLeft-- <= 0) {
            awaitEnd(held);
            return;
        }
        long sent = world.now();
        write(new LeaseEdit.Renew(held.id, LeaseEdit.ANY_USER), outcome -> {
            if (outcome instanceof Outcome.Applied) held.safeUntil = sent + SAFE_TTL;
            if (outcome instanceof Outcome.Refused(Refusal.NoLease _))
                awaitEnd(held);
            else
                renew(held);
        });
    }

    private void awaitEnd(Held held) {
        write(Txn.of(new Txn.Get(new RangeRead(held.range))), outcome -> {
            long count = outcome instanceof Outcome.Applied(Result.Branch branch, var _)
                    ? ((Result.Range) branch.results().getFirst()).count()
                    : 2;
            if (count == 1) world.violated("only one key of a lease is gone");
            if (count == 0)
                ended(held);
            else
                awaitEnd(held);
        });
    }

    private void ended(Held held) {
        if (world.now() < held.safeUntil)
            world.violated("a lease has ended " + (held.safeUntil - world.now()) / World.MILLI
                    + " ms early");
        world.counts().count(FaultCounts.Kind.LEASES_ENDED);
        holding--;
        grant();
    }
}
