package org.bellwether.resp.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.bellwether.redis.command.CommandNames;
import org.bellwether.redis.command.CommandSpec;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.permissions.CommandPermissions;
import org.bellwether.resp.session.Action;
import org.bellwether.resp.session.ServedCommand;

/// The subcommand `HELP`, which every command with subcommands has.
final class HelpCommand {
    private HelpCommand() {}

    /// Returns the subcommands of a command, followed by `HELP` if there are any.
    static CommandNames<ServedCommand> after(List<ServedCommand> subcommands, CommandSpec of) {
        var spec = of.help();
        if (spec == null) return new CommandNames<>(subcommands);
        var lines = lines(of.name(), subcommands);
        var all = new ArrayList<>(subcommands);
        all.add(new ServedCommand(spec, new CommandNames<ServedCommand>(List.of()),
                new Action.Immediate((_, _, out) -> {
                    out.array(lines.size());
                    lines.forEach(out::simpleString);
                }), new CommandPermissions(spec, AccessRequirement.LOGIN), Set.of()));
        return new CommandNames<>(all);
    }

    private static List<String> lines(String name, List<ServedCommand> subcommands) {
        var lines = new ArrayList<String>();
        lines.add(name.toUpperCase(Locale.ROOT)
                + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
        for (var each : subcommands) {
            lines.add(each.name().substring(name.length() + 1).toUpperCase(Locale.ROOT));
            lines.add("    " + each.spec().summary());
        }
        lines.add("HELP");
        lines.add("    Print this help.");
        return lines;
    }
}
