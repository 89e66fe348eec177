package org.bellwether.server.resp.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Locale;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.server.resp.protocol.Arguments;
import org.bellwether.server.resp.protocol.OutcomeErrors;
import org.bellwether.server.resp.protocol.Parsed;
import org.bellwether.server.resp.protocol.RequestParser;
import org.jspecify.annotations.Nullable;

/// Finds commands by name, and checks the number of arguments.
public final class CommandTable {
    /// Limit for the quoted name, and for all quoted arguments together, in an error.
    private static final int QUOTED_BYTES_MAX = 128;

    private final CommandNames commands;

    public CommandTable(List<CommandInfo> rows) {
        commands = new CommandNames(rows);
    }

    public List<CommandInfo> list() {
        return commands.list();
    }

    /// Returns the commands and subcommands of a category.
    ///
    /// @param word such as `@read`
    public List<CommandInfo> inCategory(String word) {
        return list().stream().flatMap(CommandInfo::withSubcommands).filter(
                command -> command.categories().stream().anyMatch(each -> each.word.equals(word)))
                .toList();
    }

    /// Finds the command, or the subcommand if the second argument names one.
    ///
    /// @return null if it does not exist
    @Nullable
    public CommandInfo find(Arguments arguments) {
        var command = commands.find(arguments.get(0));
        if (command == null || command.subcommands().isEmpty() || arguments.count() == 1) {
            return command;
        }
        return command.subcommands().find(arguments.get(1));
    }

    /// Finds a command by its full name, for example `client|id`.
    @Nullable
    public CommandInfo findByName(byte[] fullName) {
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
    public String refusal(@Nullable CommandInfo command, Arguments arguments) {
        if (command == null) return unknownCommand(arguments);
        return command.accepts(arguments.count()) ? null : wrongNumber(command);
    }

    /// Returns the error reply for a request that exceeds a limit. It names the limit.
    ///
    /// @param command the result of [#find]
    String refusal(@Nullable CommandInfo command, Parsed.TooLarge request, Limits limits) {
        if (command == null) return unknownCommand(request.names());
        return OutcomeErrors.of(new Outcome.Refused(excess(command, request, limits)));
    }

    private static Refusal excess(CommandInfo command, Parsed.TooLarge request, Limits limits) {
        int length = request.longArgumentBytes();
        if (request.longArgument() >= 0) {
            boolean isPayload = command.name().equals("restore") && request.longArgument() > 1;
            if (command.keys().isEmpty() || command.is(CommandFlag.MOVABLEKEYS) || isPayload)
                return new Refusal.OverLimit("argument", length, limits.respArgumentBytesMax(),
                        "bytes");
            if (RequestParser.canBeLongValue(request.names().get(0), request.longArgument())
                    && length > Limits.STRING_BYTES_MAX)
                return new Refusal.OverLimit("value", length, Limits.STRING_BYTES_MAX, "bytes");
            return command.keyPositions(request.count()).contains(request.longArgument())
                    ? new Refusal.OverLimit("key", length, limits.keyBytesMax(), "bytes")
                    : new Refusal.OverLimit("value", length, limits.valueBytesMax(), "bytes");
        }
        if (request.count() > Limits.RESP_ARGUMENTS_MAX)
            return new Refusal.OverLimit("command", request.count(), Limits.RESP_ARGUMENTS_MAX,
                    "arguments");
        return new Refusal.OverLimit("command", request.bytes() - request.names().get(0).length,
                command.is(CommandFlag.WRITE)
                        ? limits.batchBytesMax()
                        : limits.respRequestBytesMax(),
                "bytes");
    }

    static String wrongNumber(CommandInfo command) {
        return "ERR wrong number of arguments for '" + command.name() + "' command";
    }

    /// Clients search this text to find out whether a command exists.
    private String unknownCommand(Arguments arguments) {
        if (commands.find(arguments.get(0)) != null) {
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
        byte[] bytes = arguments.get(index);
        int length = 0;
        while (length < bytes.length && length < bytesMax && bytes[length] != 0)
            length++;
        return new String(bytes, 0, length, ISO_8859_1);
    }
}
