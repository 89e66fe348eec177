package org.bellwether.cli.backup;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bellwether.archive.backups.store.ArchiveLocation;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.client.NodeJson;
import org.bellwether.cli.login.NodeOptions;
import org.bellwether.cli.options.ArchiveOptions;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.Printable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "backups",
        description = "Shows the schedule of backups, and how it goes. Exit code 1 means that there is none, or that backups fail.",
        subcommands = {BackupsCommand.Schedule.class, BackupsCommand.Now.class,
                ListBackupsCommand.class,
                BackupsCommand.Off.class})
public final class BackupsCommand implements Runnable {
    static final String PATH = "/v1/backups";
    static final String NONE = "no backups are scheduled; `bell backups schedule` changes that";
    private static final Duration POLL = Duration.ofMillis(250);

    @Option(names = "--json", description = "Print the answer of `GET /v1/backups` as it is.")
    private boolean json;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Override
    public void run() {
        var state = NodeJson.object(nodes.client().ask(Call.get(PATH)));
        if (json) System.out.println(Printable.json(NodeJson.write(state)));
        if (!(state.get("schedule") instanceof Map<?, ?> schedule))
            throw new Failure(Exit.NO, NONE);
        if (!json) {
            printSchedule(schedule);
            printProgress(state);
        }
        requireWorking(state, Exit.NO);
    }

    private static void printSchedule(Map<?, ?> schedule) {
        Function<String, String> field = name -> Printable.line(NodeJson.text(schedule, name));
        System.out.println("backups go to " + field.apply("to") + (field.apply("key_file").isEmpty()
                ? ", not encrypted"
                : ", encrypted with " + field.apply("key_file")));
        System.out.println("a full one every %s from %s UTC, the log every %s"
                .formatted(field.apply("every"), field.apply("at"), field.apply("log_every")));
        System.out.println("kept: every moment of %s, and %s daily and %s weekly backups"
                .formatted(field.apply("keep"), field.apply("keep_daily"),
                        field.apply("keep_weekly")));
    }

    private static void printProgress(Map<?, ?> state) {
        var uploader = NodeJson.text(state, "uploader");
        if (!uploader.isEmpty()) System.out.println("uploader: " + Printable.line(uploader));
        printTime("last checked backup", state, "last_backup");
        if (isInProgress(state))
            System.out.println("a backup is in progress");
        else
            printTime("next backup", state, "next_backup");
        printTime("log uploaded until", state, "log_until");
        printTime("last gap in the log, until", state, "last_gap");
    }

    private static void printTime(String what, Map<?, ?> state, String field) {
        long millis = NodeJson.number(state, field);
        if (millis > 0) System.out.println(what + ": " + Instant.ofEpochMilli(millis));
    }

    private static boolean isInProgress(Map<?, ?> state) {
        return Boolean.TRUE.equals(state.get("in_progress"));
    }

    private static void requireWorking(Map<?, ?> state, int exitCode) {
        if (state.get("schedule") == null) throw new Failure(Exit.NO, NONE);
        if (!Boolean.TRUE.equals(state.get("active"))) {
            throw new Failure(Exit.NO, "this schedule is from before the recovery;"
                    + " `bell backups schedule` starts backups again");
        }
        var error = NodeJson.text(state, "error");
        if (!error.isEmpty()) throw new FailingBackups(exitCode, error);
    }

    private static final class FailingBackups extends Failure {
        final String error;

        FailingBackups(int exitCode, String error) {
            super(exitCode, "backups fail on " + error + "\nthe cluster keeps trying");
            this.error = error;
        }
    }

    /// Sends a request that leads to a backup, and waits for it.
    static final class Waiting {
        @Option(names = "--no-wait", description = "Do not wait until the backup is checked.")
        private boolean returnsAtOnce;

        @Mixin
        private NodeOptions nodes = new NodeOptions();

        /// @param accepted gets the schedule
        void ask(Call call, Consumer<Map<?, ?>> accepted) {
            var client = nodes.client();
            var state = NodeJson.object(client.ask(call.asRepeatable()));
            if (state.get("schedule") instanceof Map<?, ?> schedule) accepted.accept(schedule);
            if (returnsAtOnce) return;
            while (isInProgress(state)) {
                LockSupport.parkNanos(POLL.toNanos());
                state = NodeJson.object(client.ask(Call.get(PATH)));
            }
            printTime("last checked backup", state, "last_backup");
            requireWorking(state, Exit.UNAVAILABLE);
        }
    }

    @Command(name = "schedule", description = {
            "Makes the cluster upload full backups, and the log between them. Waits for the first backup.",
            "It replaces an earlier schedule; options that are left out get their defaults."})
    static final class Schedule implements Runnable {
        @Parameters(paramLabel = "LOCATION",
                description = "A folder that all nodes share, or s3://BUCKET/PREFIX?region=NAME&endpoint=URL. The nodes take credentials from their environment.")
        private String to = "";

        @Option(names = "--every", paramLabel = "TIME",
                description = "Time between full backups, such as 6h (default: 1d).")
        private @Nullable String every;

        @Option(names = "--at", paramLabel = "HH:MM",
                description = "The time of day in UTC from which --every counts (default: 00:00).")
        private @Nullable String at;

        @Option(names = "--log-every", paramLabel = "TIME",
                description = "Time between uploads of the log (default: 10s).")
        private @Nullable String logEvery;

        @Option(names = "--keep", paramLabel = "TIME",
                description = "How far back every moment can be restored (default: 7d).")
        private @Nullable String keep;

        @Option(names = "--keep-daily", paramLabel = "N",
                description = "Also keep one full backup of each of the last N days (default: 0).")
        private @Nullable String keepDaily;

        @Option(names = "--keep-weekly", paramLabel = "N",
                description = "The same for weeks (default: 0).")
        private @Nullable String keepWeekly;

        @Option(names = "--key-file", paramLabel = "FILE",
                description = "Encrypt with the random text in this file, which every node must have under this path.")
        private @Nullable Path keyFile;

        @Mixin
        private Waiting waiting = new Waiting();

        @Override
        public void run() {
            var location = ArchiveOptions.locationOf(to);
            var fields = new HashMap<String, String>();
            BiConsumer<String, @Nullable Object> put = (name, value) -> {
                if (value instanceof Path path)
                    fields.put(name, path.toAbsolutePath().normalize().toString());
                else if (value != null) fields.put(name, value.toString());
            };
            put.accept("to",
                    location instanceof ArchiveLocation.Folder(var path) ? path : location);
            put.accept("key_file", keyFile);
            put.accept("every", every);
            put.accept("at", at);
            put.accept("log_every", logEvery);
            put.accept("keep", keep);
            put.accept("keep_daily", keepDaily);
            put.accept("keep_weekly", keepWeekly);
            var before = NodeJson.object(waiting.nodes.client().ask(Call.get(PATH)));
            try {
                waiting.ask(Call.json("PUT", PATH, fields), BackupsCommand::printSchedule);
            } catch (FailingBackups failed) {
                if (Boolean.TRUE.equals(before.get("active")) && before.get("error") == null
                        && before.get("schedule") instanceof Map<?, ?> earlier)
                    throw goBack(earlier, failed.error);
                throw failed;
            }
        }

        /// A mistake in a new schedule must not stop backups that work.
        private Failure goBack(Map<?, ?> earlier, String error) {
            var fields = new HashMap<String, String>();
            earlier.forEach((name, value) -> fields.put(name.toString(), String.valueOf(value)));
            NodeJson.object(
                    waiting.nodes.client().ask(Call.json("PUT", PATH, fields).asRepeatable()));
            return new Failure(Exit.UNAVAILABLE,
                    "backups fail on " + error + "\nthe earlier schedule is in effect again");
        }
    }

    @Command(name = "now",
            description = "Takes a full backup beside those of the schedule, as BGSAVE does, and waits for it.")
    static final class Now implements Runnable {
        @Mixin
        private Waiting waiting = new Waiting();

        @Override
        public void run() {
            waiting.ask(Call.of("POST", PATH), _ -> System.out.println("a backup is in progress"));
        }
    }

    @Command(name = "off", description = "Removes the schedule. The backups stay where they are.")
    static final class Off implements Runnable {
        @Mixin
        private NodeOptions nodes = new NodeOptions();

        @Override
        public void run() {
            NodeJson.object(nodes.client().ask(Call.of("DELETE", PATH).asRepeatable()));
            System.out.println("no backups are scheduled; those that exist stay");
        }
    }
}
