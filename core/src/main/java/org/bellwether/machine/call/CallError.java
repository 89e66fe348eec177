package org.bellwether.machine.call;

import java.io.Serial;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.Refusal;

/// Refuses a command. The command then changes nothing.
public final class CallError extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final transient Refusal refusal;

    /// @param reply Redis's error, which begins with a code such as `ERR`; each char is one byte
    public CallError(String reply) {
        this(new Refusal.Rejected(reply));
    }

    public CallError(Refusal refusal) {
        super(null, null, false, false);
        this.refusal = refusal;
    }

    public static CallError syntax() {
        return new CallError("ERR syntax error");
    }

    public static CallError wrongType() {
        return new CallError(Refusal.WRONG_TYPE);
    }

    public static CallError wrongNumber(RedisCommand command) {
        return new CallError(
                "ERR wrong number of arguments for '" + command.redisName() + "' command");
    }

    public Refusal refusal() {
        return refusal;
    }
}
