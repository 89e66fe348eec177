package org.bellwether.resp.session;

import java.util.Set;
import org.bellwether.resp.config.RespConfig;

/// The names that a client gives itself, and the role that its commands show.
public final class ClientIdentity {
    private static final Set<String> GREETINGS = Set.of("auth", "hello");
    private static final Set<String> OF_SENTINEL = Set.of("ping", "info", "role", "subscribe",
            "unsubscribe", "psubscribe", "punsubscribe");

    private final RespConfig config;
    private String name = "";
    private String library = "";
    private String libraryVersion = "";
    private String lastCommand = "NULL";
    /// Whether the client has sent a command beside [#GREETINGS].
    private boolean hasWorked;
    /// Whether the first such command was `SENTINEL`, and a Sentinel has all later ones too.
    private boolean beganAsSentinel;

    public ClientIdentity(RespConfig config) {
        this.config = config;
    }

    public String name() {
        return name;
    }

    public void setName(String name) {
        this.name = name;
    }

    public String library() {
        return library;
    }

    public void setLibrary(String library) {
        this.library = library;
    }

    public String libraryVersion() {
        return libraryVersion;
    }

    public void setLibraryVersion(String version) {
        libraryVersion = version;
    }

    /// Returns the mode that `INFO` and `HELLO` report.
    ///
    /// StackExchange.Redis sends `SENTINEL MASTERS` and `INFO` to every server, and uses only one
    /// that says it is a Sentinel as such. If it expects a Sentinel, that is its first command;
    /// otherwise it begins with `CLIENT` and `CONFIG`.
    public String mode() {
        return beganAsSentinel && !config.cluster() ? "sentinel" : config.mode();
    }

    public String lastCommand() {
        return lastCommand;
    }

    /// Called before a command starts.
    public void onCommand(String command) {
        if (!hasWorked && !GREETINGS.contains(command)) {
            hasWorked = true;
            beganAsSentinel = command.startsWith("sentinel|");
        } else if (beganAsSentinel) {
            beganAsSentinel = GREETINGS.contains(command) || OF_SENTINEL.contains(command)
                    || command.startsWith("sentinel|");
        }
        lastCommand = command;
    }
}
