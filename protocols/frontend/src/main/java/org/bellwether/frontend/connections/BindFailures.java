package org.bellwether.frontend.connections;

import java.nio.channels.UnresolvedAddressException;

/// Explains why a port cannot be opened.
public final class BindFailures {
    private BindFailures() {}

    /// Returns the reason for the operator who set the address.
    public static String reason(Throwable cause) {
        if (cause instanceof UnresolvedAddressException) return "no such host";
        String why = String.valueOf(cause.getMessage());
        return why.contains("in use") ? "the port is in use" : why;
    }
}
