package org.bellwether.machine.scope;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyChange.Kind;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.ChangedKeyspace.Location;
import org.bellwether.machine.keyspace.ChangedKeyspace.RowValue;
import org.bellwether.machine.keyspace.CollectionRow;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.keyspace.LongStrings;
import org.bellwether.machine.keyspace.StagedBlocks;
import org.bellwether.machine.keyspace.ValueType;
import org.bellwether.machine.tree.Work;
import org.jspecify.annotations.Nullable;

/// The keys that one command has used, with its changes and events. They count only after [#commit].
final class StagedKeys {
    /// Finding a key's row, and the objects for it.
    private static final int KEY_STEPS = 40;
    /// A slot with its entry in the map, its key, its row and its tree.
    private static final int KEY_OBJECTS = 10;

    final Keyspace keyspace;
    final StagedBlocks blocks;
    final Work work;
    private final Map<Location, Slot> slots = new LinkedHashMap<>(2);
    private final List<KeyEvent> events = new ArrayList<>(2);

    /// One key. It holds a string, a collection or nothing.
    static final class Slot {
        final @Nullable Versioned before;
        @Nullable
        Bytes string;
        @Nullable
        StoredCollection collection;
        long deadline;
        /// Whether one of the fields above was set.
        boolean isChanged;

        Slot(@Nullable Versioned before) {
            this.before = before;
        }

        @Nullable
        ValueType type() {
            if (string != null) return ValueType.STRING;
            return collection == null || collection.isGone() ? null : collection.type();
        }
    }

    StagedKeys(Keyspace keyspace, Work work) {
        this.keyspace = keyspace;
        this.work = work;
        this.blocks = new StagedBlocks(keyspace, work);
    }

    Slot slot(int database, Bytes key) {
        var location = new Location(database, key);
        var slot = slots.get(location);
        work.addBytes(key.length());
        if (slot == null) {
            slot = read(keyspace.stored(database, key));
            work.hold(KEY_OBJECTS,
                    key.length() + (slot.before == null ? 0L : slot.before.value().length()));
            slots.put(location, slot);
        }
        return slot;
    }

    private Slot read(@Nullable Versioned row) {
        work.add(KEY_STEPS);
        var slot = new Slot(row);
        if (row == null) return slot;
        work.addBytes(row.value().length());
        slot.deadline = row.expires();
        if (CollectionRow.isIn(row)) {
            slot.collection = new StoredCollection(CollectionRow.decode(row.value()), blocks);
        } else {
            slot.string = row.value();
        }
        return slot;
    }

    void announce(int database, Bytes key, char group, String name) {
        events.add(new KeyEvent(database, key, group, name, keyspace.revision().next()));
    }

    /// Makes the changes, at one revision. If there are none, it takes no revision, and the events are dropped.
    void commit(ChangedKeyspace to) {
        blocks.commit(to);
        boolean isChanged = false;
        for (var each : slots.entrySet())
            isChanged |= commit(each.getKey(), each.getValue(), to);
        if (!isChanged) return;
        for (var event : events)
            to.notifier().addEvent(event);
        to.advance();
    }

    /// See [CommandScope#commitSameContents].
    void commitSameContents(ChangedKeyspace to) {
        blocks.commit(to);
        slots.forEach((at, slot) -> {
            var collection = slot.collection;
            if (collection != null && collection.isChanged())
                to.rewrite(at, collection.toRow(collection.tree().root()));
        });
    }

    private static boolean commit(Location at, Slot slot, ChangedKeyspace to) {
        var collection = slot.collection;
        if (!slot.isChanged && (collection == null || !collection.isChanged())) return false;
        boolean isChanged;
        if (slot.string != null) {
            isChanged = to.write(at.database(), at.key(), new RowValue(slot.string, false),
                    slot.deadline);
        } else if (collection != null && !collection.isGone()) {
            var row = collection.toRow(collection.tree().root()).encode();
            isChanged = to.write(at.database(), at.key(), new RowValue(row, true), slot.deadline);
        } else {
            isChanged = to.unlink(at.database(), at.key());
        }
        if (!isChanged || !to.notifier().isCollecting()) return isChanged;
        boolean wasString = slot.before != null && (!CollectionRow.isIn(slot.before)
                || LongStrings.length(slot.before) != LongStrings.NONE);
        boolean isString = slot.type() == ValueType.STRING;
        if (wasString || isString) {
            var after = isString ? to.stored(at.database(), at.key()) : null;
            to.notifier().addChange(after == null ? Kind.DELETED : Kind.SET, at,
                    to.revision().next(), after);
        }
        return true;
    }
}
