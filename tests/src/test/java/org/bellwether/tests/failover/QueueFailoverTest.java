package org.bellwether.tests.failover;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bellwether.tests.harness.SmallDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The figures of `docs/failover-results.md`. `.ci/parts` lists the options.
@Tag("long")
@Timeout(3_600)
class QueueFailoverTest {
    private static final Pattern RESTORED = Pattern.compile("Restoring (\\d+) unacknowledged");
    private static final Pattern BROKEN_CONNECTION = Pattern
            .compile("ConnectionError|could not connect to Redis");
    private static final Pattern ERROR_REPLY = Pattern
            .compile("\\b(ERR|UNKNOWN|UNBLOCKED|CLUSTERDOWN"
                    + "|LOADING|TRYAGAIN|ResponseError|BusyLoadingError|CommandError|ReplyError)\\b");

    @Test
    void noAcknowledgedJobIsLost(@TempDir Path dir) throws Exception {
        if (Boolean.getBoolean("bellwether.failover.redis")) {
            measureRedis(dir);
            return;
        }
        try (var servers = new BellwetherServers(dir, false); var run = new FailoverRun(servers)) {
            servers.saveCaFile();
            run.start(dir);
            if (ClientSettings.CHOSEN == ClientSettings.DEFAULTS) {
                measure(run, () -> runOutages(run, servers));
                return;
            }
            run.runPlannedEvents(() -> {
                run.awaitLastJobs();
                servers.awaitPopsConfirmed();
            });
            var restored = new HashMap<QueueApplication, Integer>();
            run.applications().forEach(each -> restored.put(each, restoredJobs(each)));
            run.runFailures();
            run.awaitLastJobs();
            assertAll(run.applications().stream()
                    .map(each -> () -> check(each, restored.getOrDefault(each, 0))));
            // These come last, because a node without a quorum is right to answer with errors.
            runOutages(run, servers);
            run.awaitLastJobs();
            assertAll(run.applications().stream().map(each -> () -> checkNoneLost(each)));
        }
    }

    /// It has a cluster of its own, because small disks are in memory, and end with their nodes.
    @Test
    void noAcknowledgedJobIsLostWithFullDisks(@TempDir Path dir) throws Exception {
        if (Boolean.getBoolean("bellwether.failover.redis") || !FailoverRun.hasFullDisks()) return;
        new SmallDisk(dir).require();
        try (var servers = new BellwetherServers(dir, true); var run = new FailoverRun(servers)) {
            servers.saveCaFile();
            run.start(dir);
            run.runFullDisks(servers);
            run.awaitLastJobs();
            assertAll(run.applications().stream().map(each -> () -> checkNoneLost(each)));
        }
    }

    private static void runOutages(FailoverRun run, BellwetherServers servers) {
        run.runFreezes();
        run.runPartitions(servers);
        run.runPowerLosses(servers);
    }

    /// Celery itself puts its unfinished jobs back when a connection closes, and logs their number.
    private static int restoredJobs(QueueApplication application) {
        return application.output().map(RESTORED::matcher).filter(Matcher::find)
                .mapToInt(found -> Integer.parseInt(found.group(1))).sum();
    }

    private static void check(QueueApplication application, int restoredInRestarts) {
        var name = application.name();
        checkNoneLost(application);
        assertEquals(List.of(), application.repeated(FailoverRun.HANDOVERS), "repeated by " + name);
        var repeated = application.repeated(FailoverRun.RESTARTS);
        assertTrue(repeated.size() <= restoredInRestarts, name + " has repeated " + repeated);
        assertEquals(List.of(),
                application.complaints().stream().filter(ERROR_REPLY.asPredicate()).toList(),
                "error replies to " + name);
        var exits = application.exits().stream().filter(words -> !isBrokenConnection(words));
        assertEquals(List.of(), exits.toList(), "exits of " + name);
    }

    /// If RQ's cleanup fails too, the error before it is the cause of the exit.
    private static boolean isBrokenConnection(String lastWords) {
        int cleanup = lastWords.indexOf(", in teardown");
        if (cleanup >= 0) return BROKEN_CONNECTION.matcher(lastWords).region(0, cleanup).find();
        var errors = lastWords.lines().filter(line -> line.contains("Error")).toList();
        return !errors.isEmpty() && BROKEN_CONNECTION.matcher(errors.getLast()).find();
    }

    private static void checkNoneLost(QueueApplication application) {
        assertEquals(List.of(), application.missing(""), "lost by " + application.name());
    }

    private static void measureRedis(Path dir) throws Exception {
        try (var servers = new SentinelServers(dir); var run = new FailoverRun(servers)) {
            run.start(dir);
            measure(run, () -> {});
        }
    }

    private static void measure(FailoverRun run, Runnable outages) {
        run.runPlannedEvents(() -> {});
        run.runFailures();
        outages.run();
        if (ClientSettings.CHOSEN == ClientSettings.DEFAULTS) run.rescueStuckJobs();
        run.awaitLastJobs();
    }
}
