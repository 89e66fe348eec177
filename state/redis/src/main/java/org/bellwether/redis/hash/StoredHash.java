package org.bellwether.redis.hash;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.machine.scope.StagedDatabase;
import org.bellwether.machine.scope.StoredCollection;
import org.bellwether.machine.tree.Element;
import org.bellwether.machine.tree.TreeCursor;
import org.bellwether.machine.tree.TreeReader;
import org.bellwether.redis.collection.HashOrder;
import org.bellwether.redis.collection.RandomChoice;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The hash of one key, as one command sees and changes it. An absent key is a hash without fields.
///
/// A field is absent from the moment at which it expires. It stays in the tree until the timer removes it or a command
/// replaces it, and until then the timer stays due.
public final class StoredHash {
    /// The first byte of the elements that are fields.
    public static final byte FIELDS = FieldFormat.FIELDS;

    /// Redis's defaults for `hash-max-listpack-entries` and `hash-max-listpack-value`.
    private static final int COMPACT_FIELDS_MAX = 512;
    private static final int COMPACT_BYTES_MAX = 64;

    // The numbers of the collection.
    private static final int NEXT_SEQUENCE = 0;
    private static final int DATE_COUNT = 1;

    private static final int FIELD_STEPS = 3;
    /// Of each field, on average.
    private static final int MANY_DRAWS = 100;
    /// A command that has used more steps leaves all expired fields to the timer.
    private static final int REMOVING_COMMAND_STEPS_MAX = 200_000;

    private final CommandScope scope;
    private final Bytes key;
    private @Nullable StoredCollection collection;
    private boolean hasChangedDates;

    private StoredHash(CommandScope scope, Bytes key, @Nullable StoredCollection collection) {
        this.scope = scope;
        this.key = key;
        this.collection = collection;
    }

    /// Returns the hash of a key in the selected database.
    ///
    /// @throws CommandError if the key holds another type
    public static StoredHash of(CommandScope scope, Bytes key) {
        return new StoredHash(scope, key, scope.keys().find(key, ValueType.HASH));
    }

    /// Replaces whatever a key holds with these fields, except those that have expired. The caller announces the change.
    ///
    /// @return false if a name occurs twice. The caller must then throw a [CommandError]
    public static boolean store(CommandScope scope, Bytes key, List<HashField> fields) {
        var collection = scope.keys().replace(key, ValueType.HASH);
        var hash = new StoredHash(scope, key, collection);
        hash.countSorting(fields.size());
        var live = fields.stream().filter(each -> !hash.isPast(each.expiresMillis())).toList();
        boolean isLarge = live.size() > COMPACT_FIELDS_MAX
                || live.stream().anyMatch(StoredHash::isLong);
        var elements = new ArrayList<Element>();
        long sequence = 0;
        for (var field : live) {
            scope.work().hold(4, (long) field.name().length + field.value().length);
            elements.add(new Element(hash.treeKey(field.name()),
                    FieldFormat.encode(field, isLarge ? 0 : sequence++)));
            if (field.expires()) {
                scope.work().hold(2, field.name().length);
                elements.add(new Element(FieldFormat.dateKey(field.expiresMillis(), field.name()),
                        Element.NONE));
            }
        }
        elements.sort(Element.BY_KEY);
        for (int i = 1; i < elements.size(); i++) {
            if (Element.BY_KEY.compare(elements.get(i - 1), elements.get(i)) == 0) return false;
        }
        collection.tree().load(elements);
        collection.setLarge(isLarge);
        collection.setNumber(NEXT_SEQUENCE, sequence);
        collection.setNumber(DATE_COUNT, elements.size() - live.size());
        hash.setTimer(collection);
        return true;
    }

    /// Decodes an element that is a field, whether it has expired or not.
    public static HashField fieldIn(Element element) {
        return FieldFormat.decode(HashOrder.name(element.key()), element.value());
    }

    /// Returns when the first field of a stored hash expires, or [HashField#NEVER].
    public static long earliestDate(TreeReader tree) {
        long[] earliest = {HashField.NEVER};
        long first = tree.rank(new byte[]{FieldFormat.DATES});
        tree.forEach(first, first + 1, date -> earliest[0] = FieldFormat.millisIn(date.key()));
        return earliest[0];
    }

    // Reading.

    public long size() {
        return collection == null ? 0 : storedCount(collection) - expiredCount(collection);
    }

    /// Returns the [#size] for a reply, which is valid only until the next field expires.
    long length(Invocation call) {
        long size = size();
        if (collection != null && collection.number(DATE_COUNT) > 0 && !call.isReplayOfVersion4()) {
            var next = collection.tree().at(2 * storedCount(collection) - size);
            if (next.isValid()) scope.dependsOnDate(FieldFormat.millisIn(next.key()));
        }
        return size;
    }

    /// Returns null if the field is absent.
    public @Nullable HashField get(byte[] name) {
        var stored = collection == null ? null : collection.tree().get(treeKey(name));
        return stored == null ? null : decode(name, stored);
    }

    /// Returns null if the field is absent.
    public byte @Nullable [] value(byte[] name) {
        var field = get(name);
        return field == null ? null : field.value();
    }

    /// Visits all fields; in the order of insertion while the hash is compact. The action must not change the hash.
    public void forEach(Consumer<HashField> action) {
        if (collection == null) return;
        long count = storedCount(collection);
        var at = collection.tree().at(0);
        if (collection.isLarge()) {
            for (; at.position() < count; at.next()) {
                var field = fieldAt(at);
                if (field != null) action.accept(field);
            }
            return;
        }
        countSorting(count);
        var elements = new ArrayList<Element>();
        for (; at.position() < count; at.next())
            elements.add(new Element(at.key(), at.value()));
        elements.sort(Comparator.comparingLong(each -> FieldFormat.sequence(each.value())));
        for (var element : elements) {
            var field = decode(HashOrder.name(element.key()), element.value());
            if (field != null) action.accept(field);
        }
    }

    /// Visits the fields of a random choice. They may lack their values if the choice has none.
    void forEach(Invocation call, RandomChoice choice, Consumer<HashField> action) {
        if (collection == null) return;
        long size = size();
        long stored = storedCount(collection);
        boolean repeatsNames = !call.isReplayOfVersion4() && !choice.withValues()
                && -choice.count() / MANY_DRAWS > size;
        if (choice.takesAll(size)) {
            forEach(action);
        } else if (repeatsNames || size < stored && Math.abs(choice.count()) > size) {
            // To copy a value or to skip the expired fields at each draw would cost more than to read all
            // fields once.
            var fields = new ArrayList<HashField>();
            forEach(whole -> {
                var field = repeatsNames ? HashField.of(whole.name(), Element.NONE) : whole;
                scope.work().hold(3, (long) field.name().length + field.value().length);
                fields.add(field);
            });
            choice.forEachPosition(call, size, at -> action.accept(fields.get((int) at)));
        } else {
            var tree = collection.tree();
            choice.draw(call, stored, position -> {
                var field = fieldAt(tree.at(position));
                if (field != null) action.accept(field);
                return field != null;
            });
        }
    }

    private @Nullable HashField fieldAt(TreeCursor at) {
        scope.work().add(FIELD_STEPS);
        return decode(HashOrder.name(at.key()), at.value());
    }

    /// Returns null if the field has expired.
    @Nullable
    HashField decode(byte[] name, byte[] stored) {
        return isPast(FieldFormat.expiresMillis(stored)) ? null : FieldFormat.decode(name, stored);
    }

    boolean isPast(long millis) {
        return millis != HashField.NEVER && scope.hasPassed(millis);
    }

    /// Returns the number of fields in the tree, which is also the position of the first date.
    private static long storedCount(StoredCollection of) {
        return of.tree().size() - of.number(DATE_COUNT);
    }

    private long expiredCount(StoredCollection of) {
        if (of.number(DATE_COUNT) == 0 || scope.clocks().holdsExpiry()) return 0;
        var firstLater = FieldFormat.dateKey(scope.clocks().clockMillis() + 1, Element.NONE);
        return of.tree().rank(firstLater) - storedCount(of);
    }

    private byte[] treeKey(byte[] name) {
        return HashOrder.key(FieldFormat.FIELDS, name, scope.work());
    }

    private void countSorting(long fields) {
        scope.work().add(fields * (FIELD_STEPS + Long.SIZE - Long.numberOfLeadingZeros(fields)));
    }

    // Changing. A command that has changed something ends with `finish`.

    /// Sets a field with its date, which must not have passed.
    ///
    /// @return whether the field is new
    boolean put(HashField field) {
        // A key whose fields have all expired counts as absent, so it must lose its own expiry time.
        if (collection != null && size() == 0) removeExpiredKey();
        if (collection == null) collection = scope.keys().replace(key, ValueType.HASH);
        var tree = collection.tree();
        var treeKey = treeKey(field.name());
        if (isLong(field)) collection.setLarge(true);
        long sequence = collection.isLarge() ? 0 : sequenceFor(collection, tree.get(treeKey));
        var previous = tree.put(treeKey, FieldFormat.encode(field, sequence));
        long before = previous == null ? HashField.NEVER : FieldFormat.expiresMillis(previous);
        if (before != field.expiresMillis()) {
            removeDate(collection, before, field.name());
            addDate(collection, field);
        }
        if (storedCount(collection) > COMPACT_FIELDS_MAX) collection.setLarge(true);
        if (isPast(before)) announce("hexpired");
        return previous == null || isPast(before);
    }

    private static boolean isLong(HashField field) {
        return Math.max(field.name().length, field.value().length) > COMPACT_BYTES_MAX;
    }

    private long sequenceFor(StoredCollection in, byte @Nullable [] previous) {
        if (previous != null && !isPast(FieldFormat.expiresMillis(previous)))
            return FieldFormat.sequence(previous);
        long sequence = in.number(NEXT_SEQUENCE);
        in.setNumber(NEXT_SEQUENCE, sequence + 1);
        return sequence;
    }

    /// Removes a field, and returns it; null if it is absent.
    @Nullable
    HashField remove(byte[] name) {
        if (collection == null) return null;
        var treeKey = treeKey(name);
        var stored = collection.tree().get(treeKey);
        var field = stored == null ? null : decode(name, stored);
        if (field == null) return null;
        long position = collection.tree().rank(treeKey);
        collection.tree().removeRange(position, position + 1);
        removeDate(collection, field.expiresMillis(), name);
        return field;
    }

    private void addDate(StoredCollection to, HashField field) {
        if (!field.expires()) return;
        to.tree().put(FieldFormat.dateKey(field.expiresMillis(), field.name()), Element.NONE);
        to.setNumber(DATE_COUNT, to.number(DATE_COUNT) + 1);
        hasChangedDates = true;
    }

    private void removeDate(StoredCollection from, long millis, byte[] name) {
        if (millis == HashField.NEVER) return;
        from.tree().remove(FieldFormat.dateKey(millis, name));
        from.setNumber(DATE_COUNT, from.number(DATE_COUNT) - 1);
        hasChangedDates = true;
    }

    /// Removes expired fields, the oldest first: at least one, and more until it has used this many steps.
    void removeExpired(long steps) {
        if (collection == null) return;
        if (size() == 0) {
            removeExpiredKey();
            return;
        }
        var tree = collection.tree();
        long stepsEnd = scope.work().steps() + steps;
        long expired = expiredCount(collection);
        long removed = 0;
        while (removed < expired && (removed == 0 || scope.work().steps() < stepsEnd)) {
            // The dates go afterwards, in one change.
            var name = FieldFormat.nameIn(tree.at(storedCount(collection) + removed).key());
            tree.remove(treeKey(name));
            removed++;
        }
        long firstDate = storedCount(collection);
        tree.removeRange(firstDate, firstDate + removed);
        collection.setNumber(DATE_COUNT, collection.number(DATE_COUNT) - removed);
        setTimer(collection);
        if (removed > 0) announce("hexpired");
    }

    private void removeExpiredKey() {
        announce("hexpired");
        removeKey();
    }

    private void removeKey() {
        scope.keys().delete(key);
        scope.keys().announce(key, StagedDatabase.GENERIC_EVENT, "del");
        collection = null;
    }

    void announce(String event) {
        scope.keys().announce(key, ValueType.HASH.eventGroup(), event);
    }

    /// Announces the last change of a command. Then it sets the timer, or deletes the key if no field is left.
    void finish(String event) {
        announce(event);
        if (collection == null) return;
        if (size() == 0) {
            removeKey();
        } else if (hasChangedDates) {
            // Clients can add dates faster than the timer removes fields, so they share its work.
            long steps = scope.work().steps();
            if (steps <= REMOVING_COMMAND_STEPS_MAX && expiredCount(collection) > 0) {
                removeExpired(2 * steps);
            } else {
                setTimer(collection);
            }
        }
    }

    private void setTimer(StoredCollection of) {
        var first = of.tree().at(storedCount(of));
        of.setTimer(first.isValid()
                ? scope.clocks().deadlineAt(FieldFormat.millisIn(first.key()))
                : Versioned.NEVER);
    }
}
