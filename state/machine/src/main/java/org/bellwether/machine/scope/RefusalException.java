package org.bellwether.machine.scope;

import java.io.Serial;
import org.bellwether.api.Refusal;
import org.jspecify.annotations.Nullable;

/// Refuses a command. The command then changes nothing.
public class RefusalException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final transient Refusal refusal;

    public RefusalException(Refusal refusal) {
        this(null, refusal);
    }

    protected RefusalException(@Nullable String message, Refusal refusal) {
        super(message, null, false, false);
        this.refusal = refusal;
    }

    public static RefusalException wrongType() {
        return new RefusalException(Refusal.WRONG_TYPE);
    }

    public final Refusal refusal() {
        return refusal;
    }
}
