package org.bellwether.redis.rdb;

import java.io.Serial;

/// Reports that a payload does not follow the format.
public final class RdbFormatException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public RdbFormatException() {
        super(null, null, false, false);
    }

    public RdbFormatException(String message) {
        super(message, null, false, false);
    }

    /// @throws RdbFormatException if the condition is false
    public static void require(boolean isValid) {
        if (!isValid) throw new RdbFormatException();
    }
}
