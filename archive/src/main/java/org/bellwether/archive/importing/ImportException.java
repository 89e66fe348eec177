package org.bellwether.archive.importing;

import java.io.IOException;
import java.io.Serial;
import java.net.UnknownHostException;
import java.util.Objects;

/// Ends an import. The message tells the operator why, and what to do.
public final class ImportException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;
    /// A resumed import would meet the same command again, but a new one copies its result.
    static final String BEGIN_AGAIN = "If that happens again when you resume, begin again with"
            + " --flush, and leave out keys that do not fit with --exclude";

    private final Kind kind;

    /// The cause, as exit codes tell it.
    public enum Kind {
        /// The data or the state of either side does not allow it.
        REFUSED,
        /// A server or a file cannot be used.
        UNAVAILABLE,
        /// Another process has taken the import over, or has ended it.
        REPLACED
    }

    public ImportException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public static ImportException refused(String message) {
        return new ImportException(Kind.REFUSED, message);
    }

    static ImportException unavailable(String what, IOException why) {
        return new ImportException(Kind.UNAVAILABLE, what + ": " + reasonOf(why));
    }

    public static String reasonOf(IOException why) {
        return why instanceof UnknownHostException
                ? "the host is unknown"
                : Objects.requireNonNullElse(why.getMessage(), why.getClass().getSimpleName());
    }

    public Kind kind() {
        return kind;
    }
}
