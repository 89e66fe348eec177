package org.bellwether.machine.scope;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyChange.Kind;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.Traits;
import org.bellwether.api.Versioned;
import org.bellwether.fields.PopId;
import org.bellwether.jobs.PopForm;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.ChangedKeyspace.RowValue;
import org.bellwether.machine.keyspace.KeptPops;
import org.bellwether.machine.keyspace.KeyNote;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.keyspace.LargeStrings;
import org.bellwether.machine.keyspace.QueueRow;
import org.bellwether.machine.keyspace.SplitStrings;
import org.bellwether.machine.keyspace.StagedBlocks;
import org.bellwether.machine.keyspace.TakenElements;
import org.bellwether.machine.keyspace.TakenElements.Origin;
import org.bellwether.machine.mutation.Journal;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.mutation.Patch;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.tree.Work;
import org.jspecify.annotations.Nullable;

/// The keys that one command has used, with its changes and events. They count only after [#commit].
final class StagedKeys {
    /// See [CommandScope#keepContents].
    boolean keepsContents;
    /// See [CommandScope#keepPopsAs].
    @Nullable
    PopId popId;
    PopForm popForm = PopForm.OTHER;
    /// See [CommandScope#reportTakesTo].
    @Nullable
    TakeListener takes;
    /// Finding a key's row, and the objects for it.
    private static final int KEY_STEPS = 40;
    /// A slot with its entry in the map, its key, its row and its tree.
    private static final int KEY_OBJECTS = 10;
    private static final List<String> REPLACING_EVENTS = List.of("set", "restore", "copy_to");

    final Keyspace keyspace;
    final StagedBlocks blocks;
    final Work work;
    private final @Nullable Journal journal;
    private final Map<Location, Slot> slots = new LinkedHashMap<>(2);
    private final List<KeyEvent> events = new ArrayList<>(2);
    private Mutation.@Nullable KeepElements kept;
    /// A command asks for the same key several times in a row.
    private @Nullable Slot lastSlot;

    /// One key. It holds a string, a collection or nothing.
    static final class Slot {
        final Location key;
        final @Nullable Versioned before;
        @Nullable
        Bytes string;
        @Nullable
        StoredCollection collection;
        long deadline;
        /// Whether one of the fields above was set.
        boolean isChanged;
        /// The content of a [KeyNote] for later commands.
        @Nullable
        Object note;

        Slot(Location key, @Nullable Versioned before) {
            this.key = key;
            this.before = before;
        }

        @Nullable
        ValueType type() {
            if (string != null) return ValueType.STRING;
            return collection == null || collection.isGone() ? null : collection.type();
        }

        boolean needsCommit() {
            return isChanged || collection != null && collection.isChanged();
        }

        /// Returns the mutation that says what the key holds at the end of the command.
        Mutation toMutation() {
            if (string != null) {
                return new Mutation.StoreString(key, Patch.between(Patch.baseIn(before), string),
                        deadline);
            }
            return collection == null || collection.isGone()
                    ? new Mutation.StoreNothing(key)
                    : collection.toMutation(key, deadline);
        }
    }

    StagedKeys(Keyspace keyspace, Work work, long blockBytesMax, @Nullable Journal journal) {
        this.journal = journal;
        this.keyspace = keyspace;
        this.work = work;
        this.blocks = new StagedBlocks(keyspace, work, blockBytesMax);
    }

    Slot slot(int database, Bytes key) {
        work.addBytes(key.length());
        if (lastSlot != null && lastSlot.key.database() == database
                && lastSlot.key.key().equals(key))
            return lastSlot;
        var location = new Location(database, key);
        var slot = slots.get(location);
        if (slot == null) {
            slot = read(location, keyspace.stored(database, key));
            work.hold(KEY_OBJECTS,
                    key.length() + (slot.before == null ? 0L : slot.before.value().length()));
            slots.put(location, slot);
        }
        lastSlot = slot;
        return slot;
    }

    private Slot read(Location key, @Nullable Versioned row) {
        work.add(KEY_STEPS);
        var slot = new Slot(key, row);
        if (row == null) return slot;
        work.addBytes(row.value().length());
        slot.deadline = row.expires();
        if (CollectionRow.isIn(row)) {
            var stored = CollectionRow.decode(row.value());
            // Elements may have expired.
            if (keyspace.now().isPast(stored.timer())) keyspace.timeSeen();
            attach(slot, new StoredCollection(stored, blocks));
        } else {
            slot.string = row.value();
        }
        return slot;
    }

    /// Gives a slot a collection, or none.
    void attach(Slot slot, @Nullable StoredCollection collection) {
        slot.collection = collection;
        if (collection == null) return;
        collection.owner = slot.key;
        if (journal != null) collection.recordIn(journal, takes);
    }

    void record(Mutation mutation) {
        if (journal != null) journal.add(mutation);
    }

    /// Lets the commit keep elements that are still in their list.
    void keep(Mutation.KeepPop pop, List<byte[]> elements) {
        record(pop);
        kept = new Mutation.KeepElements(pop.id(), List.of(new TakenElements(pop.key(),
                slot(pop.key().database(), pop.key().key()).deadline,
                pop.isLeft() ? Origin.LEFT_END : Origin.RIGHT_END, elements)));
    }

    /// Lets a slot be committed after all others so far.
    void moveToEnd(Slot slot) {
        if (slots.size() > 1) slots.put(slot.key, slots.remove(slot.key));
    }

    private void recordCommit(Journal into, boolean changesContents) {
        for (var slot : slots.values())
            if (slot.needsCommit()) into.add(slot.toMutation());
        for (var event : events) {
            into.add(new Mutation.Announce(new Location(event.database(), event.key()),
                    event.group(), event.name()));
        }
        into.add(new Mutation.Commit(changesContents));
    }

    void announce(int database, Bytes key, char group, String name) {
        events.add(new KeyEvent(database, key, group, name, keyspace.nextRevision()));
    }

    /// Makes the changes, at one revision. If there are none, it takes no revision, and the events are dropped.
    void commit(ChangedKeyspace to) {
        if (keepsContents) {
            commitSameContents(to);
            return;
        }
        if (journal != null) recordCommit(journal, true);
        for (var slot : slots.values())
            if (slot.needsCommit()) to.holdItemBefore(slot.key, slot.before);
        blocks.commit(to);
        boolean isChanged = false;
        for (var each : slots.entrySet())
            isChanged |= commit(each.getKey(), each.getValue(), to);
        to.dropItemsBefore();
        for (var slot : slots.values()) {
            if (slot.note != null) to.keepNote(slot.key, slot.note);
        }
        if (!isChanged) return;
        if (to.catalog().kept().pops() > 0) updateQueues(to);
        if (kept != null) KeptPops.add(to, kept.id(), kept.taken(), work);
        for (var event : events)
            to.notifier().addEvent(event);
        to.advance();
    }

    /// Only the events tell a queue that was replaced or moved from one that was emptied or changed.
    private void updateQueues(ChangedKeyspace to) {
        Location previous = null;
        for (var event : events) {
            var key = new Location(event.database(), event.key());
            var name = event.name();
            if (name.equals("move_to") && previous != null) {
                QueueRow.move(to, previous, key);
            } else if (REPLACING_EVENTS.contains(name) || name.endsWith("store")
                    || name.equals("del") && !key.equals(previous)) {
                QueueRow.discard(to, key);
            }
            previous = key;
        }
    }

    /// See [CommandScope#commitSameContents].
    void commitSameContents(ChangedKeyspace to) {
        if (journal != null) recordCommit(journal, false);
        blocks.commit(to);
        slots.forEach((at, slot) -> {
            var collection = slot.collection;
            if (collection != null && collection.isChanged())
                to.rewrite(at, collection.toRow(to));
        });
        events.forEach(to.notifier()::addEvent);
    }

    /// Returns null if a string was only edited, and so keeps its traits.
    private @Nullable Traits newTraits(Slot slot) {
        if (slot.before == null || slot.type() != ValueType.STRING) return null;
        for (var event : events) {
            if (REPLACING_EVENTS.contains(event.name()) && event.database() == slot.key.database()
                    && event.key().equals(slot.key.key()))
                return Traits.NONE;
        }
        return null;
    }

    /// A split string reports the same kinds as the direct mutations of a row do.
    private Kind kindOfChange(Slot slot) {
        if (slot.collection == null || slot.collection.number(SplitStrings.MARK) == 0
                || events.isEmpty())
            return Kind.SET;
        return switch (events.getFirst().name()) {
            case "append" -> Kind.APPENDED_TO;
            case "setrange" -> Kind.OVERWRITTEN;
            case "copy_to" -> Kind.COPIED_TO;
            default -> Kind.SET;
        };
    }

    private boolean commit(Location at, Slot slot, ChangedKeyspace to) {
        var collection = slot.collection;
        if (!slot.needsCommit()) return false;
        boolean isChanged;
        if (slot.string != null) {
            isChanged = to.write(at, new RowValue(slot.string, false), slot.deadline,
                    newTraits(slot));
        } else if (collection != null && !collection.isGone()) {
            var row = collection.toRow(to).encode();
            isChanged = to.write(at, new RowValue(row, true), slot.deadline, newTraits(slot));
        } else {
            isChanged = to.unlink(at.database(), at.key());
        }
        if (!isChanged || !to.notifier().isCollecting()) return isChanged;
        boolean wasString = slot.before != null && (!CollectionRow.isIn(slot.before)
                || LargeStrings.length(slot.before) != LargeStrings.NONE);
        boolean isString = slot.type() == ValueType.STRING;
        if (wasString || isString) {
            var after = isString ? to.reported(at) : null;
            to.notifier().addChange(after == null ? Kind.DELETED : kindOfChange(slot), at,
                    to.nextRevision(), after);
        }
        return true;
    }
}
