package org.bellwether.legacy;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Adopt;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Once;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.Sequence;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.Txn;
import org.bellwether.api.Upload;
import org.bellwether.machine.rows.Location;
import org.bellwether.request.RequestDescription;
import org.jspecify.annotations.Nullable;

/// How a command changes one value, as far as the time matters that this takes. The new value has the length of the
/// `source` plus `added`, but at least `reached`.
///
/// @param key    gets the new value
/// @param source the key whose value is read; null if the length does not depend on a stored value
/// @param delete whether the key is deleted
record ValueUse(Location key, @Nullable Location source, long added, long reached,
        boolean delete) {
    /// Copying a shorter value takes no longer than the rest of the command.
    private static final int LARGE_VALUE_BYTES = 4 * 1024;

    /// Returns what takes more time than the size of the command shows: nothing for a usual `SET`.
    static List<ValueUse> of(RequestDescription write) {
        if (write.request() instanceof Command.Put put && isSimple(put)) return List.of();
        var uses = new ArrayList<ValueUse>(0);
        for (var part : write.parts()) {
            if (part.request() instanceof Command command) add(part.database(), command, uses);
        }
        return uses;
    }

    private static boolean isSimple(Command.Put put) {
        return put.value().length() < LARGE_VALUE_BYTES && !put.givesBack();
    }

    private static void add(int database, Command command, List<ValueUse> uses) {
        switch (command) {
            case Command.Put put -> {
                var key = new Location(database, put.key());
                if (put.givesBack()) uses.add(deleted(database, put.key()));
                if (put.value().length() >= LARGE_VALUE_BYTES)
                    uses.add(new ValueUse(key, null, 0, put.value().length(), false));
            }
            case Command.Delete delete -> uses.add(deleted(database, delete.key()));
            case Command.Edit edit -> add(new Location(database, edit.key()), edit.how(), uses);
            case Command.Expire expire -> uses.add(copied(database, expire.key(), expire.key()));
            case Command.Copy copy -> uses.add(copied(database, copy.from(), copy.to()));
            case Command.Rename rename -> {
                uses.add(copied(database, rename.from(), rename.to()));
                uses.add(deleted(database, rename.from()));
            }
            case Command.Batch _, Command.Transaction _, Command.InDatabase _, Once _, Sequence _ ->
                throw new IllegalStateException("a part contains other requests");
            case Command.AnyCall _, Command.Clear _, Command.Change _, Command.Program _, Upload _, ScriptEdit _, SettingsEdit _, NoteEdit _, Txn _, LeaseEdit _, KeepHistory _, Adopt _ ->
                {
                }
        }
    }

    private static void add(Location key, Amendment how, List<ValueUse> uses) {
        switch (how) {
            case Amendment.Append(var bytes) ->
                uses.add(new ValueUse(key, key, bytes.length(), 0, false));
            case Amendment.Overwrite(int offset, var bytes) ->
                uses.add(new ValueUse(key, key, 0, (long) offset + bytes.length(), false));
            // A number is short.
            case Amendment.Add _, Amendment.AddDecimal _ -> {
            }
        }
    }

    private static ValueUse copied(int database, Bytes from, Bytes to) {
        return new ValueUse(new Location(database, to), new Location(database, from), 0, 0, false);
    }

    private static ValueUse deleted(int database, Bytes key) {
        var location = new Location(database, key);
        return new ValueUse(location, location, 0, 0, true);
    }
}
