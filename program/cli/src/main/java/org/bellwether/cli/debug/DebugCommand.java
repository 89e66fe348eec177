package org.bellwether.cli.debug;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.bellwether.api.Address;
import org.bellwether.client.connection.NodeHttp;
import org.bellwether.daemon.client.ClusterStatus;
import org.bellwether.daemon.client.NodeClient.Answer;
import org.bellwether.daemon.client.NodeClient.Call;
import org.bellwether.daemon.client.NodeJson;
import org.bellwether.daemon.login.NodeOptions;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.daemon.terminal.FailureReason;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "debug", description = {
        "Writes a diagnostic archive for a bug report.",
        "It has the status, settings, events, metrics, recent log, threads and a profile of each reachable node, but no values, command arguments or credentials. Key names are hashed. Needs an administrator, but no quorum."})
public final class DebugCommand implements Runnable {
    private static final int SECONDS_MAX = 60;
    /// The time in which a busy node starts the Flight Recorder, and filters its recording.
    private static final Duration RECORDER_TIME = Duration.ofSeconds(30);

    @Parameters(paramLabel = "FILE", arity = "0..1",
            description = "The ZIP file, which must not exist, or - for standard output (default: bellwether-debug-TIME.zip).")
    private @Nullable Path file;

    @Option(names = "--seconds", paramLabel = "N",
            description = "Measure for N seconds, and then profile for as long, up to 60 (default: 5).")
    private int seconds = 5;

    @Option(names = "--no-profile",
            description = "Take no profile, which costs the nodes some CPU and memory.")
    private boolean noProfile;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Override
    public void run() {
        if (seconds < 1 || seconds > SECONDS_MAX)
            throw new Failure(Exit.USAGE, "--seconds must be from 1 to " + SECONDS_MAX);
        var time = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        var target = file != null
                ? file
                : Path.of("bellwether-debug-" + time.toString().replaceAll("[-:]", "") + ".zip");
        requireWritable(target);

        var client = nodes.clientOfAnyLocalNode();
        var contact = client.ask(Call.get(JsonReport.STATUS.route()));
        var status = ClusterStatus.of(contact);
        // Only administrators may read the events. Other users get an error instead of gaps.
        var _ = NodeJson
                .object(client.only(contact.node()).ask(Call.get(JsonReport.EVENTS.route())));
        System.err.println(
                "bell: collecting for about " + (noProfile ? seconds : 2 * seconds) + " s");
        var captures = capture(contact, status);
        for (var capture : captures)
            capture.gaps().forEach(gap -> System.err.println("bell: warning: " + gap));
        write(target, DebugSummary.of(status.cluster(), time, captures), captures);
    }

    private static boolean isStandardOutput(Path target) {
        return target.toString().equals("-");
    }

    private static void requireWritable(Path target) {
        if (isStandardOutput(target)) return;
        if (target.toString().isEmpty()) throw new Failure(Exit.USAGE, "the file name is empty");
        if (Files.exists(target))
            throw new Failure(Exit.USAGE, target + " already exists; nothing was changed");
        var directory = target.toAbsolutePath().resolveSibling("");
        if (!Files.isWritable(directory)) {
            throw new Failure(Exit.USAGE, "cannot write to " + directory
                    + "; name another file, or - for standard output");
        }
    }

    private List<NodeCapture> capture(Answer contact, ClusterStatus status) {
        var addresses = new TreeMap<String, Address>();
        status.members().forEach(row -> addresses.put(row.name(), Address.parse(row.http())));
        // Behind a forwarded port, only the address that the user gave reaches this node.
        addresses.put(contact.header(NodeHttp.NODE_HEADER), contact.node());

        var redactor = new Redactor();
        var window = Duration.ofSeconds(seconds);
        var captures = new LinkedHashMap<NodeCapture, Address>();
        addresses.forEach((name, address) -> captures
                .put(new NodeCapture(name, nodes.clientOfOnly(address), redactor), address));
        inParallel(captures.keySet(), capture -> capture.collect(status.cluster(), window));
        // Profiles come last, because the start of the recorder would distort the other figures.
        if (!noProfile) {
            inParallel(captures.entrySet(), each -> each.getKey().profile(
                    nodes.clientOfOnly(each.getValue(), window.plus(RECORDER_TIME)), seconds));
        }
        return List.copyOf(captures.keySet());
    }

    private static <T> void inParallel(Collection<T> items, Consumer<T> action) {
        CompletableFuture.allOf(items.stream()
                .map(item -> CompletableFuture.runAsync(() -> action.accept(item),
                        Thread::startVirtualThread))
                .toArray(CompletableFuture<?>[]::new)).join();
    }

    private static void write(Path target, String summary, List<NodeCapture> captures) {
        try {
            var archive = DebugArchive.of(summary, captures);
            if (isStandardOutput(target)) {
                System.out.write(archive);
                return;
            }
            Files.write(target, archive, StandardOpenOption.CREATE_NEW);
        } catch (IOException failed) {
            throw new Failure(FailureReason.isWrongName(failed) ? Exit.USAGE : Exit.UNAVAILABLE,
                    "cannot write " + target + ": " + FailureReason.of(failed));
        }
        var reached = captures.stream().filter(each -> !each.files().isEmpty()).toList();
        long incomplete = reached.stream().filter(each -> !each.gaps().isEmpty()).count();
        System.out.println(target + ": " + reached.size() + " of " + captures.size()
                + (captures.size() == 1 ? " node" : " nodes")
                + (incomplete == 0 ? "" : ", " + incomplete + " with missing files")
                + "; read summary.txt first");
    }
}
