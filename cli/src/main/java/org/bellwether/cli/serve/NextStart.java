package org.bellwether.cli.serve;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.bellwether.checks.SelfCheck;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.frontend.security.Authority;
import org.bellwether.server.Server;

/// Checks, while a node runs, the options and files that its next start would find.
final class NextStart {
    private final ServeOptions running;
    private final Supplier<List<String>> arguments;
    private List<String> parsedArguments = List.of();
    private ServeOptions parsed;

    /// @param arguments reads the configuration file again, and returns `serve` with all options
    NextStart(ServeOptions running, Supplier<List<String>> arguments) {
        this.running = running;
        this.arguments = arguments;
        this.parsed = running;
    }

    void addChecksTo(Server server) {
        server.addSelfCheck(SelfCheck.RESTART, this::checkRestart);
        server.addSelfCheck(SelfCheck.JOIN, () -> checkJoin(server.authorities()));
    }

    void checkRestart() throws IOException {
        try {
            options().checkRestartOf(running);
        } catch (Failure refused) {
            // The cluster stores the reason, and a wrong line may have a password.
            var reason = String.valueOf(refused.getMessage()).replaceFirst(", got .*", "");
            throw new IOException(reason, refused);
        }
    }

    /// @param authorities of the cluster
    void checkJoin(List<Authority> authorities) throws IOException {
        try {
            lastValidOptions().checkJoin(authorities);
        } catch (Failure refused) {
            throw new IOException(refused.getMessage(), refused);
        }
    }

    private synchronized ServeOptions lastValidOptions() {
        try {
            return options();
        } catch (Failure reportedForTheRestart) {
            return parsed;
        }
    }

    /// Parsing takes milliseconds, so it is repeated only after a change.
    private synchronized ServeOptions options() {
        var current = arguments.get();
        if (!current.equals(parsedArguments)) parsed = ServeCommand.parse(current).options;
        parsedArguments = current;
        return parsed;
    }
}
