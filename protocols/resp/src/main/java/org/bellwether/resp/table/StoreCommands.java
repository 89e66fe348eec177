package org.bellwether.resp.table;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bellwether.redis.RedisCommands;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.permissions.CommandPermissions;
import org.bellwether.resp.session.Action;
import org.bellwether.resp.session.ServedCommand;

/// The commands of the module `redis`, as a connection runs them: each is one request to the store.
public final class StoreCommands {
    private StoreCommands() {}

    /// @param more subcommands that need the node, and whose commands have others on keys
    public static List<ServedCommand> rows(List<ServedCommand> more) {
        return RedisCommands.ALL.table().list().stream().map(each -> served(each, more)).toList();
    }

    private static ServedCommand served(CommandDefinition definition, List<ServedCommand> more) {
        var spec = definition.spec();
        var planner = definition.planner();
        Action action = null;
        if (planner != null) {
            action = spec.is(CommandFlag.WRITE)
                    ? new Action.Writes(planner, definition.readForm())
                    : new Action.Reads(planner);
        }
        var subcommands = Stream.concat(
                definition.subcommands().list().stream().map(each -> served(each, List.of())),
                more.stream().filter(each -> each.name().startsWith(spec.name() + "|"))).toList();
        return new ServedCommand(spec, HelpCommand.after(subcommands, spec), action,
                new CommandPermissions(spec,
                        action == null ? AccessRequirement.LOGIN : AccessRequirement.KEYS),
                Set.of());
    }
}
