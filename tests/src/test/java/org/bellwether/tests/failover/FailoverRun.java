package org.bellwether.tests.failover;

import static org.bellwether.tests.failover.JobLoad.TICKS_PER_SECOND;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.tests.redis.ApplicationCluster;
import org.bellwether.tests.redis.QueueLibrary;
import org.bellwether.transport.Ports;
import org.jspecify.annotations.Nullable;

/// All libraries on both routes, under a steady load, and the events that happen to their servers.
final class FailoverRun implements AutoCloseable {
    static final String HANDOVERS = "handovers";
    static final String RESTARTS = "restarts";
    private static final String PAUSES = "pauses";
    private static final String KILLS = "kills";
    private static final String STALLS = "stalls";
    private static final String FREEZES = "freezes";
    private static final String PARTITIONS = "partitions";
    private static final String POWER_LOSSES = "powerLosses";
    private static final String FULL_DISKS = "fullDisks";
    private static final int USUAL_FULL_DISKS = 4;
    private static final int USUAL_PARTITIONS = 4;
    private static final List<QueueLibrary> LIBRARIES = Stream
            .of(System.getProperty("bellwether.failover.libraries",
                    "sidekiq,celery,rq,bullmq,huey,huey_priority")
                    .toUpperCase(Locale.ROOT).split(",", -1))
            .map(QueueLibrary::valueOf).toList();
    /// HAProxy needs two seconds to use a server again.
    private static final int TICKS_BETWEEN_EVENTS = 2 * TICKS_PER_SECOND;
    /// Longer than a request may wait, and shorter than a node tolerates a stalled disk.
    private static final int OUTAGE_TICKS = 8 * TICKS_PER_SECOND;
    /// Sidekiq gives up on a pop 3 to 5 seconds into a freeze. The short freezes end about then, so
    /// that a reply can meet the timeout, and the long ones outlast the nodes' own timeouts too.
    private static final List<Integer> FREEZE_SECONDS = List.of(4, 8, 5, 15);
    /// Celery looks for dropped jobs every 100 s.
    private static final Duration LAST_JOBS_TIMEOUT = Duration.ofSeconds(130);
    /// The lock of a dead RQ scheduler lasts 61 s, and BullMQ finds a stalled job within 90 s.
    private static final Duration STUCK_JOBS_TIMEOUT = Duration.ofSeconds(90);

    private final ReplicatedServers servers;
    private final List<QueueApplication> applications = new ArrayList<>();
    private final List<JobLoad> loads = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger ticks = new AtomicInteger();
    private final int haProxyPort = Ports.row(1);
    private String haProxyFile = "";
    private @Nullable BellProcess haProxy;
    /// Null while no jobs are added.
    private volatile @Nullable String phase;

    FailoverRun(ReplicatedServers servers) {
        this.servers = servers;
    }

    void start(Path dir) throws IOException, InterruptedException {
        assumeTrue(Terminal.has("haproxy"), "haproxy is not on the PATH");
        servers.awaitHealthy();
        haProxyFile = Files
                .writeString(dir.resolve("haproxy.cfg"), servers.haProxyConfig(haProxyPort))
                .toString();
        startHaProxy();
        for (var library : LIBRARIES) {
            // redis-py would parse all public CAs for each connection, and RQ connects for each job.
            var program = Stream.concat(Stream.of("env", "SSL_CERT_FILE=" + servers.caFile(),
                    "CLIENT_SETTINGS=" + ClientSettings.CHOSEN),
                    library.program().stream()).toList();
            for (var route : ClientRoute.values()) {
                var name = (library + "-" + route).toLowerCase(Locale.ROOT);
                var settings = route.settings(library, applications.size(),
                        route == ClientRoute.HAPROXY
                                ? List.of(haProxyPort)
                                : servers.sentinelPorts(),
                        servers.caFile());
                applications.add(new QueueApplication(name, library, program,
                        Files.writeString(dir.resolve(name), settings)));
                loads.add(new JobLoad(applications.getLast()));
                // If all programs started at once, the servers would miss their heartbeats.
                applications.getLast().awaitReady();
            }
        }
        var _ = timer.scheduleWithFixedDelay(this::onTimer, 0, 1_000 / TICKS_PER_SECOND,
                TimeUnit.MILLISECONDS);
    }

    private void startHaProxy() {
        haProxy = BellProcess.startAs(List.of("haproxy", "-db", "-f"), haProxyFile);
    }

    private void onTimer() {
        int tick = ticks.incrementAndGet();
        var current = phase;
        applications.forEach(QueueApplication::supervise);
        if (current != null) loads.forEach(load -> load.onTick(current, tick));
    }

    List<QueueApplication> applications() {
        return applications;
    }

    /// @param settle run after each phase, so that its jobs do not meet the events of the next
    void runPlannedEvents(Runnable settle) {
        repeat(HANDOVERS, 10, servers::handOver);
        settle.run();
        repeat(RESTARTS, 1, leader -> {
            for (int node : ReplicatedServers.others(leader)) {
                restart(node);
                awaitWork(RESTARTS);
            }
            restart(leader);
        });
        settle.run();
    }

    private void restart(int node) {
        servers.signal(node, "TERM");
        servers.restart(node);
    }

    void runFailures() {
        var stalls = new AtomicInteger();
        repeat(STALLS, 4, leader -> {
            int node = stalls.getAndIncrement() % 2 == 0 ? leader : replicaOf(leader);
            servers.stallDisk(node, () -> awaitTicks(OUTAGE_TICKS));
        });
        repeat(PAUSES, 10, leader -> {
            servers.signal(leader, "STOP");
            servers.awaitLeader(ReplicatedServers.others(leader));
            awaitTicks(TICKS_PER_SECOND);
            servers.resume(leader);
        });
        repeat(KILLS, 20, leader -> {
            servers.signal(leader, "KILL");
            servers.awaitLeader(ReplicatedServers.others(leader));
            servers.restart(leader);
        });
    }

    /// Suspends all nodes at once, as a host without CPU time does, while the clients keep running.
    void runFreezes() {
        var freezes = new AtomicInteger();
        repeat(FREEZES, FREEZE_SECONDS.size(), _ -> {
            int seconds = FREEZE_SECONDS.get(freezes.getAndIncrement() % FREEZE_SECONDS.size());
            ReplicatedServers.NODES.forEach(node -> servers.signal(node, "STOP"));
            awaitTicks(seconds * TICKS_PER_SECOND);
            ReplicatedServers.NODES.forEach(servers::resume);
        });
    }

    static boolean hasPartitions() {
        return count(PARTITIONS, USUAL_PARTITIONS) > 0;
    }

    /// Cuts off each node while it leads, and then a replica. The hardest case is a leader that
    /// clients also ask first as a Sentinel, and each library has its own order of Sentinels.
    void runPartitions(BellwetherServers cluster) {
        var partitions = new AtomicInteger();
        repeat(PARTITIONS, USUAL_PARTITIONS, leader -> {
            int turn = partitions.incrementAndGet() % (ReplicatedServers.NODES.size() + 1);
            boolean cutsLeader = turn > 0;
            int node = cutsLeader ? turn : replicaOf(leader);
            if (cutsLeader && node != leader) {
                cluster.transferTo(node);
                // Sentinel clients follow a transfer only when their connections close.
                restart(leader);
                awaitWork(PARTITIONS);
            }
            cluster.isolate(node, () -> awaitWorkWithout(node));
        });
    }

    /// Waits until every application has added and run a new job in spite of a partition.
    private void awaitWorkWithout(int node) {
        servers.awaitLeader(ReplicatedServers.others(node));
        awaitTicks(OUTAGE_TICKS);
        loads.forEach(load -> load.scheduleOne(PARTITIONS));
        loads.forEach(JobLoad::awaitScheduler);
    }

    /// The machine with all workers and their HAProxy loses power while they wait for jobs. Another
    /// one takes over, but the first jobs still go to the dead connections.
    void runPowerLosses(BellwetherServers cluster) {
        for (int i = 0; i < count(POWER_LOSSES, 2); i++) {
            awaitLastJobs();
            cluster.awaitPopsConfirmed();
            long returned = cluster.returnedPops();
            var proxy = Objects.requireNonNull(haProxy);
            var words = Stream.concat(Stream.of((long) haProxyPort, proxy.pid()),
                    applications.stream().flatMap(QueueApplication::retireWorker));
            try (var machine = BellProcess.startAs(ApplicationCluster.python("power_loss.py"),
                    words.map(String::valueOf).toArray(String[]::new))) {
                machine.awaitLine("down");
                proxy.awaitExit();
                startHaProxy();
                loads.forEach(load -> load.addOne(POWER_LOSSES));
                awaitTicks(TICKS_PER_SECOND / 2);
                loads.forEach(load -> load.addOne(POWER_LOSSES));
                for (var each : applications) {
                    each.replaceWorker();
                    each.awaitReady();
                }
                Await.until("a job to return", () -> cluster.returnedPops() > returned);
                awaitLastJobs();
            }
        }
    }

    static boolean hasFullDisks() {
        return count(FULL_DISKS, USUAL_FULL_DISKS) > 0;
    }

    /// Another program fills all disks, in turn to the last byte, and so far that writes are
    /// refused. In the second case, the workers must finish all jobs before there is space again.
    void runFullDisks(BellwetherServers cluster) {
        var fills = new AtomicInteger();
        repeat(FULL_DISKS, USUAL_FULL_DISKS, _ -> {
            boolean leavesSpace = fills.getAndIncrement() % 2 == 0;
            cluster.fillDisks(leavesSpace, () -> {
                awaitTicks(OUTAGE_TICKS);
                if (leavesSpace) awaitDrained();
            });
        });
    }

    private void awaitDrained() {
        for (var each : applications) {
            Await.until(() -> each.name() + " to finish " + each.missing(FULL_DISKS),
                    () -> each.refused(FULL_DISKS) > 0 && each.missing(FULL_DISKS).isEmpty());
        }
    }

    private static int replicaOf(int leader) {
        return ReplicatedServers.others(leader).getFirst();
    }

    private static int count(String name, int usualCount) {
        return Integer.getInteger("bellwether.failover." + name, usualCount);
    }

    /// @param event gets the leader
    private void repeat(String name, int usualCount, IntConsumer event) {
        int count = count(name, usualCount);
        if (count == 0) return;
        phase = name;
        for (int i = 0; i < count; i++) {
            awaitWork(name);
            int leader = servers.awaitHealthy();
            loads.forEach(load -> load.scheduleBacklog(name));
            // The schedulers poll at different moments, so they take turns to time the event.
            var working = loads.stream().filter(load -> !load.isStuck()).toList();
            if (!working.isEmpty()) working.get(i % working.size()).awaitScheduler();
            System.out.printf("%tT %s %d: n%d leads%n", LocalTime.now(ZoneOffset.UTC), name, i + 1,
                    leader);
            event.accept(leader);
        }
        awaitWork(name);
        phase = null;
    }

    /// Waits until all workers are connected, and their schedulers have caught up.
    private void awaitWork(String phaseName) {
        servers.awaitHealthy();
        loads.forEach(load -> load.scheduleOne(phaseName));
        awaitTicks(TICKS_BETWEEN_EVENTS);
        loads.forEach(JobLoad::awaitScheduler);
    }

    private void awaitTicks(int count) {
        int enough = ticks.get() + count;
        Await.until("the load to continue", () -> ticks.get() >= enough);
    }

    /// Starts new workers, so that jobs behind a stuck worker or scheduler do not count as lost.
    void rescueStuckJobs() {
        awaitJobs(STUCK_JOBS_TIMEOUT);
        applications.forEach(QueueApplication::addWorkerIfJobsAreMissing);
    }

    /// Waits until all acknowledged jobs are done, or the missing ones must count as lost.
    void awaitLastJobs() {
        awaitJobs(LAST_JOBS_TIMEOUT);
    }

    private void awaitJobs(Duration idleTimeout) {
        long progressNanos = System.nanoTime();
        while (System.nanoTime() - progressNanos < idleTimeout.toNanos()
                && !applications.stream()
                        .allMatch(each -> each.isProducerIdle() && each.missing("").isEmpty())) {
            int runs = runs();
            awaitTicks(TICKS_PER_SECOND);
            if (runs() > runs) progressNanos = System.nanoTime();
        }
    }

    private int runs() {
        return applications.stream().mapToInt(QueueApplication::runs).sum();
    }

    /// Prints the counts, and saves the output of the programs below `target/failover`.
    @Override
    public void close() throws IOException {
        timer.shutdownNow();
        applications.forEach(QueueApplication::close);
        if (haProxy != null) haProxy.close();
        System.out.println(
                FailoverReport.byPhase(applications,
                        List.of(HANDOVERS, RESTARTS, STALLS, PAUSES, KILLS, FREEZES, PARTITIONS,
                                POWER_LOSSES, FULL_DISKS)));
        System.out.print(FailoverReport.totals(applications));
        var logs = servers.logs();
        for (var each : applications)
            Files.write(logs.resolve(each.name() + ".log"), each.output().toList());
    }
}
