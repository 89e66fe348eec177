package org.bellwether.node.parts;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Upload;
import org.jspecify.annotations.Nullable;

/// How a command changes one value, as far as the time matters that this takes. The new value has the length of the
/// `source` plus `added`, but at least `reached`.
///
/// @param key    gets the new value
/// @param source the key whose value is read; null if the length does not depend on a stored value
/// @param delete whether the key is deleted
public record ValueUse(Bytes key, @Nullable Bytes source, long added, long reached,
        boolean delete) {
    /// Copying a shorter value takes no longer than the rest of the command.
    private static final int LONG_VALUE_BYTES = 4 * 1024;

    /// Returns what takes more time than the size of the command shows: nothing for a usual `SET`.
    public static List<ValueUse> of(Command command) {
        if (command instanceof Command.Put put && isSimple(put)) return List.of();
        var uses = new ArrayList<ValueUse>(1);
        add(command, uses);
        return uses;
    }

    private static boolean isSimple(Command.Put put) {
        return put.value().length() < LONG_VALUE_BYTES && !put.givesBack();
    }

    private static void add(Command command, List<ValueUse> uses) {
        switch (command) {
            case Command.Put put -> {
                if (put.givesBack()) uses.add(deleted(put.key()));
                if (put.value().length() >= LONG_VALUE_BYTES)
                    uses.add(new ValueUse(put.key(), null, 0, put.value().length(), false));
            }
            case Command.Delete delete -> uses.add(deleted(delete.key()));
            case Command.Batch(var commands) -> commands.forEach(each -> add(each, uses));
            case Command.Edit edit -> add(edit, uses);
            case Command.Expire expire -> uses.add(copied(expire.key(), expire.key()));
            case Command.Copy copy -> uses.add(copied(copy.from(), copy.to()));
            case Command.Rename rename -> {
                uses.add(copied(rename.from(), rename.to()));
                uses.add(deleted(rename.from()));
            }
            case Command.Transaction transaction -> {
                for (var step : transaction.steps())
                    if (step instanceof Command part) add(part, uses);
            }
            case Command.InDatabase(var _, var inner) -> add(inner, uses);
            case Command.Call _, Command.Clear _, Command.Change _, Command.Program _, Upload _ -> {
            }
        }
    }

    private static void add(Command.Edit edit, List<ValueUse> uses) {
        var key = edit.key();
        switch (edit.how()) {
            case Amendment.Append(var bytes) ->
                uses.add(new ValueUse(key, key, bytes.length(), 0, false));
            case Amendment.Overwrite(int offset, var bytes) ->
                uses.add(new ValueUse(key, key, 0, (long) offset + bytes.length(), false));
            // A number is short.
            case Amendment.Add _, Amendment.AddDecimal _ -> {
            }
        }
    }

    private static ValueUse copied(Bytes from, Bytes to) {
        return new ValueUse(to, from, 0, 0, false);
    }

    private static ValueUse deleted(Bytes key) {
        return new ValueUse(key, key, 0, 0, true);
    }
}
