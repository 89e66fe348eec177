package org.bellwether.server.resp.protocol;

import java.io.Serial;
import org.bellwether.api.Refusal;
import org.jspecify.annotations.Nullable;

/// Refuses a command before it has changed anything. The message is the error reply.
public final class CommandError extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final transient Refusal.@Nullable OverLimit limit;

    /// @param reply begins with an error code, for example `ERR`
    public CommandError(String reply) {
        this(reply, null);
    }

    /// @param limit of Bellwether that the command exceeds; null if it has another fault
    public CommandError(String reply, Refusal.@Nullable OverLimit limit) {
        super(reply, null, false, false);
        this.limit = limit;
    }

    public static CommandError syntax() {
        return new CommandError("ERR syntax error");
    }

    static CommandError notAnInteger() {
        return new CommandError("ERR value is not an integer or out of range");
    }

    public static CommandError wrongNumber(String command) {
        return new CommandError("ERR wrong number of arguments for '" + command + "' command");
    }

    public String reply() {
        return String.valueOf(getMessage());
    }

    public Refusal.@Nullable OverLimit limit() {
        return limit;
    }
}
