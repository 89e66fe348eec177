package org.bellwether.machine.scope;

import java.util.Objects;
import java.util.function.LongSupplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Expiry;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.KeyNote;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.mutation.Patch;
import org.bellwether.machine.rows.StringPieces;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.StagedKeys.Slot;
import org.jspecify.annotations.Nullable;

/// The keys of one database, as one command sees and changes them.
public final class StagedDatabase {
    /// The group of events such as `del`, which belong to no type.
    public static final char GENERIC_EVENT = 'g';

    private final StagedKeys staged;
    private final int number;

    StagedDatabase(StagedKeys staged, int number) {
        this.staged = staged;
        this.number = number;
    }

    public int number() {
        return number;
    }

    private Slot slot(Bytes key) {
        return staged.slot(number, key);
    }

    /// @throws RefusalException if the key holds another type
    private Slot slot(Bytes key, ValueType type) {
        var slot = slot(key);
        var found = slot.type();
        if (found != null && found != type) throw RefusalException.wrongType();
        return slot;
    }

    /// Returns what the key holds; null if it is absent.
    public @Nullable ValueType type(Bytes key) {
        return slot(key).type();
    }

    // Collections. One that is empty when the command ends is deleted, unless it is a stream.

    /// Returns the collection; null if the key is absent.
    ///
    /// @throws RefusalException if the key holds another type
    public @Nullable StoredCollection find(Bytes key, ValueType type) {
        var slot = slot(key, type);
        return slot.type() == null ? null : slot.collection;
    }

    /// Returns the collection, or a new one if the key is absent.
    ///
    /// @throws RefusalException if the key holds another type
    public StoredCollection findOrCreate(Bytes key, ValueType type) {
        var found = slot(key, type).collection;
        return found != null && found.type() == type ? found : replace(key, type);
    }

    /// Gives the key a new, empty collection without an expiry time. The old one can be read until the command ends.
    public StoredCollection replace(Bytes key, ValueType type) {
        var collection = StoredCollection.empty(type, staged.blocks);
        var slot = emptied(key);
        staged.record(new Mutation.Create(slot.key, type));
        staged.attach(slot, collection);
        return collection;
    }

    /// Like [#replace], but the key keeps its expiry time.
    public StoredCollection replaceKeepingExpiry(Bytes key, ValueType type) {
        long deadline = slot(key).deadline;
        var collection = replace(key, type);
        slot(key).deadline = deadline;
        return collection;
    }

    // Strings. A large one is a collection of `StringPieces`; `StringValue` reads and changes parts
    // of both kinds.

    /// Returns the whole value; null if the key is absent.
    ///
    /// @throws RefusalException if the key holds another type
    public @Nullable Bytes string(Bytes key) {
        var slot = slot(key, ValueType.STRING);
        var pieces = slot.collection;
        if (pieces == null || slot.type() == null) return slot.string;
        int length = (int) pieces.number(StringPieces.LENGTH);
        staged.work.addBytes(length);
        staged.work.hold(1, length);
        return Bytes.wrap(StringPieces.read(pieces.tree(), 0, length));
    }

    /// Replaces whatever the key holds, and keeps its expiry time.
    ///
    /// @param value at most [org.bellwether.api.Limits#valueBytesMax]
    public void setString(Bytes key, Bytes value) {
        long deadline = slot(key).deadline;
        var slot = discarded(key);
        slot.string = value;
        slot.deadline = deadline;
    }

    /// See [Keyspace#cardinality]. The command must not have changed the key.
    public long cardinality(Bytes key, LongSupplier estimate) {
        return staged.keyspace.cardinality(number, key, estimate);
    }

    /// Like [#setString], in pieces. The log gets only what differs from the key's row.
    StoredCollection split(Bytes key, Bytes value) {
        var slot = slot(key);
        staged.record(new Mutation.SplitString(slot.key,
                Patch.between(Patch.baseIn(slot.before), value)));
        long deadline = slot.deadline;
        emptied(slot).deadline = deadline;
        var pieces = StoredCollection.empty(ValueType.STRING, staged.blocks);
        StringPieces.load(pieces.tree(), value.array());
        staged.attach(slot, pieces);
        return pieces;
    }

    /// Overwrites bytes within one piece of the key's string.
    void patch(Bytes key, int offset, byte[] bytes) {
        var slot = slot(key);
        staged.record(new Mutation.PatchPiece(slot.key, offset, Bytes.wrap(bytes)));
        StringPieces.patch(Objects.requireNonNull(slot.collection).tree(), offset, bytes);
    }

    // Keys of any type.

    /// @return whether the key existed
    public boolean delete(Bytes key) {
        boolean existed = type(key) != null;
        if (existed) discarded(key);
        return existed;
    }

    /// Like [#emptied], with a mutation. A string needs none: the commit records what the key holds.
    private Slot discarded(Bytes key) {
        var slot = slot(key);
        if (slot.collection != null) staged.record(new Mutation.Discard(slot.key));
        return emptied(slot);
    }

    private Slot emptied(Bytes key) {
        return emptied(slot(key));
    }

    Slot emptied(Slot slot) {
        if (slot.collection != null) {
            staged.blocks.discardBelow(slot.collection.tree().root());
            slot.collection.owner = null;
        }
        unlink(slot);
        return slot;
    }

    private static void unlink(Slot slot) {
        slot.string = null;
        slot.collection = null;
        slot.deadline = Versioned.NEVER;
        slot.isChanged = true;
    }

    public boolean hasExpiry(Bytes key) {
        return slot(key).deadline != Versioned.NEVER;
    }

    /// Sets when an existing key expires.
    public void setExpiry(Bytes key, Expiry expiry) {
        var slot = slot(key);
        slot.deadline = ChangedKeyspace.deadline(expiry, slot.deadline, staged.keyspace.now());
        slot.isChanged = true;
    }

    /// Like [#setExpiry], with a deadline that a key has had.
    public void restoreDeadline(Bytes key, long deadline) {
        slot(key).deadline = deadline;
    }

    /// Moves an existing key with its expiry time to another database. It takes constant time.
    public void move(Bytes key, StagedDatabase target) {
        var source = slot(key);
        staged.record(new Mutation.Move(source.key, target.number));
        staged.attach(target.withValueOf(source, key), source.collection);
        unlink(source);
    }

    /// Copies an existing key with its expiry time to another key, which it replaces, and announces
    /// that.
    public void copy(Bytes key, StagedDatabase target, Bytes targetKey) {
        duplicate(key, target, targetKey);
        target.announce(targetKey, GENERIC_EVENT, "copy_to");
    }

    void duplicate(Bytes key, StagedDatabase target, Bytes targetKey) {
        var source = slot(key);
        var collection = source.collection;
        var slot = target.withValueOf(source, targetKey);
        staged.record(new Mutation.Duplicate(source.key, slot.key));
        if (collection == null) return;
        staged.attach(slot,
                new StoredCollection(collection.copy(), staged.blocks));
    }

    private Slot withValueOf(Slot source, Bytes key) {
        var slot = emptied(key);
        slot.string = source.string;
        slot.deadline = source.deadline;
        return slot;
    }

    /// Leaves a [KeyNote] about the key as it is when the command ends.
    public void leaveNote(Bytes key, Object content) {
        slot(key).note = content;
    }

    /// Returns what an earlier command has [left][#leaveNote], unless the key has changed before
    /// this command; otherwise null. Later commands get the note only if this one leaves it again.
    public @Nullable Object takeNote(Bytes key) {
        var slot = slot(key);
        return slot.before == null ? null : staged.keyspace.takeNote(slot.key, slot.before);
    }

    // Events. Each change needs one: clients that cache keys or wait for elements depend on it.

    /// Announces a change of a key that exists, or whose collection has just become empty. Then `del` follows.
    ///
    /// @param name as in Redis's keyspace notifications, such as `hset`
    public void announce(Bytes key, String name) {
        var collection = slot(key).collection;
        announce(key, (collection == null ? ValueType.STRING : collection.type()).eventGroup(),
                name);
        if (collection != null && collection.isGone()) announce(key, GENERIC_EVENT, "del");
    }

    /// @param group see [org.bellwether.api.KeyEvent#group]
    public void announce(Bytes key, char group, String name) {
        staged.announce(number, key, group, name);
    }
}
