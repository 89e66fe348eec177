package org.bellwether.simulation.clients;

import static org.bellwether.simulation.collections.CollectionRequest.Action.READ_ALL;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Expiry;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Step;
import org.bellwether.node.Node;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.collections.CollectionHistory;
import org.bellwether.simulation.collections.CollectionKeys;
import org.bellwether.simulation.collections.CollectionKind;
import org.bellwether.simulation.collections.CollectionRequest;
import org.bellwether.simulation.collections.CollectionRequest.Action;
import org.bellwether.simulation.collections.CollectionRequest.Item;
import org.bellwether.simulation.collections.DateRange;
import org.bellwether.simulation.history.Verdict;
import org.bellwether.simulation.invariants.TableRules;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.WallClocks;
import org.bellwether.simulation.world.World;

/// Clients that use collections of all types and large strings, in several databases. They all work
/// on one set of [CollectionKeys], which is replaced before its history is too hard to check. Some
/// clients only send blocking commands.
public final class CollectionClients {
    private static final int CLIENTS = 3;
    private static final int WAITING_CLIENTS = 3;
    private static final long THINK = 25 * World.MILLI;
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);
    private static final int UNKNOWNS_MAX = 3;
    private static final int MANY_ITEMS = 100;
    private static final int SHARED_DATABASE = Limits.DATABASES - 1;

    private final World world;
    private final Chance chance;
    private final List<SimulatedNode> nodes;
    private final TableRules tables;
    private final WallClocks wallClocks;
    private final List<UsedKeys> used = new ArrayList<>();
    private Runnable onLargeWrite = () -> {
    };
    private int unusedDatabase = 1;
    private int pending;
    private int unreadKeys;
    private boolean stopped;

    /// @param firstEntry the last entry that was applied before the first request
    private record UsedKeys(CollectionKeys names, CollectionHistory history,
            CollectionRequests requests, int firstEntry) {}

    /// The moment of a call, and the last entry that a node had applied then.
    private record Called(long time, int entry) {}

    public CollectionClients(World world, Chance chance, List<SimulatedNode> nodes,
            TableRules tables,
            WallClocks wallClocks) {
        this.world = world;
        this.chance = chance;
        this.nodes = nodes;
        this.tables = tables;
        this.wallClocks = wallClocks;
    }

    /// @param listener is told when a client uploads a string, or sends a command that changes many blocks
    public void start(Runnable listener) {
        onLargeWrite = listener;
        useNewKeys();
        for (int client = 0; client < CLIENTS + WAITING_CLIENTS; client++)
            thinkThenSend(client >= CLIENTS);
    }

    public void stop() {
        stopped = true;
    }

    public boolean isIdle() {
        return pending == 0 && unreadKeys == 0;
    }

    /// Ends each history with reads of all its keys, which show every lost element.
    public void readAllKeys(List<SimulatedNode> members) {
        for (var keys : used) {
            unreadKeys += 4;
            readFrom(0, keys, members);
        }
    }

    private void readFrom(int place, UsedKeys keys, List<SimulatedNode> members) {
        var request = new CollectionRequest(READ_ALL, place, List.of(new Item(0, 0)), 0);
        var called = calledNow();
        send(oneOf(members), keys.names.step(request), outcome -> {
            boolean isRead = record(keys, request, called, outcome)
                    || outcome instanceof Outcome.Refused(Refusal.Conflict _);
            if (isRead) unreadKeys--;
            int next = isRead ? place + 1 : place;
            if (next < 4) world.after(isRead ? 0 : THINK, () -> readFrom(next, keys, members));
        });
    }

    public void checkHistories(BiConsumer<String, Verdict> report) {
        for (var keys : used)
            report.accept(keys.names.toString(), keys.history.check());
    }

    // Choosing requests.

    /// Keys with databases of their own can be swapped and flushed without an effect on other histories.
    private void useNewKeys() {
        var kind = oneOf(List.of(CollectionKind.values()));
        boolean isAlone = unusedDatabase + 1 < SHARED_DATABASE && chance.percent(50);
        var size = CollectionRequests.pickSize(chance, kind);
        var names = isAlone
                ? new CollectionKeys(kind, size, used.size(), unusedDatabase++, unusedDatabase++)
                : new CollectionKeys(kind, size, used.size(), 0, SHARED_DATABASE);
        var history = new CollectionHistory(names);
        var requests = new CollectionRequests(chance, names, history,
                () -> wallClocks.millisOf(chance.below(nodes.size())));
        used.add(new UsedKeys(names, history, requests, tables.appliedThrough()));
    }

    private void thinkThenSend(boolean waits) {
        world.after(chance.untilNext(THINK), () -> {
            if (stopped) return;
            var last = used.getLast();
            if (last.requests.isExhausted() || last.history.unknowns() >= UNKNOWNS_MAX)
                useNewKeys();
            var keys = used.getLast();
            var node = oneOf(nodes);
            var blocking = keys.requests.blockingActions();
            if (!node.isUp() || waits && blocking.isEmpty()) {
                thinkThenSend(waits);
            } else if (waits) {
                await(node, keys, keys.requests.of(oneOf(blocking)));
            } else {
                if (chance.percent(2)) expireCopy(node, keys.names);
                perform(node, keys, keys.requests.next());
            }
        });
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(chance.below(choices.size()));
    }

    // Sending.

    private void perform(SimulatedNode node, UsedKeys keys, CollectionRequest request) {
        var called = calledNow();
        world.note(node.index(), "asked", request, request.place());
        if (request.action() == Action.REPLACE || request.action() == Action.STORE
                || request.items().size() >= MANY_ITEMS)
            onLargeWrite.run();
        send(node, keys.names.step(request), outcome -> {
            record(keys, request, called, outcome);
            countRareEvents(request, outcome);
            thinkThenSend(false);
        });
    }

    private void countRareEvents(CollectionRequest request, Outcome outcome) {
        var counts = world.counts();
        if (outcome instanceof Outcome.Refused(Refusal.StorageFull _))
            counts.count(FaultCounts.Kind.COLLECTIONS_WITHOUT_SPACE);
        if (!(outcome instanceof Outcome.Applied)) return;
        if (request.action() == Action.STORE) counts.count(FaultCounts.Kind.STORED_RESULTS);
        if (request.items().size() >= MANY_ITEMS) counts.count(FaultCounts.Kind.LONG_COMMANDS);
    }

    /// Some calls have no timeout. The client ends them, as a closed connection does.
    private void await(SimulatedNode node, UsedKeys keys, CollectionRequest request) {
        var called = calledNow();
        int millis = chance.between(20, 1_200);
        boolean hasTimeout = chance.percent(70);
        var call = keys.names.blockingCall(request, Duration.ofMillis(hasTimeout ? millis : 0));
        boolean[] hasBlocked = {false};
        world.note(node.index(), "waits", request, millis);
        var reply = once(node, outcome -> {
            boolean isEmpty = outcome instanceof Outcome.Applied(Result.Absent _, var _);
            // A call that its client has ended says nothing about the keys.
            if (hasTimeout || !isEmpty) record(keys, request, called, outcome);
            if (hasBlocked[0] && !isEmpty && outcome instanceof Outcome.Applied)
                world.counts().count(FaultCounts.Kind.WAITS_SERVED);
            if (outcome instanceof Outcome.Unknown)
                world.counts().count(FaultCounts.Kind.WAITS_UNKNOWN);
            thinkThenSend(true);
        });
        int process = node.starts();
        node.onLoop(it -> {
            var wait = it.store().await(call, Consistency.LINEARIZABLE, reply);
            later(node, process, THINK, () -> hasBlocked[0] = wait.isBlocked());
            if (!hasTimeout) later(node, process, millis * World.MILLI, wait::end);
        });
    }

    private void later(SimulatedNode node, int process, long nanos, Runnable task) {
        world.after(nanos, () -> {
            if (node.starts() == process) node.onLoop(_ -> task.run());
        });
    }

    /// The copy is outside of the histories. The rules for tables and blocks check its removal.
    private void expireCopy(SimulatedNode node, CollectionKeys names) {
        int database = names.firstDatabase();
        var copy = Bytes.utf8("copy of " + names.key(0));
        var expiry = Expiry.after(Duration.ofMillis(chance.between(1, 500)));
        var steps = List.of(
                CollectionKeys.in(database, new Command.Copy(Bytes.utf8(names.key(0)), copy, true)),
                CollectionKeys.in(database,
                        new Command.Expire(copy, expiry, Command.Expire.When.ALWAYS, false)));
        var reply = once(node, _ -> {
        });
        node.onLoop(
                it -> it.store().write(new Command.Transaction(List.of(), steps), TIMEOUT, reply));
    }

    private void send(SimulatedNode node, Step step, Consumer<Outcome> listener) {
        var reply = once(node, listener);
        node.onLoop(it -> submit(it, step, reply));
    }

    private void submit(Node node, Step step, Consumer<Outcome> reply) {
        switch (step) {
            case Command.Plain command -> node.store().write(command, TIMEOUT, reply);
            case Read.Plain read -> node.store().read(read,
                    chance.percent(50) ? Consistency.LINEARIZABLE : Consistency.LEASE, TIMEOUT,
                    reply);
        }
    }

    /// Returns a listener for the node's one answer. The outcome is unknown if the node dies first.
    private Consumer<Outcome> once(SimulatedNode node, Consumer<Outcome> listener) {
        pending++;
        boolean[] isAnswered = {false};
        Consumer<Outcome> reply = outcome -> {
            if (isAnswered[0]) {
                world.violated("a request on collections was answered again with " + outcome);
                return;
            }
            isAnswered[0] = true;
            pending--;
            world.note(node.index(), "answers", outcome.getClass().getSimpleName(),
                    outcome.valueBytes());
            listener.accept(outcome);
        };
        node.onDeath(() -> {
            if (!isAnswered[0]) reply.accept(new Outcome.Unknown("the node died"));
        });
        return reply;
    }

    private Called calledNow() {
        return new Called(world.now(), tables.appliedThrough());
    }

    private boolean record(UsedKeys keys, CollectionRequest request, Called called,
            Outcome outcome) {
        var dates = new DateRange(tables.datesFrom(called.entry).getMin(),
                tables.datesFrom(keys.firstEntry).getMax());
        try {
            boolean isAnswered = keys.history.add(request,
                    new CollectionHistory.Span(called.time, world.now(), dates), outcome);
            if (isAnswered) world.counts().count(FaultCounts.Kind.COLLECTION_REQUESTS);
            return isAnswered;
        } catch (IllegalArgumentException wrong) {
            world.violated(request + " on " + keys.names + " was answered with " + outcome + ": "
                    + wrong.getMessage());
            return false;
        }
    }
}
