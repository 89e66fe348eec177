package org.bellwether.cli;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.bellwether.cli.backup.BackupCommand;
import org.bellwether.cli.backup.BackupsCommand;
import org.bellwether.cli.backup.CheckCommand;
import org.bellwether.cli.backup.RecoverCommand;
import org.bellwether.cli.backup.RestoreCommand;
import org.bellwether.cli.backup.VerifyCommand;
import org.bellwether.cli.coordination.ElectCommand;
import org.bellwether.cli.coordination.LockCommand;
import org.bellwether.cli.coordination.WatchCommand;
import org.bellwether.cli.dev.DevCommand;
import org.bellwether.cli.keys.DeleteCommand;
import org.bellwether.cli.keys.GetCommand;
import org.bellwether.cli.keys.ListCommand;
import org.bellwether.cli.keys.PutCommand;
import org.bellwether.cli.membership.LeaseCommand;
import org.bellwether.cli.membership.LeaveCommand;
import org.bellwether.cli.membership.RemoveCommand;
import org.bellwether.cli.membership.SettingsCommand;
import org.bellwether.cli.membership.TransferCommand;
import org.bellwether.cli.membership.UpgradeCommand;
import org.bellwether.cli.membership.VotersCommand;
import org.bellwether.cli.monitoring.EventsCommand;
import org.bellwether.cli.monitoring.KeysCommand;
import org.bellwether.cli.monitoring.StatusCommand;
import org.bellwether.cli.monitoring.TopCommand;
import org.bellwether.cli.moving.ExportCommand;
import org.bellwether.cli.moving.ImportCommand;
import org.bellwether.cli.options.Flags;
import org.bellwether.cli.options.WholeNumbers;
import org.bellwether.cli.security.AuditCommand;
import org.bellwether.cli.security.CaCommand;
import org.bellwether.cli.security.ConnectCommand;
import org.bellwether.cli.security.InviteCommand;
import org.bellwether.cli.security.SecureCommand;
import org.bellwether.cli.security.UserCommand;
import org.bellwether.cli.serve.InitCommand;
import org.bellwether.cli.serve.OptionSources;
import org.bellwether.cli.serve.RehearseCommand;
import org.bellwether.cli.serve.ServeCommand;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.cli.terminal.Output;
import org.bellwether.cli.terminal.Printable;
import org.bellwether.server.config.StartException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ScopeType;

/// The `bell` program: finds the command, runs it and returns its exit code.
@Command(name = "bell", mixinStandardHelpOptions = true, versionProvider = VersionProvider.class,
        scope = ScopeType.INHERIT,
        description = "Bellwether, a replicated key-value store.",
        footer = {
                "",
                "Options of a command: bell help COMMAND",
                "A secure cluster: bell serve --new --listen HOST",
                "Add a node: bell invite, or bell serve --join HOST:PORT · remove one: bell leave, bell remove",
                "",
                "Exit codes: 0 done · 1 no: absent key, failed condition, conflict; or a check found damage,",
                "a difference or a failing seed · 2 wrong usage, or the node cannot start",
                "3 outcome unknown · 4 unavailable, nothing happened · 5 the node was removed",
                "70 the node halted · 74 done, but not all output could be written",
                "130, 143 stopped by Ctrl-C or SIGTERM"})
final class Bell {
    static final List<Class<?>> COMMANDS = List.of(ServeCommand.class, DevCommand.class,
            GetCommand.class, PutCommand.class, DeleteCommand.class, ListCommand.class,
            WatchCommand.class, LockCommand.class, ElectCommand.class,
            KeysCommand.class, SettingsCommand.class,
            StatusCommand.class, TopCommand.class, EventsCommand.class, InitCommand.class,
            LeaveCommand.class, RemoveCommand.class, TransferCommand.class, UpgradeCommand.class,
            VotersCommand.class, LeaseCommand.class, SecureCommand.class, ConnectCommand.class,
            UserCommand.class, InviteCommand.class, CaCommand.class, AuditCommand.class,
            ImportCommand.class, ExportCommand.class,
            BackupsCommand.class, BackupCommand.class, RestoreCommand.class,
            CheckCommand.class,
            RecoverCommand.class, VerifyCommand.class, SimulateCommand.class,
            VersionCommand.class, RehearseCommand.class);

    /// Java replaces every byte of an argument that is not UTF-8 by this character. Two different keys would then
    /// become the same key, so such arguments are refused.
    private static final char NOT_UTF_8 = '\uFFFD';

    Bell() {}

    public static void main(String... args) {
        System.setOut(Output.standard());
        int code = execute(args);
        // Threads of libraries may still run.
        System.exit(code);
    }

    /// @return the exit code
    static int execute(String... typed) {
        var args = withHelp(typed);
        var line = new CommandLine(new Bell());
        for (int i = 0; i < args.length; i++) {
            if (args[i].indexOf(NOT_UTF_8) >= 0) return report(notUtf8(i + 1), line.getErr());
        }
        var meant = args.length == 0 ? null : OtherNames.find(args[0]);
        if (meant != null) {
            return report(new Failure(Exit.USAGE, "there is no command '" + args[0]
                    + "'; did you mean: bell " + meant), line.getErr());
        }
        commands(args).forEach(line::addSubcommand);
        WholeNumbers.register(line);
        Flags.register(line);
        line.setExecutionStrategy(new CommandLine.RunLast())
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

    /// Turns `bell help dev add` into `bell dev add --help`. An unknown command stays as it is, and
    /// is then refused.
    private static String[] withHelp(String... typed) {
        if (typed.length == 0 || !typed[0].equals("help")) return typed;
        var args = new ArrayList<>(List.of(typed).subList(1, typed.length));
        boolean known = args.isEmpty()
                || COMMANDS.stream().anyMatch(each -> name(each).equals(args.getFirst()));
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
        var sources = new OptionSources(
                Objects.requireNonNull(line.getSubcommands().get(typed.getFirst()))
                        .getCommandSpec(),
                System.getenv());
        var all = sources.complete(typed);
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
        var named = COMMANDS.stream().filter(each -> args.length > 0 && name(each).equals(args[0]))
                .toList();
        return named.isEmpty() ? COMMANDS : named;
    }

    private static Failure notUtf8(int number) {
        return new Failure(Exit.USAGE, "argument " + number
                + " is not UTF-8 (or contains U+FFFD, the"
                + " replacement character). Use HTTP for a key of such bytes, percent-encoded;"
                + " pass a value of such bytes on standard input, with '-'");
    }

    private static String name(Class<?> command) {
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
