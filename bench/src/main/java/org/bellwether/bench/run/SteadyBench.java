package org.bellwether.bench.run;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/// Measures the latency of a [WebApplication] at half the throughput of the slower system, while the
/// servers compact their files and take a backup.
final class SteadyBench {
    private static final Duration SAMPLE_EVERY = Duration.ofSeconds(1);
    private static final Duration WARM_UP_MAX = Duration.ofSeconds(90);
    /// Covers two uploads of the log to the backups.
    private static final Duration TRIAL_MAX = Duration.ofSeconds(20);
    /// The generator's pauses must delay too few requests to decide p99.9.
    private static final double PAUSED_SHARE_MAX = 0.0005;

    private final Duration time;
    private final Duration trial;
    private final ResultTable table = new ResultTable("system", "median, ms", "p99", "p99.9",
            "maximum", "generator's p99.9");
    private final List<String> notes = new ArrayList<>();

    SteadyBench(Duration time) {
        this.time = time;
        this.trial = shorter(time.dividedBy(10), TRIAL_MAX);
    }

    void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        var nodes = new BellNodes(launcher, options.home(), BellNodes.DEPLOYED_MEMORY_LIMIT);
        var bell = nodes.startDeployed("Bellwether");
        nodes.admin("backups", "schedule", launcher.newFolder());
        var adminLogin = addAdmin(nodes);
        var redis = new Peers(launcher).deployedRedis("Redis", "redis-server", "always");
        try (var ofBell = new ApplicationClients(bell);
                var ofRedis = new ApplicationClients(redis)) {
            ofBell.saturate(shorter(time, WARM_UP_MAX));
            double bellMax = ofBell.saturate(trial);
            bell.awaitQuiet();
            double redisMax = ofRedis.saturate(trial);
            redis.awaitQuiet();
            // An election under the full load does not count.
            nodes.transferTo(0);
            int rate = (int) (Math.min(bellMax, redisMax) / 2);
            notes.add(("Each system gets %s requests a second for %d s. At most, Bellwether"
                    + " answers %s, and Redis %s.").formatted(ResultTable.whole(rate),
                            time.toSeconds(), ResultTable.whole(bellMax),
                            ResultTable.whole(redisMax)));
            try (var admin = bell.connect(0)) {
                admin.call(adminLogin);
                run(new Subject(bell.name(), ofBell, admin,
                        BackgroundEvents.ofNode(admin, nodes.dirOf(0))), rate);
            }
            if (nodes.hadElection()) notes.add("**Bellwether had an election.**");
            bell.kill();
            try (var admin = redis.connect(0)) {
                run(new Subject(redis.name(), ofRedis, admin, BackgroundEvents.ofRedis(admin)),
                        rate);
            }
        }
        page.put("steady", table + "\n\n* " + String.join("\n* ", notes));
    }

    /// @param admin a connection to the leader that may send `BGSAVE`
    private record Subject(String name, ApplicationClients clients, RedisLine admin,
            BackgroundEvents events) {}

    /// Returns the command that logs in.
    private static List<String> addAdmin(BellNodes nodes) {
        var password = Pattern.compile("password (\\S+)")
                .matcher(nodes.admin("user", "add", "operator", "--admin"));
        return List.of("AUTH", "operator", password.results().findFirst().orElseThrow().group(1));
    }

    private void run(Subject subject, int rate) throws IOException {
        System.err.println(subject.name + " gets " + rate + " requests a second");
        // The servers finish what the full load has left, and the generator is compiled.
        subject.clients.runAt(rate, trial);
        subject.events.sample();
        long pausedBefore = pausedMillis();
        var running = CompletableFuture.supplyAsync(() -> subject.clients.runAt(rate, time));
        long backupSample = time.dividedBy(SAMPLE_EVERY) / 3;
        for (long sample = 0; !running.isDone(); sample++) {
            if (sample == backupSample) subject.admin.call(List.of("BGSAVE", "SCHEDULE"));
            subject.events.sample();
            LockSupport.parkNanos(SAMPLE_EVERY.toNanos());
        }
        report(subject, running.join(), pausedMillis() - pausedBefore);
        var jobs = subject.admin.call(List.of("LLEN", WebApplication.QUEUE)).substring(1);
        if (Long.parseLong(jobs) > rate)
            notes.add("**The workers of " + subject.name + " were " + jobs + " jobs behind.**");
    }

    private void report(Subject subject, FixedRate.Delays delays, long pausedMillis) {
        var row = new ArrayList<>(List.of(subject.name));
        for (double share : List.of(0.5, 0.99, 0.999, 1.0))
            row.add(ResultTable.tenths(delays.replies().millisAt(share)));
        row.add(ResultTable.tenths(delays.generator().millisAt(0.999)));
        table.add(row);
        System.out.println(table);
        notes.add("%s had %s. The generator's garbage collections took %d ms in all."
                .formatted(subject.name, subject.events, pausedMillis));
        if (!subject.events.hasSeenEachKind())
            notes.add("**Not valid:** " + subject.name + " did not have each kind of event.");
        if (pausedMillis > PAUSED_SHARE_MAX * time.toMillis())
            notes.add("**Not valid:** the generator's pauses may show in p99.9 of "
                    + subject.name + ".");
    }

    private static long pausedMillis() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime).sum();
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
