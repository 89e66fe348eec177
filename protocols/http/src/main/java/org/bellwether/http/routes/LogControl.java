package org.bellwether.http.routes;

/// Reads and changes the log level of the process, for which SLF4J has no API. Like SLF4J's
/// backend, it is a service on the class path: `bell` provides one, and `embedded` does not.
/// Called on the event loop.
public interface LogControl {
    /// Returns the word of a [LogLevel], or `trace` or `off` if a system property has set that.
    String level();

    void change(LogLevel level);
}
