package org.bellwether.redis.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// Finds commands by name, and checks the number of arguments.
///
/// @param <C> a command
public final class CommandTable<C extends CommandTable.Entry<C>> {
    /// Limit for the quoted name, and for all quoted arguments together, in an error.
    private static final int QUOTED_BYTES_MAX = 128;

    private final CommandNames<C> commands;
    private final CommandTable<C> complete;

    /// A command with its subcommands.
    public interface Entry<C extends Entry<C>> {
        CommandSpec spec();

        /// Returns no names unless the command is a container.
        CommandNames<C> subcommands();
    }

    public CommandTable(List<C> rows) {
        commands = new CommandNames<>(rows);
        complete = this;
    }

    private CommandTable(List<C> rows, CommandTable<C> complete) {
        this.commands = new CommandNames<>(rows);
        this.complete = complete;
    }

    /// Returns a table in which these commands are unknown.
    public CommandTable<C> without(Set<String> names) {
        return names
                .isEmpty()
                        ? this
                        : new CommandTable<>(list().stream()
                                .filter(each -> !names.contains(each.spec().name())).toList(),
                                complete);
    }

    /// Returns the table from before [#without], for rules and data that all nodes share.
    public CommandTable<C> complete() {
        return complete;
    }

    public List<C> list() {
        return commands.list();
    }

    /// Returns all commands, each followed by its subcommands.
    public Stream<C> all() {
        return list().stream().flatMap(CommandTable::withSubcommands);
    }

    public static <C extends Entry<C>> Stream<C> withSubcommands(C command) {
        return Stream.concat(Stream.of(command), command.subcommands().list().stream());
    }

    /// Returns the commands and subcommands of a category.
    ///
    /// @param word such as `@read`
    public List<C> inCategory(String word) {
        return all().filter(
                command -> command.spec().categories().stream()
                        .anyMatch(each -> each.word.equals(word)))
                .toList();
    }

    /// Finds the command, or the subcommand if the second argument names one.
    ///
    /// @return null if it does not exist
    @Nullable
    public C find(Arguments arguments) {
        var command = commands.find(arguments.raw(0));
        if (command == null || command.subcommands().isEmpty() || arguments.count() == 1) {
            return command;
        }
        return command.subcommands().find(arguments.raw(1));
    }

    /// Finds a command by its full name, for example `client|id`.
    @Nullable
    public C findByName(byte[] fullName) {
        var name = new String(fullName, ISO_8859_1);
        int bar = name.indexOf('|');
        if (bar < 0) return commands.find(fullName);
        var container = commands.find(name.substring(0, bar).getBytes(ISO_8859_1));
        return container == null
                ? null
                : container.subcommands().find(name.substring(bar + 1).getBytes(ISO_8859_1));
    }

    /// Returns the error reply for an unknown command or a wrong number of arguments, else null.
    ///
    /// @param command the result of [#find]
    @Nullable
    public String refusal(@Nullable C command, Arguments arguments) {
        if (command == null) return unknownCommand(arguments);
        return command.spec().accepts(arguments.count())
                ? null
                : CommandError.wrongNumber(command.spec().name()).reply();
    }

    /// Returns the error reply if [#find] has found nothing. Clients search this text to find out whether a command exists.
    public String unknownCommand(Arguments arguments) {
        if (commands.find(arguments.raw(0)) != null) {
            return "ERR unknown subcommand '" + quoted(arguments, 1, QUOTED_BYTES_MAX) + "'. Try "
                    + arguments.text(0).toUpperCase(Locale.ROOT) + " HELP.";
        }
        var quotedArguments = new StringBuilder();
        for (int i = 1; i < arguments.count() && quotedArguments.length() < QUOTED_BYTES_MAX; i++) {
            int bytesLeft = QUOTED_BYTES_MAX - quotedArguments.length();
            quotedArguments.append('\'').append(quoted(arguments, i, bytesLeft)).append("' ");
        }
        return "ERR unknown command '" + quoted(arguments, 0, QUOTED_BYTES_MAX)
                + "', with args beginning with: " + quotedArguments;
    }

    /// Stops at a zero byte, like a string in C.
    private static String quoted(Arguments arguments, int index, int bytesMax) {
        byte[] bytes = arguments.raw(index);
        int length = 0;
        while (length < bytes.length && length < bytesMax && bytes[length] != 0)
            length++;
        return new String(bytes, 0, length, ISO_8859_1);
    }
}
