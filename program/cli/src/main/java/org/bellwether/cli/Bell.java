package org.bellwether.cli;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.bellwether.client.connection.HttpClients;
import org.bellwether.daemon.options.Flags;
import org.bellwether.daemon.options.WholeNumbers;
import org.bellwether.daemon.serve.OptionSources;
import org.bellwether.daemon.serve.ServeCommand;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.daemon.terminal.FailureReason;
import org.bellwether.daemon.terminal.Output;
import org.bellwether.daemon.terminal.Printable;
import org.bellwether.server.config.StartException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ScopeType;

/// The `bell` program: finds the command, runs it and returns its exit code.
@Command(name = "bell", mixinStandardHelpOptions = true, versionProvider = VersionProvider.class,
        scope = ScopeType.INHERIT,
        abbreviateSynopsis = true, sortOptions = false,
        description = {"Bellwether, a replicated key-value store for Redis, etcd and HTTP clients.",
                "Try it with `bell dev`. For a command's options, run `bell help COMMAND`."},
        footer = {
                "",
                "Exit codes: 0 success",
                "  1 key not found, condition failed, conflict, or a check found a problem",
                "  2 invalid usage, or the node cannot start",
                "  3 outcome unknown · 4 unavailable, nothing changed · 5 the node was removed",
                "  70 fatal error · 74 done, but the output could not be written completely",
                "  130, 143 stopped by Ctrl-C or SIGTERM"})
final class Bell {
    /// Java replaces every byte of an argument that is not UTF-8 by this character. Two different keys would then
    /// become the same key, so such arguments are refused.
    private static final char NOT_UTF_8 = '\uFFFD';

    Bell() {}

    public static void main(String... args) {
        ProcessTitle.hideSecrets(List.of(args));
        System.setOut(Output.standard());
        int code = execute(args);
        HttpClients.shutDownAll();
        // Threads of libraries may still run.
        System.exit(code);
    }

    /// @return the exit code
    static int execute(String... typed) {
        var args = withHelp(typed);
        var line = commandLine(commands(args));
        for (int i = 0; i < args.length; i++) {
            if (args[i].indexOf(NOT_UTF_8) >= 0) return report(notUtf8(i + 1), line.getErr());
        }
        var meant = args.length == 0 ? null : OtherNames.find(args[0]);
        if (meant != null) {
            return report(new Failure(Exit.USAGE, "there is no command '" + args[0]
                    + "'; did you mean: bell " + meant), line.getErr());
        }
        WholeNumbers.register(line);
        Flags.register(line);
        line.setExecutionStrategy(Bell::runLast)
                // `bell put k @file` stores the text "@file", not the content of a file.
                .setExpandAtFiles(false)
                .setParameterExceptionHandler(new WrongUsage(line.getParameterExceptionHandler()))
                .setExecutionExceptionHandler((failure, at, _) -> report(failure, at.getErr()));
        int code;
        try {
            code = line.execute(withOptionsFromElsewhere(line, args));
        } catch (Failure wrongOption) {
            return report(wrongOption, line.getErr());
        }
        // A failed command has already printed its error.
        return code == Exit.OK ? checkOutput(line.getErr()) : code;
    }

    /// Runs the innermost command. It also gets those of its options that stand before its name, as in
    /// `bell import --node X finish`, which would otherwise reach another cluster.
    private static int runLast(CommandLine.ParseResult parsed) {
        for (var outer = parsed; outer.hasSubcommand(); outer = outer.subcommand()) {
            var inner = outer.subcommand();
            for (var typed : outer.matchedOptions()) {
                var own = inner.commandSpec().findOption(typed.longestName());
                if (own != null && own.type().equals(typed.type())
                        && !inner.hasMatchedOption(typed.longestName()))
                    own.setValue(typed.getValue());
            }
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    static CommandLine commandLine(List<Class<?>> commands) {
        var line = new CommandLine(new Bell());
        commands.forEach(line::addSubcommand);
        return line.setHelpFactory(GroupedHelp::new);
    }

    /// Turns `bell help dev add` into `bell dev add --help`. An unknown command stays as it is, and
    /// is then refused.
    private static String[] withHelp(String... typed) {
        if (typed.length == 0 || !typed[0].equals("help")) return typed;
        var args = new ArrayList<>(List.of(typed).subList(1, typed.length));
        boolean known = args.isEmpty()
                || CommandGroup.all().stream().anyMatch(each -> name(each).equals(args.getFirst()));
        if (known) args.add("--help");
        return args.toArray(String[]::new);
    }

    /// Only `bell serve` takes options from variables and from a file: it is started by scripts and
    /// service managers.
    private static String[] withOptionsFromElsewhere(CommandLine line, String... args) {
        var typed = List.of(args);
        if (typed.isEmpty() || !typed.getFirst().equals(name(ServeCommand.class))
                || typed.contains("--help") || typed.contains("-h"))
            return args;
        var serve = Objects.requireNonNull(line.getSubcommands().get(typed.getFirst()));
        var sources = new OptionSources(serve.getCommandSpec(), System.getenv());
        var all = sources.complete(typed);
        serve.<ServeCommand>getCommand().checkNextStartWith(
                () -> sources.isRepeatable(typed) ? sources.complete(typed) : all);
        var warning = sources.warning();
        if (warning != null) line.getErr().println("bell: " + warning);
        return all.toArray(String[]::new);
    }

    private static int checkOutput(PrintWriter err) {
        try {
            Output.check();
            return Exit.OK;
        } catch (Failure failure) {
            return report(failure, err);
        }
    }

    /// Returns only the named command, because registering all of them takes a third of the run
    /// time of a short command. If there is no known name, it returns all, so that the help lists
    /// them.
    private static List<Class<?>> commands(String... args) {
        var named = CommandGroup.all().stream()
                .filter(each -> args.length > 0 && name(each).equals(args[0]))
                .toList();
        return named.isEmpty() ? CommandGroup.all() : named;
    }

    private static Failure notUtf8(int number) {
        return new Failure(Exit.USAGE, "argument " + number
                + " is not UTF-8 (or contains U+FFFD, the"
                + " replacement character). Use HTTP for a key of such bytes, percent-encoded;"
                + " pass a value of such bytes on standard input, with '-'");
    }

    static String name(Class<?> command) {
        return Objects.requireNonNull(command.getAnnotation(Command.class)).name();
    }

    /// Prints one line for an expected failure, and a stack trace for a bug.
    private static int report(Exception failure, PrintWriter err) {
        return switch (failure) {
            case Failure foreseen -> {
                if (!foreseen.isSilent())
                    err.println(Printable.lines("bell: " + foreseen.getMessage()));
                yield foreseen.exitCode();
            }
            case StartException refused -> {
                err.println("bell: " + FailureReason.of(refused));
                yield Exit.USAGE;
            }
            default -> {
                err.println("bell: this is a bug, please report it");
                failure.printStackTrace(err);
                yield Exit.HALTED;
            }
        };
    }
}
