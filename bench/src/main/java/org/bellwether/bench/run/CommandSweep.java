package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Searches for commands that take many times as long as in Redis.
///
/// Warming up thousands of cases would take an hour. But cold code and a busy machine only add
/// time, so each system's best time counts, and only the cases that still look slow run again.
/// A ratio within the aim may therefore be that of cold code.
final class CommandSweep {
    private static final int RATIO_MAX = 5;
    /// Lower than the aim, because a disturbed run of Redis makes a case look better than it is.
    private static final int SUSPECT_RATIO = 3;
    private static final int FULL_PASSES = 2;
    private static final int SUSPECT_PASSES = 4;
    private static final Duration SUSPECT_PASS = Duration.ofSeconds(10);
    private static final Duration SUSPECT_TURN_MAX = Duration.ofMillis(300);
    private static final int ROWS = 20;

    private final Map<SweepCase, SweepTimes> best = new LinkedHashMap<>();
    private final Map<SweepCase, String> failures = new LinkedHashMap<>();

    private CommandSweep() {}

    /// Prints each slow case of `--sweep`.
    static void print(RunOptions options, Launcher launcher) throws IOException {
        var sweep = run(options.sweep(), options, launcher);
        int rows = Math.max(ROWS, sweep.above(RATIO_MAX).size());
        System.out.println(table(sweep.worstFirst(), rows) + "\n\n" + sweep.summary());
        sweep.requireNoFailure();
    }

    /// Puts the slowest commands on the page, each with its worst case.
    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        var sweep = run(SweepCase.all(), options, launcher);
        var slow = sweep.worstFirst().subList(0, sweep.above(RATIO_MAX).size());
        System.out.println(table(slow, slow.size()));
        sweep.requireNoFailure();
        var commands = new HashSet<String>();
        var rows = new ArrayList<Map.Entry<SweepCase, SweepTimes>>();
        for (var row : slow) {
            if (commands.add(row.getKey().timed().split(" ", 2)[0])) rows.add(row);
        }
        page.put("sweep", table(rows, ROWS) + "\n\n" + sweep.summary());
    }

    private static CommandSweep run(List<SweepCase> cases, RunOptions options, Launcher launcher)
            throws IOException {
        var nodes = new BellNodes(launcher, options.home(), options.memoryLimit());
        var ours = nodes.startDeployedWithoutTls("Bellwether");
        nodes.admin("config", "allow-flushdb", "yes");
        var redis = new Peers(launcher).deployedRedisWithoutTls("Redis", "redis-server", "always");
        var sweep = new CommandSweep();
        try (var client = new SweepClient(ours, redis)) {
            for (var value : cases.stream().map(SweepCase::value).distinct().toList())
                client.fill(value);
            for (int pass = 0; pass < FULL_PASSES; pass++)
                sweep.runPass(client, cases, Duration.ZERO);
            sweep.runPass(client, sweep.above(SUSPECT_RATIO), Duration.ZERO);
            for (int pass = 0; pass < SUSPECT_PASSES; pass++)
                sweep.runPass(client, sweep.above(RATIO_MAX), SUSPECT_PASS);
        }
        if (nodes.hadElection())
            System.err.println("warning: there was an election, so the roles may have changed");
        return sweep;
    }

    /// Runs each case once, and repeats it for its share of the time.
    private void runPass(SweepClient client, List<SweepCase> cases, Duration time)
            throws IOException {
        long began = System.nanoTime();
        for (var each : cases) {
            if (failures.containsKey(each)) continue;
            long end = System.nanoTime()
                    + Math.min(time.toNanos() / cases.size(), SUSPECT_TURN_MAX.toNanos());
            try {
                do {
                    best.merge(each, client.run(each), SweepTimes::best);
                } while (System.nanoTime() - end < 0);
            } catch (IllegalStateException failed) {
                failures.put(each, "%d × %s on %s: %s".formatted(each.pipeline(), each.title(),
                        each.value().describe(), failed.getMessage()));
                System.err.println(failures.get(each));
                best.remove(each);
                client.fill(each.value());
            }
        }
        System.err.printf("%d cases took %.0f s%n", cases.size(),
                (System.nanoTime() - began) / 1e9);
    }

    private List<SweepCase> above(int ratio) {
        return best.entrySet().stream().filter(each -> each.getValue().ratio() > ratio)
                .map(Map.Entry::getKey).toList();
    }

    private List<Map.Entry<SweepCase, SweepTimes>> worstFirst() {
        return best.entrySet().stream()
                .sorted(Comparator.comparingDouble(each -> -each.getValue().ratio())).toList();
    }

    private String summary() {
        return "%d of %s cases have a ratio above %d.".formatted(above(RATIO_MAX).size(),
                ResultTable.whole(best.size()), RATIO_MAX);
    }

    private void requireNoFailure() {
        if (failures.isEmpty()) return;
        throw new IllegalStateException("failed cases:\n" + String.join("\n", failures.values()));
    }

    private static ResultTable table(List<Map.Entry<SweepCase, SweepTimes>> rows, int rowsMax) {
        var table = new ResultTable("command", "value", "pipeline", "ms", "Redis", "ratio");
        for (var row : rows.subList(0, Math.min(rowsMax, rows.size()))) {
            var each = row.getKey();
            var times = row.getValue();
            table.add("`" + each.title() + "`", each.value().describe(),
                    Integer.toString(each.pipeline()), ResultTable.hundredths(times.ourMillis()),
                    ResultTable.hundredths(times.redisMillis()), ResultTable.tenths(times.ratio()));
        }
        return table;
    }
}
