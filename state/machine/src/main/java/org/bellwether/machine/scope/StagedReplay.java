package org.bellwether.machine.scope;

import java.util.ArrayList;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.mutation.Patch;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.StringPieces;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.StagedKeys.Slot;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.Work;

/// Replays the [staged][Mutation.Staged] mutations of one command, through the classes that have
/// recorded them. So it makes the same blocks, with the same IDs.
public final class StagedReplay {
    private final ChangedKeyspace keyspace;
    private final StagedKeys staged;

    public StagedReplay(ChangedKeyspace keyspace, Work work) {
        this.keyspace = keyspace;
        this.staged = new StagedKeys(keyspace, work, Long.MAX_VALUE, null);
    }

    /// A [Mutation.Commit] is the last one.
    public void apply(Mutation.Staged mutation) {
        switch (mutation) {
            case Mutation.StoreCollection store -> {
                collection(store).restore(store);
                stored(store.key()).deadline = store.deadline();
            }
            case Mutation.OfCollection ofElements ->
                change(collection(ofElements).tree(), ofElements);
            case Mutation.Announce(var key, char group, var name) ->
                staged.announce(key.database(), key.key(), group, name);
            case Mutation.Commit(boolean changesContents) -> {
                if (changesContents)
                    staged.commit(keyspace);
                else
                    staged.commitSameContents(keyspace);
            }
            case Mutation.KeepPop keep -> keep(keep);
            case Mutation.Discard(var key) -> databaseOf(key).emptied(slot(key));
            case Mutation.Create(var key, var type) -> databaseOf(key).replace(key.key(), type);
            case Mutation.Move(var key, int database) -> {
                if (database != key.database())
                    databaseOf(key).move(key.key(), new StagedDatabase(staged, database));
            }
            case Mutation.Duplicate(var key, var target) -> {
                if (!key.equals(target))
                    databaseOf(key).duplicate(key.key(), databaseOf(target), target.key());
            }
            case Mutation.StoreString(var key, var patch, long deadline) -> {
                var slot = databaseOf(key).emptied(stored(key));
                slot.string = patch.applyTo(Patch.baseIn(slot.before));
                slot.deadline = deadline;
                staged.work.addBytes(patch.length());
            }
            case Mutation.SplitString(var key, var patch) ->
                databaseOf(key).split(key.key(), patch.applyTo(Patch.baseIn(slot(key).before)));
            case Mutation.StoreNothing(var key) -> databaseOf(key).emptied(stored(key));
        }
    }

    private void keep(Mutation.KeepPop pop) {
        var list = slot(pop.key()).collection;
        if (list == null || list.type() != ValueType.LIST) return;
        long size = list.tree().size();
        long count = Math.min(pop.count(), size);
        var elements = new ArrayList<byte[]>(1);
        for (var at = list.tree().at(pop.isLeft() ? 0 : size - count); elements.size() < count; at
                .next())
            elements.add(at.value());
        staged.keep(pop, pop.isLeft() ? elements : elements.reversed());
    }

    private static void change(Tree tree, Mutation.OfCollection mutation) {
        long size = tree.size();
        switch (mutation) {
            case Mutation.PutElement put -> tree.put(put.element().key(), put.element().value());
            case Mutation.RemoveElement remove -> tree.remove(remove.element().array());
            case Mutation.InsertAt insert ->
                tree.insert(Math.min(insert.position(), size), insert.value().array());
            case Mutation.SetAt set -> {
                if (size > 0) tree.set(Math.min(set.position(), size - 1), set.value().array());
            }
            case Mutation.RemoveRange range -> {
                long to = Math.min(range.to(), size);
                tree.removeRange(Math.min(range.from(), to), to);
            }
            case Mutation.PatchPiece patch ->
                StringPieces.patch(tree, patch.offset(), patch.bytes().array());
            case Mutation.Load load -> {
                tree.removeRange(0, size);
                tree.load(load.elements());
            }
            case Mutation.StoreCollection _ -> throw new IllegalArgumentException("no elements");
        }
    }

    private StoredCollection collection(Mutation.OfCollection mutation) {
        var key = mutation.key();
        var found = slot(key).collection;
        return found != null && found.type() == mutation.type()
                ? found
                : databaseOf(key).replace(key.key(), mutation.type());
    }

    private Slot stored(Location key) {
        var slot = slot(key);
        staged.moveToEnd(slot);
        return slot;
    }

    private Slot slot(Location key) {
        return staged.slot(key.database(), key.key());
    }

    private StagedDatabase databaseOf(Location key) {
        return new StagedDatabase(staged, key.database());
    }
}
