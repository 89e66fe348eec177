package org.bellwether.simulation.clients;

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
import static org.bellwether.simulation.collections.CollectionRequest.Action.REPLACE;
import static org.bellwether.simulation.collections.CollectionRequest.Action.SET_DATES;
import static org.bellwether.simulation.collections.CollectionRequest.Action.STORE;
import static org.bellwether.simulation.collections.CollectionRequest.Action.SWAP_DATABASES;
import static org.bellwether.simulation.collections.CollectionRequest.Action.TAKE;
import static org.bellwether.simulation.collections.CollectionRequest.Action.TRANSFER;
import static org.bellwether.simulation.collections.CollectionRequest.Action.TRIM;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.bellwether.simulation.collections.CollectionHistory;
import org.bellwether.simulation.collections.CollectionKeys;
import org.bellwether.simulation.collections.CollectionKind;
import org.bellwether.simulation.collections.CollectionRequest;
import org.bellwether.simulation.collections.CollectionRequest.Action;
import org.bellwether.simulation.collections.CollectionRequest.Item;
import org.bellwether.simulation.collections.ElementSize;
import org.bellwether.simulation.world.Chance;

/// Chooses the requests on one set of [CollectionKeys].
final class CollectionRequests {
    private static final int REQUESTS_MAX = 80;
    /// The same for a string, whose requests move more bytes.
    private static final int STRING_REQUESTS_MAX = 30;
    /// A prime, so that scores are in no order.
    private static final int VALUES = 100_003;

    private final Chance chance;
    private final CollectionKeys keys;
    private final CollectionHistory history;
    private final LongSupplier wallMillis;
    private final int firstName;
    private int lastName;
    private int requests;

    CollectionRequests(Chance chance, CollectionKeys keys, CollectionHistory history,
            LongSupplier wallMillis) {
        this.chance = chance;
        this.keys = keys;
        this.history = history;
        this.wallMillis = wallMillis;
        // Other sets of keys have other elements, so an element in the wrong key is noticed.
        this.firstName = keys.number() * 10_000 + 1;
        this.lastName = firstName - 1;
    }

    /// A sorted set gets three levels without large elements: equal scores make the keys in its
    /// inner blocks long.
    static ElementSize pickSize(Chance chance, CollectionKind kind) {
        if (kind == CollectionKind.STREAM || kind == CollectionKind.STRING)
            return ElementSize.MIXED;
        if (chance.percent(20)) return ElementSize.SHORT;
        return kind != CollectionKind.SORTED_SET && chance.percent(15)
                ? ElementSize.LONG
                : ElementSize.MIXED;
    }

    boolean isExhausted() {
        return requests >= (is(CollectionKind.STRING) ? STRING_REQUESTS_MAX : REQUESTS_MAX);
    }

    /// Returns a request that does not block.
    CollectionRequest next() {
        var request = of(pickAction());
        requests++;
        return request;
    }

    List<Action> blockingActions() {
        return switch (keys.kind()) {
            case HASH, SET, STRING -> List.of();
            case LIST -> List.of(AWAIT_TAKE, AWAIT_TAKE, AWAIT_TRANSFER);
            case SORTED_SET -> List.of(AWAIT_TAKE);
            case STREAM -> List.of(AWAIT_TAKE, AWAIT_TAKE, AWAIT_ENTRY);
        };
    }

    /// The first requests only add, so that there is a large collection.
    private boolean isFilling() {
        return !is(CollectionKind.STRING) && requests < switch (keys.size()) {
            case MIXED -> 8;
            case SHORT -> 3;
            case LONG -> 14;
        };
    }

    private Action pickAction() {
        if (isFilling() || chance.percent(is(CollectionKind.STRING) ? 15 : 30)) return ADD;
        if (chance.percent(3) && keys.firstDatabase() != 0)
            return oneOf(SWAP_DATABASES, SWAP_DATABASES, FLUSH_DATABASE);
        if (chance.percent(12)) return oneOf(DELETE, RENAME, RENAME, MOVE, COPY, COPY);
        if (chance.percent(35))
            return oneOf(is(CollectionKind.STRING) ? READ_ALL : COUNT, LOOK_UP, READ_ALL);
        // The model must try each member for an `SPOP` with an unknown outcome.
        var takeMember = keys.size() == ElementSize.MIXED ? TAKE : REMOVE;
        return switch (keys.kind()) {
            case HASH -> oneOf(TAKE, REMOVE, SET_DATES, SET_DATES);
            case LIST -> oneOf(TAKE, TAKE, REMOVE, PREPEND, TRANSFER, TRIM, STORE);
            case SET -> oneOf(takeMember, takeMember, REMOVE, REMOVE, TRANSFER, TRANSFER, STORE);
            case SORTED_SET -> oneOf(TAKE, TAKE, REMOVE, REMOVE, TRIM, STORE);
            case STREAM ->
                oneOf(CREATE_GROUP, CREATE_GROUP, TAKE, TAKE, REMOVE, READ_PENDING, TRIM);
            case STRING -> oneOf(REPLACE, REPLACE, TAKE);
        };
    }

    CollectionRequest of(Action action) {
        boolean isFilling = action == ADD && isFilling();
        // Waiting clients mostly use the other database, where keys are often empty.
        int usualPlace = action.blocks() ? 2 : 0;
        int place = chance.percent(55) || isFilling && keys.size() != ElementSize.MIXED
                ? usualPlace
                : chance.below(4);
        boolean hasDate = is(CollectionKind.HASH) && !isFilling
                && (action == SET_DATES ? chance.percent(75) : action == ADD && chance.percent(40));
        long date = hasDate ? wallMillis.getAsLong() + chance.between(-20, 500) : 0;
        var items = new ArrayList<Item>();
        for (int count = itemCount(action, place); count > 0; count--) {
            var item = item(action, date);
            // The second reply for the same field would depend on the exact date.
            if (action != SET_DATES || items.stream().noneMatch(it -> it.name() == item.name()))
                items.add(item);
        }
        long amount = switch (action) {
            case AWAIT_TAKE -> 1;
            case REMOVE -> history.idOf(items.getFirst().name());
            case TRIM, LOOK_UP -> chance.between(1, keys.size() == ElementSize.MIXED ? 20 : 150);
            default -> chance.between(1, 3);
        };
        return new CollectionRequest(action, place, items, amount);
    }

    private int itemCount(Action action, int place) {
        // Some strings have more than one piece of 16 KiB.
        if (action == REPLACE) return chance.between(4, chance.percent(40) ? 60 : 15);
        boolean takesMany = action == ADD || action == PREPEND || action == SET_DATES
                || action == REMOVE && !is(CollectionKind.LIST);
        if (!takesMany || place != 0 || is(CollectionKind.STREAM) || is(CollectionKind.STRING))
            return 1;
        return switch (keys.size()) {
            case MIXED -> chance.between(1, 4);
            case SHORT -> isFilling() || chance.percent(action == REMOVE ? 80 : 15)
                    ? chance.between(100, 300)
                    : 1;
            case LONG -> isFilling() ? 8 : chance.between(1, 4);
        };
    }

    private Item item(Action action, long dateMillis) {
        boolean adds = action == ADD || action == PREPEND || action == REPLACE;
        boolean isNew = adds && (isFilling() || is(CollectionKind.STREAM) || chance.percent(85));
        int name = isNew ? ++lastName : chance.between(firstName, Math.max(firstName, lastName));
        boolean isTied = is(CollectionKind.SORTED_SET) && chance.percent(70);
        return new Item(name, isTied ? 0 : chance.below(VALUES), dateMillis);
    }

    private boolean is(CollectionKind kind) {
        return keys.kind() == kind;
    }

    private Action oneOf(Action... choices) {
        return choices[chance.below(choices.length)];
    }
}
