package org.bellwether.redis.toolkit;

import java.io.Serial;
import java.util.Locale;
import org.bellwether.api.Refusal;
import org.bellwether.machine.scope.RefusalException;
import org.jspecify.annotations.Nullable;

/// Refuses a command with an error of Redis. The command then changes nothing.
public final class CommandError extends RefusalException {
    @Serial
    private static final long serialVersionUID = 1;

    public static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";

    private final transient Refusal.@Nullable OverLimit limit;
    private final boolean existsInRedis;

    /// @param reply begins with an error code, for example `ERR`; each char is one byte
    public CommandError(String reply) {
        this(reply, null, true);
    }

    /// @param limit of Bellwether that the command exceeds
    public CommandError(String reply, Refusal.OverLimit limit) {
        this(reply, limit, false);
    }

    private CommandError(String reply, Refusal.@Nullable OverLimit limit, boolean existsInRedis) {
        super(reply, new Refusal.Rejected(reply));
        this.limit = limit;
        this.existsInRedis = existsInRedis;
    }

    /// Refuses a command that Redis would perform.
    public static CommandError unsupported(String reply) {
        return new CommandError(reply, null, false);
    }

    public static CommandError syntax() {
        return new CommandError("ERR syntax error");
    }

    public static CommandError wrongNumber(String command) {
        return new CommandError("ERR wrong number of arguments for '" + command + "' command");
    }

    public String reply() {
        return String.valueOf(getMessage());
    }

    public boolean existsInRedis() {
        return existsInRedis;
    }

    /// Returns null if the command has another fault than its size.
    public Refusal.@Nullable OverLimit limit() {
        return limit;
    }

    /// Returns the error for a subcommand with too many arguments.
    public static CommandError subcommandSyntax(Arguments arguments) {
        return new CommandError("ERR unknown subcommand or wrong number of arguments for '"
                + arguments.text(1) + "'. Try " + arguments.text(0).toUpperCase(Locale.ROOT)
                + " HELP.");
    }
}
