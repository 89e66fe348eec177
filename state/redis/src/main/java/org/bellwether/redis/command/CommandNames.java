package org.bellwether.redis.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.bellwether.redis.toolkit.Arguments;
import org.jspecify.annotations.Nullable;

/// Finds commands by name, in upper or lower case. It compares the received bytes and creates no string.
///
/// @param <C> a command
public final class CommandNames<C extends CommandTable.Entry<C>> {
    private final List<C> commands;
    /// A hash table with open addressing, at most half full.
    private final List<@Nullable C> slots;

    public CommandNames(List<C> commands) {
        this.commands = List.copyOf(commands);
        slots = new ArrayList<@Nullable C>(
                Collections.nCopies(Math.max(2, Integer.highestOneBit(commands.size()) * 4), null));
        for (var command : commands) {
            var name = shortName(command);
            int slot = slotOf(name.getBytes(ISO_8859_1));
            for (var other = slots.get(slot); other != null; other = slots.get(slot)) {
                if (shortName(other).equals(name)) {
                    throw new IllegalArgumentException(command.spec().name() + " exists twice");
                }
                slot = slot + 1 & slots.size() - 1;
            }
            slots.set(slot, command);
        }
    }

    public List<C> list() {
        return commands;
    }

    public boolean isEmpty() {
        return commands.isEmpty();
    }

    @Nullable
    C find(byte[] name) {
        for (int slot = slotOf(name);; slot = slot + 1 & slots.size() - 1) {
            var command = slots.get(slot);
            if (command == null || hasName(command, name)) return command;
        }
    }

    private int slotOf(byte[] name) {
        int hash = 0;
        for (byte b : name)
            hash = 31 * hash + Arguments.lower(b);
        return (hash ^ hash >>> 16) & slots.size() - 1;
    }

    private static boolean hasName(CommandTable.Entry<?> command, byte[] name) {
        var known = command.spec().name();
        int from = known.length() - name.length;
        if (from < 0 || from > 0 && known.charAt(from - 1) != '|') return false;
        for (int i = 0; i < name.length; i++) {
            if (Arguments.lower(name[i]) != known.charAt(from + i)) return false;
        }
        return true;
    }

    /// The name without that of the container.
    private static String shortName(CommandTable.Entry<?> command) {
        return command.spec().name().substring(command.spec().name().indexOf('|') + 1);
    }
}
