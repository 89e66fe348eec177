package org.bellwether.simulation;

import static org.bellwether.simulation.collections.CollectionRequest.Action.ADD;
import static org.bellwether.simulation.collections.CollectionRequest.Action.AWAIT_ENTRY;
import static org.bellwether.simulation.collections.CollectionRequest.Action.AWAIT_TAKE;
import static org.bellwether.simulation.collections.CollectionRequest.Action.AWAIT_TRANSFER;
import static org.bellwether.simulation.collections.CollectionRequest.Action.COPY;
import static org.bellwether.simulation.collections.CollectionRequest.Action.COUNT;
import static org.bellwether.simulation.collections.CollectionRequest.Action.CREATE_GROUP;
import static org.bellwether.simulation.collections.CollectionRequest.Action.DELETE;
import static org.bellwether.simulation.collections.CollectionRequest.Action.FLUSH_DATABASE;
import static org.bellwether.simulation.collections.CollectionRequest.Action.LOOK_UP;
import static org.bellwether.simulation.collections.CollectionRequest.Action.MOVE;
import static org.bellwether.simulation.collections.CollectionRequest.Action.PREPEND;
import static org.bellwether.simulation.collections.CollectionRequest.Action.READ_ALL;
import static org.bellwether.simulation.collections.CollectionRequest.Action.READ_PENDING;
import static org.bellwether.simulation.collections.CollectionRequest.Action.REMOVE;
import static org.bellwether.simulation.collections.CollectionRequest.Action.RENAME;
import static org.bellwether.simulation.collections.CollectionRequest.Action.SWAP_DATABASES;
import static org.bellwether.simulation.collections.CollectionRequest.Action.TAKE;
import static org.bellwether.simulation.collections.CollectionRequest.Action.TRANSFER;
import static org.bellwether.simulation.collections.CollectionRequest.Action.TRIM;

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
import org.bellwether.simulation.collections.CollectionHistory;
import org.bellwether.simulation.collections.CollectionKind;
import org.bellwether.simulation.collections.CollectionRequest;
import org.bellwether.simulation.collections.CollectionRequest.Action;
import org.bellwether.simulation.collections.CollectionRequest.Item;
import org.bellwether.simulation.collections.KeySquare;
import org.bellwether.simulation.history.Verdict;

/// Clients that use collections of all types, in several databases. They all work on one [KeySquare], which is replaced
/// before its history is too hard to check. Some clients only send blocking commands.
final class CollectionClients {
    private static final int CLIENTS = 3;
    private static final int WAITING_CLIENTS = 3;
    private static final long THINK = 25 * World.MILLI;
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);
    private static final int REQUESTS_MAX = 80;
    private static final int UNKNOWNS_MAX = 3;
    /// The first requests on new keys only add, so that there is a large collection.
    private static final int FILLING_REQUESTS = 8;
    private static final int ITEMS_MAX = 4;
    /// A prime, so that scores are in no order and all differ.
    private static final int VALUES = 100_003;
    private static final int SHARED_DATABASE = Limits.DATABASES - 1;

    private final World world;
    private final Chance chance;
    private final List<SimulatedNode> nodes;
    private final List<UsedKeys> used = new ArrayList<>();
    private int unusedDatabase = 1;
    private int itemsMade;
    private int pending;
    private int unreadKeys;
    private boolean stopped;

    private static final class UsedKeys {
        final KeySquare square;
        final CollectionHistory history;
        final int firstName;
        int requests;

        UsedKeys(KeySquare square, int firstName) {
            this.square = square;
            this.history = new CollectionHistory(square.kind());
            this.firstName = firstName;
        }
    }

    CollectionClients(World world, Chance chance, List<SimulatedNode> nodes) {
        this.world = world;
        this.chance = chance;
        this.nodes = nodes;
    }

    void start() {
        useNewKeys();
        for (int client = 0; client < CLIENTS + WAITING_CLIENTS; client++)
            thinkThenSend(client >= CLIENTS);
    }

    void stop() {
        stopped = true;
    }

    boolean isIdle() {
        return pending == 0 && unreadKeys == 0;
    }

    /// Ends each history with reads of all its keys, which show every lost element.
    void readAllKeys(List<SimulatedNode> members) {
        for (var keys : used) {
            unreadKeys += 4;
            readFrom(0, keys, members);
        }
    }

    private void readFrom(int place, UsedKeys keys, List<SimulatedNode> members) {
        var request = new CollectionRequest(READ_ALL, place, List.of(new Item(0, 0)), 0);
        long called = world.now();
        send(oneOf(members), keys.square.step(request), outcome -> {
            boolean isRead = record(keys, request, called, outcome)
                    || outcome instanceof Outcome.Refused(Refusal.Conflict _);
            if (isRead) unreadKeys--;
            int next = isRead ? place + 1 : place;
            if (next < 4) world.after(isRead ? 0 : THINK, () -> readFrom(next, keys, members));
        });
    }

    void checkHistories(BiConsumer<String, Verdict> report) {
        for (var keys : used)
            report.accept(keys.square.toString(), keys.history.check());
    }

    // Choosing requests.

    /// Keys with databases of their own can be swapped and flushed without an effect on other histories.
    private void useNewKeys() {
        var kind = oneOf(List.of(CollectionKind.values()));
        boolean isAlone = unusedDatabase + 1 < SHARED_DATABASE && chance.percent(50);
        var square = isAlone
                ? new KeySquare(kind, used.size(), unusedDatabase++, unusedDatabase++)
                : new KeySquare(kind, used.size(), 0, SHARED_DATABASE);
        used.add(new UsedKeys(square, itemsMade + 1));
    }

    private void thinkThenSend(boolean waits) {
        world.after(chance.untilNext(THINK), () -> {
            if (stopped) return;
            var last = used.getLast();
            if (last.requests >= REQUESTS_MAX || last.history.unknowns() >= UNKNOWNS_MAX)
                useNewKeys();
            var keys = used.getLast();
            var node = oneOf(nodes);
            var blocking = blockingActions(keys.square.kind());
            if (!node.isUp() || waits && blocking.isEmpty()) {
                thinkThenSend(waits);
            } else if (waits) {
                await(node, keys, request(keys, oneOf(blocking)));
            } else {
                if (chance.percent(2)) expireCopy(node, keys.square);
                perform(node, keys, request(keys, pickAction(keys)));
            }
        });
    }

    private static List<Action> blockingActions(CollectionKind kind) {
        return switch (kind) {
            case HASH, SET -> List.of();
            case LIST -> List.of(AWAIT_TAKE, AWAIT_TAKE, AWAIT_TRANSFER);
            case SORTED_SET -> List.of(AWAIT_TAKE);
            case STREAM -> List.of(AWAIT_TAKE, AWAIT_TAKE, AWAIT_ENTRY);
        };
    }

    private Action pickAction(UsedKeys keys) {
        if (keys.requests < FILLING_REQUESTS || chance.percent(30)) return ADD;
        if (chance.percent(3) && keys.square.firstDatabase() != 0)
            return oneOf(List.of(SWAP_DATABASES, SWAP_DATABASES, FLUSH_DATABASE));
        if (chance.percent(12)) return oneOf(List.of(DELETE, RENAME, RENAME, MOVE, COPY, COPY));
        if (chance.percent(35)) return oneOf(List.of(COUNT, LOOK_UP, READ_ALL));
        return oneOf(switch (keys.square.kind()) {
            case HASH -> List.of(TAKE, REMOVE);
            case LIST -> List.of(TAKE, TAKE, REMOVE, PREPEND, TRANSFER, TRIM);
            case SET -> List.of(TAKE, REMOVE, TRANSFER);
            case SORTED_SET -> List.of(TAKE, TAKE, REMOVE, REMOVE, TRIM);
            case STREAM ->
                List.of(CREATE_GROUP, CREATE_GROUP, TAKE, TAKE, REMOVE, READ_PENDING, TRIM);
        });
    }

    private CollectionRequest request(UsedKeys keys, Action action) {
        boolean isStream = keys.square.kind() == CollectionKind.STREAM;
        boolean adds = action == ADD || action == PREPEND;
        // Waiting clients mostly use the other database, where keys are often empty.
        int usualPlace = action.blocks() ? 2 : 0;
        int place = chance.percent(55) ? usualPlace : chance.below(4);
        int count = adds && !isStream && place == 0 ? chance.between(1, ITEMS_MAX) : 1;
        var items = new ArrayList<Item>();
        while (items.size() < count) {
            int made = ++itemsMade;
            boolean isNew = adds && (isStream || chance.percent(85));
            items.add(new Item(isNew ? made : chance.between(keys.firstName, made),
                    made * 7_919 % VALUES));
        }
        long amount = switch (action) {
            case AWAIT_TAKE -> 1;
            case REMOVE -> keys.history.idOf(items.getFirst().name());
            case TRIM, LOOK_UP -> chance.between(1, 20);
            default -> chance.between(1, 3);
        };
        return new CollectionRequest(action, place, items, amount);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(chance.below(choices.size()));
    }

    // Sending.

    private void perform(SimulatedNode node, UsedKeys keys, CollectionRequest request) {
        long called = world.now();
        keys.requests++;
        world.note(node.index(), "asked", request, request.place());
        send(node, keys.square.step(request), outcome -> {
            record(keys, request, called, outcome);
            thinkThenSend(false);
        });
    }

    /// Some calls have no timeout. The client ends them, as a closed connection does.
    private void await(SimulatedNode node, UsedKeys keys, CollectionRequest request) {
        long called = world.now();
        int millis = chance.between(20, 1_200);
        boolean hasTimeout = chance.percent(70);
        var call = keys.square.blockingCall(request, Duration.ofMillis(hasTimeout ? millis : 0));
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
            var wait = it.await(call, Consistency.LINEARIZABLE, reply);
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
    private void expireCopy(SimulatedNode node, KeySquare square) {
        int database = square.firstDatabase();
        var copy = Bytes.utf8("copy of " + square.key(0));
        var expiry = Expiry.after(Duration.ofMillis(chance.between(1, 500)));
        var steps = List.of(
                KeySquare.in(database, new Command.Copy(Bytes.utf8(square.key(0)), copy, true)),
                KeySquare.in(database,
                        new Command.Expire(copy, expiry, Command.Expire.When.ALWAYS, false)));
        var reply = once(node, _ -> {
        });
        node.onLoop(it -> it.write(new Command.Transaction(List.of(), steps), TIMEOUT, reply));
    }

    private void send(SimulatedNode node, Step step, Consumer<Outcome> listener) {
        var reply = once(node, listener);
        node.onLoop(it -> submit(it, step, reply));
    }

    private void submit(Node node, Step step, Consumer<Outcome> reply) {
        switch (step) {
            case Command.Plain command -> node.write(command, TIMEOUT, reply);
            case Read.Plain read -> node.read(read,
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

    private boolean record(UsedKeys keys, CollectionRequest request, long called,
            Outcome outcome) {
        try {
            boolean isAnswered = keys.history.add(request, called, world.now(), outcome);
            if (isAnswered) world.counts().count(FaultCounts.Kind.COLLECTION_REQUESTS);
            return isAnswered;
        } catch (IllegalArgumentException wrong) {
            world.violated(request + " on " + keys.square + " was answered with " + outcome + ": "
                    + wrong.getMessage());
            return false;
        }
    }
}
