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
        this(new Refusal.OverLimit(what, actual, limit, unit));
    }

    public WorkLimitException(Refusal.OverLimit refusal) {
        super(refusal.what(), null, false, false);
        this.refusal = refusal;
    }

    public Refusal.OverLimit refusal() {
        return refusal;
    }
}
