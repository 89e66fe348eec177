package org.bellwether.simulation.clients;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Txn;
import org.bellwether.api.Versioned;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;

/// Sends [NumberedWrite]s as the Java client does, but with little patience and short periods. So a
/// first attempt often arrives after its number was settled, or after the row of its slot has expired.
///
/// Twenty writes share a counter, and each adds 1 to an octal digit of its own. At the end, that digit
/// tells how often the write has taken effect, and each returned sum tells which writes came before.
public final class NumberedClients {
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMillis(800);
    private static final long WRITE_TIMEOUT = 3 * World.SECOND;
    private static final long PAUSE = 25 * World.MILLI;
    private static final int WRITERS = 3;
    private static final int DIGITS = 20;
    private static final int DIGIT_BITS = 3;
    private static final Outcome NO_REPLY = new Outcome.Unknown("the client has given up");

    private final World world;
    private final Chance chance;
    private final List<SimulatedNode> nodes;
    private final List<Counter> counters = new ArrayList<>();
    private final Deque<Bytes> freeSlots = new ArrayDeque<>();
    private int slots;
    private long lastNumber;
    /// The cluster's clock minus the virtual time, by the node that was asked last.
    private long clockOffsetMillis;
    private int openWrites;
    private int openAttempts;
    private boolean stopped;

    private static final class Counter {
        final Bytes key;
        final List<Addition> additions = new ArrayList<>();
        long highestSeen;

        Counter(Bytes key) {
            this.key = key;
        }
    }

    public NumberedClients(World world, Chance chance, List<SimulatedNode> nodes) {
        this.world = world;
        this.chance = chance;
        this.nodes = nodes;
    }

    public void start() {
        for (int i = 0; i < WRITERS; i++)
            write();
    }

    public void stop() {
        stopped = true;
    }

    public boolean isIdle() {
        return openWrites == 0 && openAttempts == 0;
    }

    private void later(Runnable task) {
        world.after(chance.untilNext(PAUSE), task);
    }

    private void write() {
        if (stopped) return;
        if (counters.isEmpty() || counters.getLast().additions.size() == DIGITS)
            counters.add(new Counter(Bytes.utf8("numbered " + counters.size())));
        var addition = new Addition(counters.getLast());
        counters.getLast().additions.add(addition);
        openWrites++;
        addition.attempt();
    }

    /// The row of a slot expires only if later writes leave it alone.
    private Bytes takeSlot() {
        if (!freeSlots.isEmpty() && chance.percent(40)) freeSlots.pop();
        return freeSlots.isEmpty() ? Bytes.utf8("\0slot " + ++slots) : freeSlots.pop();
    }

    private void send(NumberedWrite write, Ack ack, Consumer<Outcome> done) {
        TxnClients.ask(world, nodes.get(chance.below(nodes.size())), (store, reply) -> {
            clockOffsetMillis = store.elapsedMillis() - world.now() / World.MILLI;
            store.write(write, ack, ATTEMPT_TIMEOUT, reply);
        }, outcome -> {
            world.note(-1, "answers a numbered write", outcome, write.number());
            done.accept(outcome);
        });
    }

    private static long numberIn(Bytes value) {
        return Long.parseLong(value.toUtf8());
    }

    /// One write of the application, through all its attempts.
    private final class Addition {
        private final Counter counter;
        private final long amount;
        /// The counter's value after this write, if it is a compare-and-set.
        private final long swappedIn;
        private final Command command;
        private final long deadline = world.now() + WRITE_TIMEOUT;
        private Outcome outcome = NO_REPLY;

        Addition(Counter counter) {
            this.counter = counter;
            this.amount = 1L << DIGIT_BITS * counter.additions.size();
            this.swappedIn = counter.highestSeen + amount;
            var add = new Command.Edit(counter.key, new Amendment.Add(amount));
            this.command = switch (chance.below(4)) {
                case 0 -> add;
                case 1 -> new Command.Transaction(List.of(), List.of(add));
                case 2 -> Txn.of(new Txn.Increment(counter.key, amount));
                default -> new Command.Put(counter.key, Bytes.utf8(Long.toString(swappedIn)),
                        counter.highestSeen == 0
                                ? Condition.ABSENT
                                : new Condition.ValueIs(
                                        Bytes.utf8(Long.toString(counter.highestSeen))));
            };
        }

        /// Sends the command under a new number.
        void attempt() {
            long period = chance.between(50, 1_000) * World.MILLI;
            var write = new NumberedWrite(takeSlot(), ++lastNumber,
                    Math.max(0, clockOffsetMillis + (world.now() + period) / World.MILLI), command);
            var ack = chance.percent(10) ? Ack.ALL : Ack.QUORUM;
            boolean isDelayed = chance.percent(20);
            boolean[] isOver = {false};
            Consumer<Outcome> first = reply -> {
                if (!isOver[0])
                    onAttempt(write, period, reply);
                else if (reply.equals(NumberedWrite.NOT_RUN))
                    world.counts().count(FaultCounts.Kind.LATE_ATTEMPTS_DROPPED);
                isOver[0] = true;
            };
            openAttempts++;
            world.after(isDelayed ? chance.between(0, 2 * period) : 0,
                    () -> send(write, ack, first.andThen(_ -> openAttempts--)));
            if (isDelayed || chance.percent(30))
                world.after(chance.untilNext(PAUSE / 4), () -> first.accept(NO_REPLY));
        }

        private void onAttempt(NumberedWrite write, long period, Outcome reply) {
            if (reply instanceof Outcome.Unknown) {
                world.after(chance.percent(10) ? chance.between(0, 2 * period) : 0,
                        () -> settle(write));
            } else if (reply.isSafeToRetry() || reply.equals(NumberedWrite.FORGOTTEN)) {
                repeat(write, reply);
            } else {
                if (reply instanceof Outcome.Refused(var why) && !mayRefuse(why))
                    world.violated("a numbered write was refused: " + why);
                end(write, reply);
            }
        }

        /// A cluster that is being upgraded refuses numbered writes at first.
        private static boolean mayRefuse(Refusal why) {
            return why instanceof Refusal.ConditionFailed || why instanceof Refusal.StorageFull
                    || why instanceof Refusal.Conflict;
        }

        private void settle(NumberedWrite write) {
            if (isOverdue()) {
                end(write, NO_REPLY);
                return;
            }
            send(new NumberedWrite(write.slot(), write.number(), write.untilMillis(), null),
                    Ack.QUORUM, reply -> onSettled(write, reply));
        }

        private void onSettled(NumberedWrite write, Outcome reply) {
            if (reply instanceof Outcome.Applied) {
                world.counts().count(FaultCounts.Kind.SETTLED_AS_RUN);
                end(write, reply);
            } else if (reply.equals(NumberedWrite.NOT_RUN)) {
                world.counts().count(FaultCounts.Kind.SETTLED_AS_NOT_RUN);
                repeat(write, reply);
            } else if (reply.equals(NumberedWrite.FORGOTTEN)) {
                world.counts().count(FaultCounts.Kind.WRITES_FORGOTTEN);
                end(write, new Outcome.Unknown("the cluster has forgotten it"));
            } else {
                later(() -> settle(write));
            }
        }

        /// Some applications have a short timeout.
        private boolean isOverdue() {
            return world.now() >= deadline || chance.percent(4);
        }

        /// @param why says that the attempt has no effect
        private void repeat(NumberedWrite write, Outcome why) {
            if (isOverdue()) {
                end(write, why);
                return;
            }
            freeSlots.push(write.slot());
            later(this::attempt);
        }

        private void end(NumberedWrite write, Outcome last) {
            outcome = last;
            if (last instanceof Outcome.Applied(var result, var _))
                counter.highestSeen = Math.max(counter.highestSeen, sumIn(result));
            if (last instanceof Outcome.Refused(Refusal.ConditionFailed(var current, var _))
                    && current != null)
                counter.highestSeen = Math.max(counter.highestSeen, numberIn(current.value()));
            freeSlots.push(write.slot());
            openWrites--;
            later(NumberedClients.this::write);
        }

        /// Returns -1 for a result that does not fit the command.
        private long sumIn(Result result) {
            return switch (result.unwrap()) {
                case Result.Amount(long sum) when command instanceof Command.Edit -> sum;
                case Result.Written _ when command instanceof Command.Put -> swappedIn;
                case Result.Steps(var steps) when command instanceof Command.Transaction
                        && steps.getFirst() instanceof Outcome.Applied(Result.Amount it, var _) ->
                    it.value();
                case Result.Branch(var _, var results) when command instanceof Txn ->
                    numberIn(((Result.Range) results.getFirst()).items().getFirst().value()
                            .value());
                default -> -1;
            };
        }

        private long timesIn(long sum) {
            return sum / amount % (1 << DIGIT_BITS);
        }

        void judgeEffect(long finalSum) {
            long times = timesIn(finalSum);
            boolean isRight = outcome instanceof Outcome.Unknown
                    ? times <= 1
                    : times == (outcome instanceof Outcome.Applied ? 1 : 0);
            if (!isRight) world.violated(this + " has taken effect " + times + " times");
        }

        void judgeResult(long finalSum) {
            if (!(outcome instanceof Outcome.Applied(var result, var at))) return;
            long sum = sumIn(result);
            for (var other : counter.additions) {
                boolean isRight = other.outcome instanceof Outcome.Applied(var _, var otherAt)
                        ? other.timesIn(sum) == (otherAt.number() <= at.number() ? 1 : 0)
                        : other.timesIn(sum) <= other.timesIn(finalSum);
                if (sum < 0 || !isRight) world.violated(this + " contradicts " + other);
            }
        }

        @Override
        public String toString() {
            return "the numbered write %s with the outcome %s".formatted(command, outcome);
        }
    }

    /// @param rows the tables after all attempts have ended
    public void judge(Map<Bytes, Versioned> rows) {
        for (var counter : counters) {
            var row = rows.get(counter.key);
            long finalSum = row == null ? 0 : numberIn(row.value());
            counter.additions.forEach(addition -> addition.judgeEffect(finalSum));
            counter.additions.forEach(addition -> addition.judgeResult(finalSum));
        }
    }
}
