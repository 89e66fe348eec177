package org.bellwether.cli;

import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;

/// Makes `docs/reference/options.md` from the help texts.
public final class OptionsReference {
    /// What the help writes as plain text, and Markdown would break or link: options, URLs and quoted patterns.
    private static final Pattern CODE = Pattern
            .compile("`[^`]*`|--[a-z][a-z-]*|[a-z0-9+]+://(\\S*[^\\s.,;:])?|'\\S*\\*'");

    private OptionsReference() {}

    public static String page() {
        var bell = Bell.commandLine(CommandGroup.all());
        var page = new StringBuilder(
                """
                        # Commands and options

                        This page lists every `bell` command. `bell help COMMAND` prints the same text.

                        Each option of [`bell serve`](#bell-serve) can also be an environment variable, or a line in the configuration file:
                        `--memory-limit 4g` is `BELLWETHER_MEMORY_LIMIT=4g`, or `memory-limit = 4g`.
                        """);
        for (var group : CommandGroup.GROUPS) {
            page.append("\n## ").append(group.heading()).append('\n');
            group.commands().forEach(each -> describe(subcommand(bell, Bell.name(each)), page));
        }
        page.append("\n## ").append(OptionGroup.CONNECTION).append('\n');
        table("Option",
                OptionGroup.of(subcommand(bell, "status").getCommandSpec()).getLast().options(),
                page);
        return page.toString();
    }

    private static CommandLine subcommand(CommandLine parent, String name) {
        return Objects.requireNonNull(parent.getSubcommands().get(name));
    }

    private static void describe(CommandLine command, StringBuilder page) {
        var spec = command.getCommandSpec();
        if (spec.usageMessage().hidden()) return;
        command.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
        page.append("\n### %s\n\n`%s`\n\n%s\n".formatted(spec.qualifiedName(),
                command.getHelp().abbreviatedSynopsis().strip(),
                markdown(spec.usageMessage().description())));
        table("Argument", spec.positionalParameters(), page);
        for (var group : OptionGroup.of(spec)) {
            if (group.heading().equals(OptionGroup.CONNECTION)) {
                page.append("\nAccepts the [connection options](#connection-options).\n");
                continue;
            }
            if (!group.heading().equals(OptionGroup.GENERAL))
                page.append("\n#### ").append(group.heading()).append('\n');
            table("Option", group.options(), page);
        }
        command.getSubcommands().values().forEach(each -> describe(each, page));
    }

    private static void table(String heading, List<? extends ArgSpec> rows, StringBuilder page) {
        if (rows.isEmpty()) return;
        page.append("\n| ").append(heading).append(" | Description |\n|---|---|\n");
        for (var row : rows) {
            page.append("| `%s` | %s |\n".formatted(GroupedHelp.label(row),
                    markdown(row.description()).replace("|", "\\|")));
        }
    }

    private static String markdown(String... lines) {
        return CODE.matcher(String.join(" ", lines))
                .replaceAll(found -> found.group().startsWith("`") ? "$0" : "`$0`");
    }
}
