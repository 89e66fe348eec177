package org.bellwether.redis.set;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.machine.number.Integers;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.StoredCollection;
import org.bellwether.machine.tree.AscendingLookup;
import org.bellwether.machine.tree.Element;
import org.bellwether.machine.tree.TreeCursor;
import org.bellwether.machine.tree.Work;
import org.bellwether.redis.collection.HashOrder;
import org.bellwether.redis.command.Invocation;
import org.jspecify.annotations.Nullable;

/// The set of one key, as one command sees and changes it. An absent key is a set without members.
///
/// The members are the keys of the tree, in [HashOrder]. All sets have the same order, so [SetAlgebraCommands] works on these keys.
public final class StoredSet {
    public static final byte MEMBERS = 0;

    /// Redis's default for `set-max-intset-entries`.
    private static final int COMPACT_MEMBERS_MAX = 512;
    private static final int MEMBER_STEPS = 2;
    /// For each member of a compact set that is put into numeric order.
    private static final int NUMBER_STEPS = 8;

    private final Invocation call;
    private final Bytes key;
    private @Nullable StoredCollection collection;

    private StoredSet(Invocation call, Bytes key, @Nullable StoredCollection collection) {
        this.call = call;
        this.key = key;
        this.collection = collection;
    }

    /// Returns the set of a key in the selected database.
    ///
    /// @throws CommandError if the key holds another type
    public static StoredSet of(Invocation call, Bytes key) {
        return new StoredSet(call, key, call.keys().find(key, ValueType.SET));
    }

    /// Replaces whatever a key holds with these members. The caller announces the change.
    ///
    /// @return false if a member occurs twice; it is stored once
    public static boolean store(Invocation call, Bytes key, List<byte[]> members) {
        var treeKeys = new ArrayList<byte[]>();
        for (var member : members)
            treeKeys.add(call.work().held(HashOrder.key(MEMBERS, member, call.work())));
        var unique = sortedOnce(treeKeys, treeKeys.size(), call.work());
        load(call, key, unique);
        return unique.size() == members.size();
    }

    /// @param treeKeys in their order, each once
    static StoredCollection load(Invocation call, Bytes key, List<byte[]> treeKeys) {
        call.work().add(treeKeys.size());
        call.work().hold(treeKeys.size(), 0);
        var elements = new ArrayList<Element>(treeKeys.size());
        for (var treeKey : treeKeys)
            elements.add(new Element(treeKey, Element.NONE));
        var collection = call.keys().replace(key, ValueType.SET);
        collection.tree().load(elements);
        collection.setLarge(numbersIn(treeKeys, call.work()) == null);
        return collection;
    }

    /// Sorts tree keys, and returns each of them once.
    ///
    /// @param runs the number of parts of the list that are each sorted already
    static List<byte[]> sortedOnce(List<byte[]> treeKeys, int runs, Work work) {
        int passes = 1 + Integer.SIZE - Integer.numberOfLeadingZeros(runs);
        for (var treeKey : treeKeys)
            work.addBytes((long) passes * treeKey.length);
        work.add((long) passes * treeKeys.size());
        treeKeys.sort(Arrays::compareUnsigned);
        var unique = new ArrayList<byte[]>(treeKeys.size());
        for (var treeKey : treeKeys) {
            if (unique.isEmpty() || !Arrays.equals(unique.getLast(), treeKey)) unique.add(treeKey);
        }
        return unique;
    }

    /// Returns the members in numeric order; null if they are no compact set.
    private static long @Nullable [] numbersIn(List<byte[]> treeKeys, Work work) {
        if (treeKeys.size() > COMPACT_MEMBERS_MAX) return null;
        var numbers = new long[treeKeys.size()];
        for (int i = 0; i < numbers.length; i++) {
            work.add(NUMBER_STEPS);
            var number = Integers.parse(HashOrder.name(treeKeys.get(i)));
            if (number == null) return null;
            numbers[i] = number;
        }
        Arrays.sort(numbers);
        return numbers;
    }

    /// Visits the members that have these tree keys; in numeric order if they are a compact set.
    static void forEach(List<byte[]> treeKeys, Work work, Consumer<byte[]> action) {
        var numbers = numbersIn(treeKeys, work);
        if (numbers == null) {
            for (var treeKey : treeKeys)
                action.accept(HashOrder.name(treeKey));
        } else {
            for (long number : numbers)
                action.accept(Integers.format(number));
        }
    }

    // Reading.

    public long size() {
        return collection == null ? 0 : collection.tree().size();
    }

    public boolean contains(byte[] member) {
        return hasTreeKey(treeKey(member));
    }

    /// Visits all members; in numeric order if they are at most 512 integers. The action must not change the set.
    public void forEach(Consumer<byte[]> action) {
        if (size() <= COMPACT_MEMBERS_MAX) {
            forEach(treeKeys(), call.work(), action);
            return;
        }
        for (var at = at(0); at.isValid(); at.next()) {
            call.work().add(MEMBER_STEPS);
            action.accept(HashOrder.name(at.key()));
        }
    }

    /// Returns the members in the order of the tree, for a caller that may stop early. The key must exist.
    public Iterator<byte[]> iterator() {
        var at = at(0);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return at.isValid();
            }

            @Override
            public byte[] next() {
                call.work().add(MEMBER_STEPS);
                var member = HashOrder.name(at.key());
                at.next();
                return member;
            }
        };
    }

    /// Returns a test like [#hasTreeKey], for tree keys in their order.
    Predicate<byte[]> ascendingLookup() {
        return collection == null || call.isReplayOfVersion4()
                ? this::hasTreeKey
                : new AscendingLookup(collection.tree())::contains;
    }

    private boolean hasTreeKey(byte[] treeKey) {
        return collection != null && collection.tree().get(treeKey) != null;
    }

    List<byte[]> treeKeys() {
        var treeKeys = new ArrayList<byte[]>();
        if (collection == null) return treeKeys;
        for (var at = at(0); at.isValid(); at.next()) {
            call.work().add(MEMBER_STEPS);
            treeKeys.add(call.work().held(at.key()));
        }
        return treeKeys;
    }

    /// Returns a cursor on the tree keys. The key must exist.
    TreeCursor at(long position) {
        return requireNonNull(collection).tree().at(position);
    }

    /// Whether the members would be a compact set, whatever the set has held before.
    boolean hasCompactMembers() {
        return size() <= COMPACT_MEMBERS_MAX && numbersIn(treeKeys(), call.work()) != null;
    }

    private byte[] treeKey(byte[] member) {
        return HashOrder.key(MEMBERS, member, call.work());
    }

    // Changing.

    /// @return whether the member is new
    boolean add(byte[] member) {
        var treeKey = treeKey(member);
        // To put a member again would count as a change of the key.
        if (hasTreeKey(treeKey)) return false;
        if (collection == null) collection = call.keys().replace(key, ValueType.SET);
        collection.tree().put(treeKey, Element.NONE);
        if (!collection.isLarge())
            collection.setLarge(size() > COMPACT_MEMBERS_MAX || Integers.parse(member) == null);
        return true;
    }

    /// @return whether it was a member
    boolean remove(byte[] member) {
        return collection != null && collection.tree().remove(treeKey(member)) != null;
    }

    /// Visits and removes the members at `count` positions in a row. The key must exist.
    void take(long from, long count, Consumer<byte[]> action) {
        for (var at = at(from); at.position() < from + count; at.next()) {
            call.work().add(MEMBER_STEPS);
            action.accept(HashOrder.name(at.key()));
        }
        requireNonNull(collection).tree().removeRange(from, from + count);
    }

    /// Chooses the encoding as for a new set with these members. The key must exist.
    void chooseEncoding() {
        requireNonNull(collection).setLarge(!hasCompactMembers());
    }

    void announce(String event) {
        call.keys().announce(key, event);
    }
}
