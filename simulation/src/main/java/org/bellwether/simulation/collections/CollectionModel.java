package org.bellwether.simulation.collections;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.bellwether.simulation.collections.CollectionRequest.Action;
import org.bellwether.simulation.collections.CollectionRequest.Item;

/// A model of Redis's commands on four [CollectionKeys]. A reply is reduced to its numbers.
final class CollectionModel {
    static final List<Integer> ERROR = List.of(-1);
    static final List<Contents> EMPTY = Collections.nCopies(4, Contents.ABSENT);

    // Replies for one field.
    private static final int NO_FIELD = -2;
    private static final int NO_DATE = -1;

    // The values of a stream's items.
    private static final int UNDELIVERED = 0;
    private static final int PENDING = 1;
    private static final int ACKNOWLEDGED = 2;

    private final CollectionKind kind;
    private final ElementSize elementSize;
    private final Comparator<Item> order;
    private final Map<Integer, Long> ids;

    /// The state of a key without items.
    enum WhenEmpty {
        ABSENT,
        /// A stream exists also without entries.
        KEPT,
        /// A hash whose fields have all expired exists until the leader removes it.
        EXPIRED
    }

    /// @param lastId the last ID of the stream that any reply has shown
    record Contents(List<Item> items, WhenEmpty whenEmpty, boolean hasGroup, long lastId) {
        static final Contents ABSENT = new Contents(List.of(), WhenEmpty.ABSENT, false, 0);
        static final Contents EXPIRED_HASH = new Contents(List.of(), WhenEmpty.EXPIRED, false, 0);

        Contents with(List<Item> changed) {
            return whenEmpty == WhenEmpty.EXPIRED && !changed.isEmpty()
                    ? ABSENT.with(changed)
                    : new Contents(changed, whenEmpty, hasGroup, lastId);
        }

        boolean exists() {
            return whenEmpty != WhenEmpty.ABSENT || !items.isEmpty();
        }

        int indexOf(int name) {
            for (int i = 0; i < items.size(); i++)
                if (items.get(i).name() == name) return i;
            return -1;
        }

        Contents without(int from, int to) {
            var rest = new ArrayList<>(items);
            rest.subList(from, to).clear();
            return with(rest);
        }
    }

    /// One thing that a request may do.
    record Transition(List<Contents> state, List<Integer> reply) {}

    /// @param ids the ID of each entry that any reply has shown; complete before the model is used
    CollectionModel(CollectionKind kind, ElementSize elementSize, Map<Integer, Long> ids) {
        this.kind = kind;
        this.elementSize = elementSize;
        this.order = kind == CollectionKind.SORTED_SET
                ? Comparator.comparingInt(Item::value).thenComparing(Item::name,
                        elementSize::compare)
                : Comparator.comparingInt(Item::name);
        this.ids = ids;
    }

    /// Returns all that the request may do in this state.
    List<Transition> apply(List<Contents> state, CollectionRequest request) {
        int place = request.place();
        var own = state.get(place);
        int size = own.items.size();
        int amount = (int) request.amount();
        boolean isStream = kind == CollectionKind.STREAM;
        return switch (request.action()) {
            case ADD, PREPEND -> isStream ? append(state, request) : add(state, request);
            case REPLACE ->
                only(with(state, place, Contents.ABSENT.with(request.items())), flag(true));
            case SET_DATES -> setDates(state, request);
            case STORE -> store(state, request);
            case TAKE -> take(state, request);
            case AWAIT_TAKE -> isStream ? take(state, request) : popEither(state, request);
            case REMOVE -> isStream ? acknowledge(state, request) : remove(state, request);
            case TRIM -> {
                int excess = Math.max(0, size - amount);
                yield only(with(state, place, own.without(0, excess)),
                        kind == CollectionKind.LIST ? List.of() : List.of(excess));
            }
            case TRANSFER, AWAIT_TRANSFER -> transfer(state, request);
            case AWAIT_ENTRY -> only(state, shown(own.items.subList(0, Math.min(1, size))));
            case CREATE_GROUP -> own.hasGroup
                    ? only(state, ERROR)
                    : only(with(state, place,
                            new Contents(own.items, WhenEmpty.KEPT, true, own.lastId)),
                            List.of());
            case READ_PENDING -> only(state, own.hasGroup
                    ? shown(own.items.stream().filter(item -> item.value() == PENDING).toList())
                    : ERROR);
            case COUNT -> only(state, List.of(size));
            case LOOK_UP -> only(state, lookUp(own, request));
            case READ_ALL -> only(state, shown(own.items));
            case DELETE -> only(with(state, place, Contents.ABSENT), flag(own.exists()));
            case RENAME -> move(state, place, request.otherKey(), own.exists());
            case MOVE -> move(state, place, request.otherDatabase(),
                    own.exists() && !state.get(request.otherDatabase()).exists());
            case COPY -> only(own.exists() ? with(state, request.opposite(), own) : state,
                    flag(own.exists()));
            case SWAP_DATABASES ->
                only(List.of(state.get(2), state.get(3), state.get(0), state.get(1)), List.of());
            case FLUSH_DATABASE -> only(with(with(state, place, Contents.ABSENT),
                    request.otherKey(), Contents.ABSENT), List.of());
        };
    }

    private List<Transition> add(List<Contents> state, CollectionRequest request) {
        var own = state.get(request.place());
        var after = request.action() == Action.PREPEND
                ? added(own.with(request.items().reversed()), own.items)
                : added(own, request.items());
        int reply = switch (kind) {
            case LIST -> after.items.size();
            case STRING ->
                after.items.stream().mapToInt(item -> elementSize.length(item.name()) + 1).sum();
            default -> request.items().getFirst().dateMillis() != 0
                    ? 1
                    : after.items.size() - own.items.size();
        };
        return only(with(state, request.place(), after), List.of(reply));
    }

    /// If two items have the same name, the later one stays, except in a sequence.
    private Contents added(Contents contents, List<Item> more) {
        var items = new ArrayList<>(contents.items);
        items.addAll(more);
        if (kind == CollectionKind.LIST || kind == CollectionKind.STRING)
            return contents.with(items);
        var names = new HashSet<Integer>();
        return contents.with(items.reversed().stream().filter(item -> names.add(item.name()))
                .sorted(order).toList());
    }

    private List<Transition> setDates(List<Contents> state, CollectionRequest request) {
        var own = state.get(request.place());
        var items = new ArrayList<>(own.items);
        var reply = new ArrayList<Integer>();
        for (var named : request.items()) {
            int index = own.indexOf(named.name());
            if (index < 0) {
                reply.add(NO_FIELD);
                continue;
            }
            var field = items.get(index);
            reply.add(field.dateMillis() == 0 && named.dateMillis() == 0 ? NO_DATE : 1);
            items.set(index, new Item(field.name(), field.value(), named.dateMillis()));
        }
        return only(with(state, request.place(), own.with(items)), reply);
    }

    private List<Transition> store(List<Contents> state, CollectionRequest request) {
        var items = new ArrayList<>(state.get(request.place()).items);
        if (kind == CollectionKind.LIST) {
            items.sort(Comparator.comparing(Item::name, elementSize::compare));
        } else {
            items.addAll(state.get(request.otherKey()).items);
            // The greater score comes later, and so stays.
            items.sort(order);
        }
        var stored = added(Contents.ABSENT, items);
        return only(with(state, request.otherKey(), stored), List.of(stored.items.size()));
    }

    private List<Transition> take(List<Contents> state, CollectionRequest request) {
        int place = request.place();
        var own = state.get(place);
        int size = own.items.size();
        return switch (kind) {
            case LIST, SORTED_SET -> List.of(pop(state, place, 0, (int) request.amount()));
            case SET -> IntStream.range(0, Math.max(1, size))
                    .mapToObj(index -> pop(state, place, index, 1)).toList();
            case HASH -> only(remove(state, request).getFirst().state, lookUp(own, request));
            case STREAM -> deliver(state, request);
            case STRING -> List.of(pop(state, place, 0, size));
        };
    }

    private Transition pop(List<Contents> state, int place, int from, int count) {
        var own = state.get(place);
        int to = Math.min(own.items.size(), from + count);
        return new Transition(with(state, place, own.without(from, to)),
                shown(own.items.subList(from, to)));
    }

    /// A waiting client is served from the key that got an element first. It gets nothing only if both are empty.
    private List<Transition> popEither(List<Contents> state, CollectionRequest request) {
        var pops = IntStream.of(request.place(), request.otherKey())
                .filter(place -> state.get(place).exists())
                .mapToObj(place -> pop(state, place, 0, 1)).toList();
        return pops.isEmpty() ? only(state, List.of()) : pops;
    }

    /// Removes the first element with each name.
    private static List<Transition> remove(List<Contents> state, CollectionRequest request) {
        var own = state.get(request.place());
        var names = new HashSet<Integer>();
        request.items().forEach(item -> names.add(item.name()));
        var rest = own.items.stream().filter(item -> !names.remove(item.name())).toList();
        return only(with(state, request.place(), own.with(rest)),
                List.of(own.items.size() - rest.size()));
    }

    private List<Transition> transfer(List<Contents> state, CollectionRequest request) {
        var own = state.get(request.place());
        boolean isList = kind == CollectionKind.LIST;
        int index = isList && own.exists() ? 0 : own.indexOf(request.name());
        if (index < 0) return only(state, isList ? List.of() : flag(false));
        var item = own.items.get(index);
        var after = with(with(state, request.place(), own.without(index, index + 1)),
                request.otherKey(), added(state.get(request.otherKey()), List.of(item)));
        return only(after, isList ? List.of(item.name()) : flag(true));
    }

    private List<Integer> lookUp(Contents own, CollectionRequest request) {
        int index = own.indexOf(request.name());
        return switch (kind) {
            case LIST -> shown(own.items.stream().skip(request.amount()).limit(1).toList());
            case STREAM -> shown(own.items.reversed().stream().limit(request.amount()).toList());
            case STRING -> shown(own.items);
            case SET -> flag(index >= 0);
            case SORTED_SET -> index < 0 ? List.of() : List.of(index);
            case HASH -> index < 0 ? List.of() : List.of(own.items.get(index).value());
        };
    }

    private static List<Transition> move(List<Contents> state, int from, int to, boolean moves) {
        return only(moves ? with(with(state, to, state.get(from)), from, Contents.ABSENT) : state,
                flag(moves));
    }

    // Streams.

    /// An entry is impossible unless its ID is greater than all that the stream had before.
    private List<Transition> append(List<Contents> state, CollectionRequest request) {
        var own = state.get(request.place());
        var id = ids.get(request.name());
        if (id != null && id <= own.lastId) return List.of();
        var items = new ArrayList<>(own.items);
        items.add(new Item(request.name(), UNDELIVERED));
        return only(with(state, request.place(),
                new Contents(items, WhenEmpty.KEPT, own.hasGroup, id == null ? own.lastId : id)),
                List.of());
    }

    private List<Transition> deliver(List<Contents> state, CollectionRequest request) {
        var own = state.get(request.place());
        if (!own.hasGroup) return only(state, ERROR);
        var names = shown(own.items.stream().filter(item -> item.value() == UNDELIVERED)
                .limit(request.amount()).toList());
        return only(with(state, request.place(), advanced(own, UNDELIVERED, names::contains)),
                names);
    }

    /// An entry whose ID no reply has shown may have the acknowledged ID, too.
    private List<Transition> acknowledge(List<Contents> state, CollectionRequest request) {
        var own = state.get(request.place());
        var after = new ArrayList<Contents>();
        after.add(advanced(own, PENDING, name -> ids.getOrDefault(name, -1L) == request.amount()));
        for (var item : own.items) {
            if (!ids.containsKey(item.name()))
                after.add(advanced(own, PENDING, name -> name == item.name()));
        }
        return after.stream()
                .map(each -> new Transition(with(state, request.place(), each), List.of()))
                .toList();
    }

    private static Contents advanced(Contents stream, int from, IntPredicate isChosen) {
        int to = from == UNDELIVERED ? PENDING : ACKNOWLEDGED;
        return stream.with(stream.items.stream()
                .map(item -> item.value() == from && isChosen.test(item.name())
                        ? new Item(item.name(), to)
                        : item)
                .toList());
    }

    // Replies and states.

    private List<Integer> shown(List<Item> items) {
        var numbers = new ArrayList<Integer>();
        for (var item : items) {
            numbers.add(item.name());
            if (kind == CollectionKind.HASH || kind == CollectionKind.SORTED_SET)
                numbers.add(item.value());
        }
        return numbers;
    }

    static List<Integer> flag(boolean value) {
        return List.of(value ? 1 : 0);
    }

    private static List<Transition> only(List<Contents> state, List<Integer> reply) {
        return List.of(new Transition(state, reply));
    }

    static List<Contents> with(List<Contents> state, int place, Contents contents) {
        var changed = new ArrayList<>(state);
        changed.set(place, contents);
        return changed;
    }
}
