package org.bellwether.machine;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.RedisCall;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.Refusal;
import org.bellwether.machine.bits.Bitmaps;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.call.Invocation.Setting;
import org.bellwether.machine.dump.Dumps;
import org.bellwether.machine.geo.Places;
import org.bellwether.machine.hash.Hashes;
import org.bellwether.machine.hyperloglog.HyperLogLogs;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.ChangedKeyspace.Location;
import org.bellwether.machine.keyspace.CollectionRow;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.list.Lists;
import org.bellwether.machine.set.Sets;
import org.bellwether.machine.sort.Sorting;
import org.bellwether.machine.stream.Streams;
import org.bellwether.machine.string.Strings;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.machine.tree.Work;
import org.bellwether.machine.tree.WorkLimitException;
import org.bellwether.machine.zset.SortedSets;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;

/// Performs the commands of Redis for which a package of this module has a [Handler], each within its limit of work.
final class CallRunner {
    private static final Map<RedisCommand, Handler> HANDLERS = handlers();
    /// The work of all timers of one entry.
    private static final long TIMER_STEPS = 200_000;

    private final Limits limits;
    private final long stepsMax;
    private final int replyBytesMax;
    private final TurnBudget budget;
    private long steps;
    private long heldBytesMax = Long.MAX_VALUE;

    /// Creates a runner for entries, and for reads on the event loop.
    CallRunner(Limits limits, TurnBudget budget) {
        this(limits, Limits.CALL_STEPS_MAX, Limits.ANSWER_BYTES_MAX, budget);
    }

    CallRunner(Limits limits, long stepsMax, int replyBytesMax, TurnBudget budget) {
        this.limits = limits;
        this.stepsMax = stepsMax;
        this.replyBytesMax = replyBytesMax;
        this.budget = budget;
    }

    private static Map<RedisCommand, Handler> handlers() {
        var handlers = new EnumMap<RedisCommand, Handler>(RedisCommand.class);
        Hashes.register(handlers);
        Lists.register(handlers);
        Sets.register(handlers);
        SortedSets.register(handlers);
        Places.register(handlers);
        Streams.register(handlers);
        Bitmaps.register(handlers);
        HyperLogLogs.register(handlers);
        Sorting.register(handlers);
        Dumps.register(handlers);
        Strings.register(handlers);
        DatabaseCalls.register(handlers);
        if (handlers.size() != RedisCommand.values().length)
            throw new IllegalStateException("a command of Redis has no handler");
        return handlers;
    }

    Limits limits() {
        return limits;
    }

    /// Limits the memory of each later call. That is only for calls whose outcome no other node computes.
    void setHeldBytesMax(long bytes) {
        heldBytesMax = bytes;
    }

    /// Returns the work of all calls so far.
    long steps() {
        return steps;
    }

    Outcome read(Keyspace keyspace, int database, Read.Query query) {
        var call = query.call();
        long nowMillis = Math.max(query.nowMillis(), keyspace.now().clockMillis());
        var invocation = new Invocation(call, keyspace, new Setting(database, nowMillis,
                query.seed(), workFor(call), replyBytesMax, limits));
        var refusal = run(handlerOf(call), invocation);
        return outcome(refusal, invocation, keyspace);
    }

    Outcome write(ChangedKeyspace keyspace, int database, RedisCall call) {
        return write(keyspace, database, call, handlerOf(call));
    }

    Outcome write(ChangedKeyspace keyspace, int database, RedisCall call, Handler handler) {
        var now = keyspace.now();
        long seed = keyspace.revision().number() << Integer.SIZE ^ now.elapsedMillis();
        var invocation = new Invocation(call, keyspace, new Setting(database, now.clockMillis(),
                seed, workFor(call), replyBytesMax, limits));
        var refusal = run(handler, invocation);
        if (refusal == null) invocation.commit(keyspace);
        return outcome(refusal, invocation, keyspace);
    }

    /// Runs a command for at most so many steps, and drops its changes and its reply.
    void tryOut(Keyspace keyspace, int database, RedisCall call, long tryStepsMax) {
        run(handlerOf(call), new Invocation(call, keyspace, new Setting(database,
                keyspace.now().clockMillis(), 0, new Work(tryStepsMax), replyBytesMax, limits)));
    }

    /// Lets collections do the work that they have set their timers for. They share [#TIMER_STEPS], and what one leaves goes
    /// to those after it. Timers that find no steps left stay due.
    void runTimers(ChangedKeyspace keyspace, List<Location> keys) {
        long stepsEnd = steps + TIMER_STEPS;
        for (int i = 0; i < keys.size() && steps < stepsEnd; i++)
            runTimer(keyspace, keys.get(i), (stepsEnd - steps) / (keys.size() - i));
    }

    private void runTimer(ChangedKeyspace keyspace, Location key, long share) {
        var row = keyspace.stored(key.database(), key.key());
        if (row == null || !CollectionRow.isIn(row)) return;
        switch (CollectionRow.decode(row.value()).type()) {
            case HASH -> {
                var removal = timerCall(keyspace, key, RedisCommand.HDEL);
                if (run(call -> Hashes.onTimer(call, share), removal) == null)
                    removal.commit(keyspace);
            }
            case ZSET -> {
                var sweep = timerCall(keyspace, key, RedisCommand.ZREM);
                if (run(call -> SortedSets.onTimer(call, share), sweep) == null)
                    sweep.commitSameContents(keyspace);
            }
            case STRING, LIST, SET, STREAM -> {
                // These types set no timer.
            }
        }
    }

    /// A timer stops by itself, after at least one element. It has no limit of work, because a timer that was refused once
    /// would be refused for ever.
    ///
    /// @param similar the command whose work the timer does
    private Invocation timerCall(ChangedKeyspace keyspace, Location key, RedisCommand similar) {
        var call = new RedisCall(similar, List.of(key.key(), Bytes.EMPTY), false);
        return new Invocation(call, keyspace, new Setting(key.database(),
                keyspace.now().clockMillis(), 0, new Work(Long.MAX_VALUE, Long.MAX_VALUE, budget),
                replyBytesMax,
                limits));
    }

    private static Handler handlerOf(RedisCall call) {
        return Objects.requireNonNull(HANDLERS.get(call.command()));
    }

    private Work workFor(RedisCall call) {
        return new Work(stepsMax + (long) Limits.ARGUMENT_STEPS * call.arguments().size(),
                heldBytesMax, budget);
    }

    private @Nullable Refusal run(Handler handler, Invocation invocation) {
        try {
            handler.perform(invocation);
            return null;
        } catch (CallError error) {
            return error.refusal();
        } catch (WorkLimitException tooMuch) {
            return tooMuch.refusal();
        } catch (StorageException | TurnOverException interrupted) {
            throw interrupted;
        } catch (RuntimeException bug) {
            // It happens alike on all nodes and has changed nothing. Stopping would stop them all, at every start.
            return new Refusal.Rejected("ERR " + invocation.command().redisName()
                    + " has failed because of a bug, and changed nothing: " + bug);
        } finally {
            steps += invocation.work().steps();
        }
    }

    private static Outcome outcome(@Nullable Refusal refusal, Invocation invocation,
            Keyspace keyspace) {
        return refusal == null
                ? new Outcome.Applied(invocation.result(), keyspace.revision())
                : new Outcome.Refused(refusal);
    }
}
