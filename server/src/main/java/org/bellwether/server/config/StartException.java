package org.bellwether.server.config;

import org.bellwether.api.Address;
import org.jspecify.annotations.Nullable;

/// The node or command cannot start; nothing was changed. The message is one line for the operator.
public final class StartException extends Exception {
    private static final long serialVersionUID = 1L;

    private transient @Nullable Address exposed;

    public StartException(String message) {
        this(message, null);
    }

    public StartException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /// Refuses an address that other machines can reach.
    static StartException exposed(Address address) {
        var refused = new StartException(address + " can be reached by other machines, and this"
                + " cluster has no authentication. `bell serve --new --listen HOST` creates a secure one, `bell"
                + " secure` changes this one, and --insecure allows the address");
        refused.exposed = address;
        return refused;
    }

    /// Returns the address that was refused because other machines can reach it; null if that is not the cause.
    public @Nullable Address exposed() {
        return exposed;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
