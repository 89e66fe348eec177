package org.bellwether.server.resp.table;

import java.util.List;
import java.util.Set;
import org.bellwether.redis.RedisCommands;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.server.resp.connection.Action;
import org.bellwether.server.resp.connection.ServedCommand;
import org.bellwether.server.resp.rights.CommandRights;
import org.bellwether.server.resp.rights.Permission;

/// The commands of the module `redis`, as a connection runs them: each is one request to the store.
public final class StoreCommands {
    private StoreCommands() {}

    public static List<ServedCommand> rows() {
        return served(RedisCommands.ALL.table().list());
    }

    private static List<ServedCommand> served(List<CommandDefinition> definitions) {
        return definitions.stream().map(StoreCommands::served).toList();
    }

    private static ServedCommand served(CommandDefinition definition) {
        var spec = definition.spec();
        var planner = definition.planner();
        Action action = null;
        if (planner != null) {
            action = spec.is(CommandFlag.WRITE)
                    ? new Action.Writes(planner, definition.readForm())
                    : new Action.Reads(planner);
        }
        return new ServedCommand(spec,
                HelpCommand.after(served(definition.subcommands().list()), spec), action,
                new CommandRights(spec, action == null ? Permission.LOGIN : Permission.KEYS),
                Set.of());
    }
}
