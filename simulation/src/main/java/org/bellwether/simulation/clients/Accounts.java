package org.bellwether.simulation.clients;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Consistency;
import org.bellwether.api.Expiry;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Step;
import org.bellwether.api.Watch;
import org.bellwether.node.Node;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.invariants.Invariants;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.WallClocks;
import org.bellwether.simulation.world.World;
import org.jspecify.annotations.Nullable;

/// Clients with writes that a simple register cannot model: they depend on the current value, or
/// their keys expire. The clients add to a counter, move amounts between two accounts with a
/// constant sum of zero, and set expiring keys. They compare each answer with what they know.
public final class Accounts {
    private static final Bytes COUNTER = Bytes.utf8("counter");
    private static final Bytes ONE = Bytes.utf8("account 1");
    private static final Bytes OTHER = Bytes.utf8("account 2");
    private static final int CLIENTS = 2;
    private static final long THINK = 30 * World.MILLI;
    private static final Duration TIMEOUT = Duration.ofMillis(800);
    /// The maximum rate of cluster time while it follows a wall clock, on a machine with a fast
    /// clock.
    private static final double RATE_MAX = 17.0 / 16 * 1.07;
    /// The date in the log may differ so much from the voters' wall clocks.
    private static final long DATE_ERROR_MILLIS = 150;
    /// A date that is further behind the voters' clocks is not confirmed.
    private static final long DATE_LAG_MILLIS_MAX = 1_000;

    private final World world;
    private final Chance chance;
    private final List<SimulatedNode> nodes;
    private final Invariants invariants;
    private final WallClocks wallClocks;
    private int pending;
    private boolean stopped;
    private int keysMade;
    /// The sum of all acknowledged additions, and of all that may have been done.
    private long added;
    private long asked;

    public Accounts(World world, Chance chance, List<SimulatedNode> nodes, Invariants invariants,
            WallClocks wallClocks) {
        this.world = world;
        this.chance = chance;
        this.nodes = nodes;
        this.invariants = invariants;
        this.wallClocks = wallClocks;
    }

    public void start() {
        for (int client = 0; client < CLIENTS; client++)
            later();
    }

    public void stop() {
        stopped = true;
    }

    public boolean isIdle() {
        return pending == 0;
    }

    /// The clients do not wait for answers.
    private void later() {
        world.after(chance.untilNext(THINK), this::next);
    }

    private void next() {
        if (stopped) return;
        later();
        switch (chance.below(6)) {
            case 0 -> add();
            case 1 -> readCounter();
            case 2 -> move();
            case 3 -> moveIfUnchanged();
            case 4 -> readAccounts();
            default -> {
                if (wallClocks.isFaulty() && invariants.tables().hasDates() && chance.percent(50))
                    setDate();
                else
                    setExpiring();
            }
        }
    }

    /// Sends a request to a random node; `heard` is called once, with [Outcome.Unknown] if the node
    /// dies.
    private void ask(Consumer<Outcome> heard, Question question) {
        var node = nodes.get(chance.below(nodes.size()));
        if (!node.isUp()) {
            heard.accept(new Outcome.Overloaded(Outcome.Busy.NOT_READY, "the node is down"));
            return;
        }
        pending++;
        boolean[] answered = {false};
        Consumer<Outcome> once = outcome -> {
            if (answered[0]) return;
            answered[0] = true;
            pending--;
            world.note(node.index(), "answers an account", outcome, outcome.valueBytes());
            if (outcome instanceof Outcome.Refused(var why) && !mayRefuse(why))
                world.violated("an account was refused: " + why);
            heard.accept(outcome);
        };
        node.onDeath(() -> once.accept(new Outcome.Unknown("the node died")));
        node.onLoop(it -> question.ask(it, once));
    }

    /// A refusal is allowed while the cluster does not support the command yet, or if there is no
    /// space. A sole voter has no source for a repair, so it refuses the keys of a bad block.
    private boolean mayRefuse(Refusal why) {
        return switch (why) {
            case Refusal.Rejected(var error) -> error.contains("is corrupt")
                    && world.counts().get(FaultCounts.Kind.BAD_BLOCKS) > 0;
            case Refusal.Conflict _, Refusal.StorageFull _, Refusal.ConditionFailed _ -> true;
            case Refusal.OverLimit _, Refusal.Malformed _, Refusal.Arithmetic _, Refusal.Lost _, Refusal.Forgotten _, Refusal.Compacted _, Refusal.NotYet _, Refusal.NoLease _, Refusal.NoFeed _, Refusal.Forbidden _ ->
                false;
        };
    }

    private interface Question {
        void ask(Node node, Consumer<Outcome> reply);
    }

    private void write(Command command, Consumer<Outcome> heard) {
        ask(heard, (node, reply) -> node.store().write(command, TIMEOUT, reply));
    }

    private void read(Read read, Consumer<Outcome> heard) {
        ask(heard,
                (node, reply) -> node.store().read(read, Consistency.LINEARIZABLE, TIMEOUT, reply));
    }

    // The counter.

    private void add() {
        int amount = chance.between(1, 9);
        long before = added;
        asked += amount;
        write(new Command.Edit(COUNTER, new Amendment.Add(amount)), outcome -> {
            switch (outcome) {
                case Outcome.Applied applied -> {
                    added += amount;
                    world.counts().count(FaultCounts.Kind.ADDS);
                    if (applied.result() instanceof Result.Amount(long sum))
                        requireWithin(before + amount, sum);
                    else
                        world.violated("an add was answered with " + applied.result());
                }
                case Outcome.Unknown _ -> {
                }
                case Outcome.Accepted _ -> world.violated("an add was answered with " + outcome);
                case Outcome.Refused _, Outcome.NotLeader _, Outcome.Overloaded _ ->
                    asked -= amount;
            }
        });
    }

    private void readCounter() {
        long before = added;
        read(new Read.Get(COUNTER), outcome -> {
            if (outcome instanceof Outcome.Applied applied)
                requireWithin(before, numberIn(applied.result()));
        });
    }

    private void requireWithin(long least, long sum) {
        if (sum < least || sum > asked) {
            world.violated("the counter is " + sum + "; acknowledged before were " + least
                    + ", asked for " + asked);
        }
    }

    private static long numberIn(Result result) {
        return result instanceof Result.Found(var value)
                ? Long.parseLong(new String(value.value().array(), US_ASCII))
                : 0;
    }

    // The accounts.

    private static List<Step> steps(int amount) {
        return List.of(new Command.Edit(ONE, new Amendment.Add(amount)),
                new Command.Edit(OTHER, new Amendment.Add(-amount)), new Read.Get(ONE),
                new Read.Get(OTHER));
    }

    private void move() {
        var transaction = new Command.Transaction(List.of(), steps(chance.between(-50, 50)));
        write(transaction, outcome -> moved(outcome, null));
    }

    private void moveIfUnchanged() {
        read(new Read.Get(ONE), seen -> {
            if (!(seen instanceof Outcome.Applied applied)
                    || !(applied.result() instanceof Result.Found(var value)) || stopped)
                return;
            int amount = chance.between(-50, 50);
            var watch = new Watch(ONE, value.modified());
            long expected = numberIn(applied.result()) + amount;
            write(new Command.Transaction(List.of(watch), steps(amount)),
                    outcome -> moved(outcome, expected));
        });
    }

    private void moved(Outcome outcome, @Nullable Long expected) {
        if (!(outcome instanceof Outcome.Applied applied)) return;
        world.counts().count(FaultCounts.Kind.TRANSACTIONS);
        if (!(applied.result() instanceof Result.Steps(var outcomes))) {
            world.violated("a transaction was answered with " + applied.result());
            return;
        }
        var results = new ArrayList<Result>();
        for (var each : outcomes) {
            if (each instanceof Outcome.Applied done)
                results.add(done.result());
            else
                world.violated("a step was answered with " + each);
        }
        if (results.size() != 4) return;
        requireNothingLost(numberIn(results.get(2)), numberIn(results.get(3)));
        if (expected != null && numberIn(results.get(2)) != expected)
            world.violated("what was watched had changed: " + results + ", not " + expected);
    }

    private void readAccounts() {
        read(new Read.GetMany(List.of(ONE, OTHER)), outcome -> {
            if (outcome instanceof Outcome.Applied applied
                    && applied.result() instanceof Result.Batch(var results))
                requireNothingLost(numberIn(results.get(0)), numberIn(results.get(1)));
        });
    }

    private void requireNothingLost(long one, long other) {
        if (one + other != 0)
            world.violated("the accounts hold " + one + " and " + other);
    }

    // Expiring keys.

    private void setExpiring() {
        var key = Bytes.utf8("expiring " + keysMade++);
        long stays = chance.between(30, 1_500);
        long called = world.now();
        long wall = wallClocks.earliestMillis();
        var put = new Command.Put(key, key, Condition.ALWAYS, new Expiry.In(stays), false);
        write(put, outcome -> {
            if (outcome instanceof Outcome.Applied applied)
                follow(key, called, stays, dateLag(applied, wall));
        });
    }

    /// Returns by how much the date of a write was behind the wall clock at its call.
    private long dateLag(Outcome.Applied write, long wallMillis) {
        long date = invariants.tables().dateOf(write.at().number());
        return date == 0 ? 0 : Math.clamp(wallMillis - date, 0, DATE_LAG_MILLIS_MAX);
    }

    /// Reads the key until it is gone.
    private void follow(Bytes key, long called, long stays, long dateLag) {
        if (stopped) return;
        boolean wasGone = invariants.tables().isGone(key);
        read(new Read.Get(key), outcome -> {
            if (!(outcome instanceof Outcome.Applied applied)) {
                world.after(THINK, () -> follow(key, called, stays, dateLag));
            } else if (applied.result() instanceof Result.Found) {
                if (wasGone) world.violated(key + " is there, although it had expired");
                world.after(chance.untilNext(5 * THINK), () -> follow(key, called, stays, dateLag));
            } else {
                checkExpiry(key, called, stays, dateLag);
            }
        });
    }

    private void checkExpiry(Bytes key, long called, long stays, long dateLag) {
        world.counts().count(FaultCounts.Kind.EXPIRED);
        if (!invariants.tables().isGone(key))
            world.violated(key + " is gone, but has not expired");
        // A clock that jumps forward reports that this time has passed. The same does a wall clock over a restart.
        boolean jumped = world.counts().get(FaultCounts.Kind.CLOCK_JUMPS) > 0
                || world.counts().get(FaultCounts.Kind.WALL_CLOCK_JUMPS) > 0
                        && world.counts().get(FaultCounts.Kind.RESTARTS) > 0;
        double passed = (world.now() - called) / 1e6 * RATE_MAX + 2;
        // A restarted leader counts from the logged date, and cannot tell its lag from downtime.
        if (world.counts().get(FaultCounts.Kind.RESTARTS) > 0) passed += dateLag;
        if (!jumped && passed < stays) {
            world.violated(
                    key + " was to stay for " + stays + " ms, and was gone after "
                            + (world.now() - called) / World.MILLI);
        }
    }

    // Keys that expire at a date.

    private void setDate() {
        var key = Bytes.utf8("date " + keysMade++);
        long date = wallClocks.millisOf(chance.below(nodes.size())) + chance.between(30, 1_500);
        write(new Command.Put(key, key, Condition.ALWAYS, new Expiry.At(date), false), outcome -> {
            if (outcome instanceof Outcome.Applied) followDate(key, date);
        });
    }

    /// Reads the key until it is gone. A write does it, because each entry brings the leader's date with it.
    private void followDate(Bytes key, long date) {
        if (stopped) return;
        boolean wasGone = invariants.tables().isGone(key);
        long earliest = wallClocks.earliestMillis();
        long jumps = clockJumps();
        boolean wereSteady = wallClocks.wereSteady();

        write(new Command.Put(key, key, Condition.EXISTS, Expiry.KEEP, false), outcome -> {
            if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
                world.counts().count(FaultCounts.Kind.DATES_PASSED);
                if (wallClocks.latestEverMillis() < date - DATE_ERROR_MILLIS
                        - wallClocks.monotonicErrorMillis())
                    world.violated(key + " is gone, but no clock has shown its date");
                return;
            }
            if (outcome instanceof Outcome.Applied) {
                if (wasGone) world.violated(key + " is there, although it had expired");
                // A date that no majority has confirmed may lack downtime.
                boolean isConfirmed = world.counts().get(FaultCounts.Kind.UNCONFIRMED_DATES) == 0;
                if (jumps == clockJumps() && wereSteady && isConfirmed
                        && earliest > date + DATE_LAG_MILLIS_MAX
                                + wallClocks.monotonicErrorMillis())
                    world.violated(key + " is there " + (earliest - date) + " ms after its date");
            }
            world.after(chance.untilNext(15 * THINK), () -> followDate(key, date));
        });
    }

    private long clockJumps() {
        return world.counts().get(FaultCounts.Kind.WALL_CLOCK_JUMPS);
    }
}
