package org.bellwether.redis.sort;

import static java.util.Objects.requireNonNull;
import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.OW;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyUse;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.RefusalException;
import org.bellwether.machine.scope.StagedDatabase;
import org.bellwether.machine.tree.Element;
import org.bellwether.redis.collection.Doubles;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Family;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.list.ListElements;
import org.bellwether.redis.set.StoredSet;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.zset.RankRange;
import org.bellwether.redis.zset.StoredSortedSet;
import org.jspecify.annotations.Nullable;

/// The commands on the order of elements: `SORT` and `SORT_RO`. An instance performs one.
public final class SortCommands {
    private static final Family SORTING = new Family("generic", AclCategory.SET,
            AclCategory.SORTEDSET, AclCategory.LIST, AclCategory.DANGEROUS);
    private static final String SORTING_COST = "O(N*log(N)) where N is the number of elements.";
    private static final CommandDefinition SORT_RO = SORTING.command("sort_ro", -2, READONLY)
            .key(RO, ACCESS).patternKeys(RO, ACCESS)
            .cost(SORTING_COST).keyUse(SortCommands::keyUse)
            .handledBy(call -> new SortCommands(call).perform())
            .since("7.0.0", "Returns the elements of a list or a set, sorted.");

    /// Equal numbers are ordered by their texts. An absent text comes first.
    private static final Comparator<Weighted> ASCENDING = (one, other) -> one.number == other.number
            ? Arrays.compareUnsigned(one.text, other.text)
            : Double.compare(one.number, other.number);

    private final Invocation call;
    private final SortOptions options;
    private final Bytes key;

    /// An element with what decides its place.
    @SuppressWarnings("ArrayRecordComponent")
    private record Weighted(byte[] element, double number, byte @Nullable [] text) {}

    private SortCommands(Invocation call) {
        this.call = call;
        this.options = new SortOptions(call);
        this.key = call.key(1);
    }

    public static List<CommandDefinition> definitions() {
        return List.of(
                SORTING.command("sort", -2, WRITE, DENYOOM).key(RO, ACCESS)
                        .patternKeys(RO, ACCESS).sortTarget(OW, UPDATE).cost(SORTING_COST)
                        .keyUse(SortCommands::keyUse)
                        .readsIf(arguments -> !arguments.contains(2, "store"), SORT_RO.call())
                        .handledBy(call -> new SortCommands(call).perform())
                        .since("1.0.0",
                                "Sorts the elements of a list or a set, and can store them."),
                SORT_RO);
    }

    private void perform() {
        var elements = select();
        if (options.target != null) {
            store(elements, options.target);
            return;
        }
        call.reply().array((long) elements.size() * Math.max(1, options.gets.size()));
        for (var element : elements) {
            if (options.gets.isEmpty()) call.reply().bulkString(element);
            for (var pattern : options.gets)
                call.reply().bulkString(pattern.lookUp(element));
        }
    }

    /// Returns the elements within the limit, in their order.
    private List<byte[]> select() {
        var type = call.keys().type(key);
        if (type == null) return List.of();
        if (type == ValueType.SET) return selectFromSet();
        if (type != ValueType.LIST && type != ValueType.ZSET) throw RefusalException.wrongType();
        long size = type == ValueType.LIST
                ? requireNonNull(call.keys().find(key, type)).tree().size()
                : requireNonNull(StoredSortedSet.find(call, key)).size();
        if (options.sorts) return limited(sorted(range(type, 0, size)));
        long from = options.from(size);
        long to = options.to(size);
        return options.isDescending
                ? range(type, size - to, size - from).reversed()
                : range(type, from, to);
    }

    private List<byte[]> selectFromSet() {
        var members = new ArrayList<byte[]>();
        StoredSet.of(call, key).forEach(member -> members.add(call.work().held(member)));
        // Redis gives the stored list a defined order, although a set has none.
        if (!options.sorts && options.target != null) {
            options.sorts = true;
            options.isAlphabetic = true;
            options.by = null;
        }
        return limited(options.sorts ? sorted(members) : members);
    }

    /// @param type of the key: a list or a sorted set
    private List<byte[]> range(ValueType type, long from, long to) {
        if (type == ValueType.LIST)
            return ListElements.range(requireNonNull(call.keys().find(key, type)), from, to,
                    call.work());
        var members = new ArrayList<byte[]>();
        requireNonNull(StoredSortedSet.find(call, key)).iterator(new RankRange(from, to), false)
                .forEachRemaining(each -> members.add(call.work().held(each.member())));
        return members;
    }

    private List<byte[]> limited(List<byte[]> elements) {
        return elements.subList((int) options.from(elements.size()),
                (int) options.to(elements.size()));
    }

    private List<byte[]> sorted(List<byte[]> elements) {
        // Each pass of a merge sort compares an element about once.
        int passes = Integer.SIZE - Integer.numberOfLeadingZeros(elements.size());
        var weighted = new ArrayList<Weighted>(elements.size());
        for (var element : elements) {
            var each = weigh(element);
            call.work().add(passes);
            call.work().addBytes(each.text == null ? 0 : (long) passes * each.text.length);
            call.work().hold(1, 0);
            if (options.by != null && options.isAlphabetic && each.text != null)
                call.work().hold(1, each.text.length);
            weighted.add(each);
        }
        weighted.sort(options.isDescending ? ASCENDING.reversed() : ASCENDING);
        return weighted.stream().map(Weighted::element).toList();
    }

    private Weighted weigh(byte[] element) {
        var weight = options.by == null ? element : options.by.lookUp(element);
        if (options.isAlphabetic) return new Weighted(element, 0, weight);
        double number = weight == null ? 0 : Doubles.parseWeight(weight, call.work());
        if (Double.isNaN(number))
            throw new CommandError("ERR One or more scores can't be converted into double");
        return new Weighted(element, number, element);
    }

    private void store(List<byte[]> elements, Bytes target) {
        var values = new ArrayList<byte[]>();
        for (var element : elements) {
            if (options.gets.isEmpty()) values.add(element);
            for (var pattern : options.gets)
                values.add(call.work().held(asElement(pattern.lookUp(element))));
        }
        if (!values.isEmpty()) {
            ListElements.store(call, target, values);
            call.keys().announce(target, "sortstore");
        } else if (call.keys().delete(target)) {
            call.keys().announce(target, StagedDatabase.GENERIC_EVENT, "del");
        }
        call.reply().integer(values.size());
    }

    private byte[] asElement(byte @Nullable [] value) {
        if (value == null) return Element.NONE;
        call.checkElement(value);
        return value;
    }

    /// A pattern with `*` after `BY` or `GET` can name any key.
    private static KeyUse keyUse(Arguments arguments, KeyUse flagged) {
        for (int at = 2; at < arguments.count() - 1; at++) {
            boolean takesPattern = arguments.is(at, "by") || arguments.is(at, "get");
            if (takesPattern && arguments.text(at + 1).contains("*"))
                return flagged.with(KeyUse.Reach.READS_ANY);
        }
        return flagged;
    }
}
