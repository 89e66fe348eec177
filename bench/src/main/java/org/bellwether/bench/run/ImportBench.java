package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// Measures `bell import` beside a replica of Redis that copies the same source.
final class ImportBench {
    private static final Duration COPY_MAX = Duration.ofMinutes(30);
    private static final Pattern PAUSE = Pattern.compile("paused for ([0-9.]+) s");

    private ImportBench() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        int keys = Math.ceilDiv(options.keys(), 5);
        var peers = new Peers(launcher);
        var source = peers.loneRedis("the source");
        RedisLoads.fillKeys(source, 0, keys);

        var replica = peers.loneRedis("the replica");
        double ofReplica = secondsOf(() -> {
            RedisLine.answers(replica.port(), "REPLICAOF", "127.0.0.1", "" + source.port());
            Polling.await("the replica", COPY_MAX, () -> RedisLine
                    .answers(replica.port(), "INFO", "replication")
                    .contains("master_link_status:up"));
        });
        replica.kill();

        var nodes = new BellNodes(launcher, options.home());
        var cluster = nodes.startAll("the cluster");
        var bell = List.of(options.home().resolve("bell"), "import");
        var node = List.of("--node", "127.0.0.1:" + nodes.httpPort(), "--spool",
                launcher.newDirectory());
        double ofImport = secondsOf(() -> awaitOutput(
                launcher.start(bell, "redis://127.0.0.1:" + source.port(), node),
                "the cluster follows"));
        long megabytes = cluster.leaderMegabytes();
        var finish = launcher.start(bell, "finish", node);
        double ofFinish = secondsOf(() -> awaitOutput(finish, "move the clients"));

        page.put("keys", ResultTable.whole(keys));
        page.put("copies", new ResultTable("copy", "s", "keys /s", "ratio")
                .add("replica of Redis", ResultTable.tenths(ofReplica),
                        ResultTable.whole(keys / ofReplica), "1.00")
                .add("`bell import`", ResultTable.tenths(ofImport),
                        ResultTable.whole(keys / ofImport),
                        ResultTable.hundredths(ofReplica / ofImport)));
        page.put("importer", ResultTable.whole((double) megabytes));
        page.put("finish", ResultTable.whole(ofFinish));
        page.put("pause",
                PAUSE.matcher(finish.output()).results().findFirst().orElseThrow().group(1));
    }

    private static void awaitOutput(Launcher.Program program, String text) {
        Polling.await(text, COPY_MAX, () -> {
            boolean hasEnded = !program.process().isAlive();
            if (program.output().contains(text)) return true;
            if (hasEnded) throw new IllegalStateException(program.output());
            return false;
        });
    }

    private static double secondsOf(Runnable task) {
        long began = System.nanoTime();
        task.run();
        return (System.nanoTime() - began) / 1e9;
    }
}
