package org.bellwether.bench.run;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.bellwether.bench.run.BacklogClients.Stage;

/// The day the workers are down: a queue grows far beyond the memory of the nodes, one node is
/// replaced, a backup runs, and workers drain the queue. Finally the backup is restored.
final class BacklogBench {
    private static final String MEMORY_LIMIT = "1g";
    /// The clients use the nodes before this one, so that every request has a known outcome.
    private static final int REPLACED_NODE = 2;
    private static final int SHORT_QUEUE_JOBS = 10_000;
    /// Each measurement of the short queue moves this fraction of the backlog.
    private static final int SHORT_QUEUE_SHARE = 30;
    /// At full speed, the backlog would be complete long before the replacement and the backup.
    private static final int STEADY_JOBS_PER_SECOND = 2_000;
    /// A node without data keeps some segments of its log.
    private static final long EMPTY_NODE_BYTES_MAX = 400_000_000;
    private static final Duration WARM_UP = Duration.ofMinutes(1);
    private static final Duration RECLAIM_MAX = Duration.ofMinutes(5);
    private static final Duration TASK_MAX = Duration.ofMinutes(20);
    private static final Duration POLL = Duration.ofSeconds(2);

    private final RunOptions options;
    private final Launcher launcher;
    private final BellNodes nodes;
    private final DiskSpaceWatch disk;
    private final Path backups;
    private final List<Process> processes = new ArrayList<>();
    private final ResultTable rates = new ResultTable("load", "jobs /s", "÷ short queue",
            "longest wait, ms");
    private final ResultTable times = new ResultTable("task", "jobs in the queue", "s");
    private final ResultTable sizes = new ResultTable("disk space", "GB");
    private final long beganNanos = System.nanoTime();

    private record ShortQueue(Stage adding, Stage draining) {}

    private BacklogBench(RunOptions options, Launcher launcher) {
        this.options = options;
        this.launcher = launcher;
        this.nodes = new BellNodes(launcher, options.home(), MEMORY_LIMIT);
        this.disk = new DiskSpaceWatch(() -> IntStream.range(0, 3).mapToObj(nodes::dirOf));
        this.backups = launcher.newDirectory();
    }

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        var bench = new BacklogBench(options, launcher);
        try (var _ = bench.disk; var cgroups = new NodeCgroups(MEMORY_LIMIT)) {
            bench.measure(cgroups, page);
        }
    }

    private void measure(NodeCgroups cgroups, ResultPage page) throws IOException {
        nodes.addPrefix(cgroups::prefix);
        var servers = nodes.startDeployed("the cluster");
        // The clients poll this queue, which `redeliver-auto` would not protect.
        nodes.admin("config", "redeliver-prefixes", BacklogClients.QUEUE);
        processes.addAll(servers.processes());
        int backedUp;
        try (var clients = new BacklogClients(servers, REPLACED_NODE)) {
            backedUp = fillAndDrain(clients, servers);
        }
        var elections = nodes.hadElection()
                ? "**There was an election.**"
                : "There was no election.";
        print(elections + "\n" + rates);
        restore(servers, cgroups, backedUp);
        page.put("cgroups", cgroups.areAvailable()
                ? "Each node runs in a cgroup of that size, which also limits its page cache."
                : "**Cgroups were unavailable,** so the page cache had no limit.");
        page.put("backlog", rates + "\n\n" + times + "\n\n" + sizes + "\n\n" + elections);
    }

    /// @return the number of jobs in the backup
    private int fillAndDrain(BacklogClients clients, ServerGroup servers) throws IOException {
        for (long began = System.nanoTime(); since(began).compareTo(WARM_UP) < 0;)
            measureShortQueue("warm-up", clients);
        var before = measureShortQueue("short queue", clients);
        var adding = inSteps("adding", options.keys() / 10 * 9, clients::add);
        var replacing = addDuring("replace a node", () -> replaceNode(servers), clients);
        var backingUp = addDuring("take and verify a backup", () -> runToEnd(bell(), "backups",
                "schedule", backups, "--node", firstNode(), "--timeout", "30s"), clients);
        nodes.admin("backups", "off");
        int backedUp = clients.waitingJobs();
        adding = adding.plus(inSteps("adding", options.keys() - backedUp, clients::add));
        int jobs = clients.waitingJobs();
        addSize("the jobs themselves", (long) jobs * SidekiqJobs.JOB_BYTES);
        addSize("the backup", DiskSpaceWatch.bytesOf(backups.toFile()));

        var draining = inSteps("draining", jobs, clients::drain);
        addTime("drain the queue", jobs, draining.time());
        measureReclaiming();
        var after = measureShortQueue("short queue", clients);
        clients.requireEmptyQueue();

        addRates("adding", before.adding.orFaster(after.adding), adding);
        addRates("draining", before.draining.orFaster(after.draining), draining);
        addRate("adding at a fixed rate, during the replacement", replacing, Double.NaN);
        addRate("adding at a fixed rate, during the backup", backingUp, Double.NaN);
        return backedUp;
    }

    private ShortQueue measureShortQueue(String name, BacklogClients clients) {
        var adding = Stage.NONE;
        var draining = Stage.NONE;
        while (adding.jobs() <= options.keys() / SHORT_QUEUE_SHARE) {
            adding = adding.plus(clients.add(SHORT_QUEUE_JOBS));
            draining = draining.plus(clients.drain(SHORT_QUEUE_JOBS));
        }
        print(name + ", adding", adding);
        print(name + ", draining", draining);
        return new ShortQueue(adding, draining);
    }

    /// Prints the figures for each tenth of the backlog.
    private Stage inSteps(String name, int jobs, IntFunction<Stage> load) {
        var total = Stage.NONE;
        while (total.jobs() < jobs) {
            var step = load
                    .apply(Math.min(Math.ceilDiv(options.keys(), 10), jobs - (int) total.jobs()));
            total = total.plus(step);
            print("%s, %,d of %,d".formatted(name, total.jobs(), jobs), step);
        }
        return total;
    }

    private Stage addDuring(String name, Runnable task, BacklogClients clients) {
        int jobs = clients.waitingJobs();
        var stage = clients.addDuring(task, STEADY_JOBS_PER_SECOND);
        addTime(name, jobs, stage.time());
        print("adding meanwhile", stage);
        return stage;
    }

    /// Follows "Replace a lost disk" of the manual. The node is ready when it has the old one's vote.
    private void replaceNode(ServerGroup servers) {
        wipe(REPLACED_NODE);
        var token = Pattern.compile("BELLWETHER_TOKEN=\\S+").matcher(nodes.admin("invite"))
                .results().findFirst().orElseThrow().group();
        nodes.addPrefix(node -> node == REPLACED_NODE ? List.of("env", token) : List.of());
        var program = nodes.launch(REPLACED_NODE, List.of("--join", firstNode()));
        processes.set(REPLACED_NODE, program.process());
        Polling.await("the new node", TASK_MAX, () -> {
            LockSupport.parkNanos(POLL.toNanos());
            if (!program.process().isAlive()) throw new IllegalStateException(program.output());
            return isReady(servers, nodes.httpPort() + REPLACED_NODE);
        });
    }

    private void wipe(int node) {
        processes.get(node).destroyForcibly().onExit().join();
        launcher.run("rm", "-r", nodes.dirOf(node));
    }

    private static boolean isReady(ServerGroup servers, int port) {
        var request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/readyz"))
                .timeout(POLL).build();
        try (var http = HttpClient.newBuilder()
                .sslContext(Objects.requireNonNull(servers.login()).tls()).build()) {
            return http.sendAsync(request, BodyHandlers.discarding())
                    .thenApply(reply -> reply.statusCode() == 200).exceptionally(_ -> false).join();
        }
    }

    private void measureReclaiming() {
        addSize("the largest node, at its peak", disk.peakBytes());
        addSize("at the end of the drain", disk.bytes());
        long began = System.nanoTime();
        disk.awaitAtMost(EMPTY_NODE_BYTES_MAX, RECLAIM_MAX);
        long bytes = disk.bytes();
        addSize(since(began).toSeconds() + " s later"
                + (bytes > EMPTY_NODE_BYTES_MAX ? ", **not reclaimed**" : ""), bytes);
    }

    private void restore(ServerGroup servers, NodeCgroups cgroups, int jobs) {
        // The backups lack this key, and the clients trust only its CA.
        var caKey = launcher.newDirectory().resolve("ca.key");
        nodes.admin("ca", "save", caKey);
        IntStream.range(0, 3).forEach(this::wipe);
        long began = System.nanoTime();
        runToEnd(cgroups.prefix(0), bell(), "restore", "--from", backups, "--dir", nodes.dirOf(0),
                "--ca-key-file", caKey);
        nodes.start(0, List.of());
        addTime("restore the backup, until one node serves", jobs, since(began));
        var length = RedisLine.answers(servers.port(), servers.login(), "LLEN",
                BacklogClients.QUEUE);
        if (!length.equals(":" + jobs))
            throw new IllegalStateException("the restored queue has the length " + length);
    }

    /// Waits longer than [Launcher#run].
    private void runToEnd(Object... words) {
        var program = launcher.start(words);
        var ended = program.process().onExit().orTimeout(TASK_MAX.toSeconds(), TimeUnit.SECONDS);
        if (ended.join().exitValue() != 0) throw new IllegalStateException(program.output());
    }

    private Path bell() {
        return options.home().resolve("bell");
    }

    private String firstNode() {
        return "127.0.0.1:" + nodes.httpPort();
    }

    private void addRates(String name, Stage shortQueue, Stage backlog) {
        addRate(name + ", short queue", shortQueue, 1);
        addRate(name + ", backlog", backlog, backlog.jobsPerSecond() / shortQueue.jobsPerSecond());
    }

    private void addRate(String name, Stage stage, double ratio) {
        rates.add(name, ResultTable.whole(stage.jobsPerSecond()), ResultTable.hundredths(ratio),
                ResultTable.whole(stage.longest().toNanos() / 1e6));
    }

    private void addTime(String name, int jobs, Duration time) {
        times.add(name, ResultTable.whole(jobs), ResultTable.whole(time.toNanos() / 1e9));
        print("%s: %d s with %,d jobs".formatted(name, time.toSeconds(), jobs));
    }

    private void addSize(String name, long bytes) {
        sizes.add(name, ResultTable.tenths(bytes / 1e9));
        print("%s: %.2f GB".formatted(name, bytes / 1e9));
    }

    private void print(String name, Stage stage) {
        print("%s: %,.0f jobs/s, longest wait %d ms, %.2f GB on a node".formatted(name,
                stage.jobsPerSecond(), stage.longest().toMillis(), disk.bytes() / 1e9));
    }

    private void print(String text) {
        System.out.println("backlog, " + since(beganNanos).toSeconds() + " s: " + text);
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
