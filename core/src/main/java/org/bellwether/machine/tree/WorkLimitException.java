package org.bellwether.machine.tree;

import java.io.Serial;
import org.bellwether.api.Refusal;

/// Stops a command that exceeds a limit. The command then changes nothing.
public final class WorkLimitException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final transient Refusal.OverLimit refusal;

    /// See [Refusal.OverLimit] for the parameters.
    public WorkLimitException(String what, long actual, long limit, String unit) {
        super(what, null, false, false);
        this.refusal = new Refusal.OverLimit(what, actual, limit, unit);
    }

    public Refusal.OverLimit refusal() {
        return refusal;
    }
}
