package org.bellwether.redis.rdb;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/// Reports that a payload does not follow the format.
public final class RdbFormatException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final boolean mayBeNewer;

    public RdbFormatException() {
        this(null, false);
    }

    public RdbFormatException(String message) {
        this(message, false);
    }

    public RdbFormatException(@Nullable String message, boolean mayBeNewer) {
        super(message, null, false, false);
        this.mayBeNewer = mayBeNewer;
    }

    /// Whether the cause is an unknown code, which a newer server may have written.
    public boolean mayBeNewer() {
        return mayBeNewer;
    }

    /// @throws RdbFormatException if the condition is false
    public static void require(boolean isValid) {
        if (!isValid) throw new RdbFormatException();
    }
}
