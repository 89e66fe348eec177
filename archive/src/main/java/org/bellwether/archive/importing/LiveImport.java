package org.bellwether.archive.importing;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.archive.importing.ImportState.StreamPosition;
import org.bellwether.archive.importing.RedisSource.Shard;
import org.bellwether.archive.resp.ServerError;

/// Copies a running Redis into the cluster, and follows it.
public final class LiveImport implements AutoCloseable {
    private static final Duration REPORT = Duration.ofMillis(200);
    private static final Duration SLOT_CHECK = Duration.ofSeconds(1);

    private final RedisSource source;
    private final ImportRun run;
    private final List<ShardFeed> feeds = new ArrayList<>();
    private final long keysAtStart;

    /// Begins the import, or takes it over from another process and resumes it.
    ///
    /// @throws ImportException as all methods do
    public LiveImport(RedisSource source, ImportOptions options, ImportReporter reporter) {
        this.source = source;
        this.keysAtStart = source.keyCount();
        this.run = new ImportRun(source.name(), source.shards().stream().map(Shard::name).toList(),
                options, reporter);
        reporter.say("importing %,d keys from %s at %s%s".formatted(keysAtStart,
                source.version().text(), source.name(),
                source.shards().size() > 1 ? ", in " + source.shards().size() + " shards" : ""));
        try {
            if (options.flushes()) run.writer.add(ImportedCommand.of(0, "FLUSHALL"));
            run.writer.drain();
            for (var shard : source.shards())
                feeds.add(startFeed(shard));
        } catch (ImportException failed) {
            run.close();
            throw failed;
        }
        if (source.shards().getFirst().isOfCluster())
            run.tasks.start("import-slots", this::watchSlots);
    }

    private ShardFeed startFeed(Shard shard) {
        try {
            if (!run.options.scans()
                    && !StreamPosition.SCANNED.equals(run.writer.committed(shard.name()))) {
                try {
                    return ReplicaFeed.start(run, shard);
                } catch (ServerError refused) {
                    if (!refused.hasCode("ERR", "NOPERM")) throw refused;
                    run.reporter.say(shard + " allows no replica (" + refused.getMessage()
                            + "), so its keys are scanned");
                }
            }
            return ScanFeed.start(run, shard);
        } catch (IOException failed) {
            throw ImportException.unavailable("cannot follow " + shard, failed);
        }
    }

    private void watchSlots() {
        while (true) {
            run.tasks.sleep(SLOT_CHECK);
            try {
                source.requireSameSlots();
            } catch (IOException unreachable) {
                // The feed of that shard reports it.
            }
        }
    }

    private boolean isLoaded() {
        return feeds.stream().allMatch(ShardFeed::isLoaded);
    }

    private void awaitLoaded() {
        var progress = new CopyProgress();
        long before = run.copiedKeys.sum();
        while (!isLoaded()) {
            long keys = run.copiedKeys.sum() - before;
            run.reporter.progress(
                    progress.describe("copying", keys, (double) keys / Math.max(1, keysAtStart))
                            + run.rules.longKey);
            run.tasks.sleep(REPORT);
        }
        if (run.copiedKeys.sum() == 0) return;
        run.reporter.say("copied %,d keys in %.1f s".formatted(run.copiedKeys.sumThenReset(),
                progress.seconds()));
        run.reportExcluded();
    }

    /// Follows the source until the import fails, or another process takes it over.
    public void follow() {
        awaitLoaded();
        run.reporter.say("the cluster follows the source; `bell import finish` switches over");
        while (true) {
            run.tasks.sleep(REPORT);
            if (!isLoaded()) awaitLoaded();
            run.reporter.progress("following: %,d %s behind".formatted(
                    feeds.stream().mapToLong(ShardFeed::lag).sum(), feeds.getFirst().lagUnit()));
        }
    }

    /// Ends the import, so that the clients can move to the cluster.
    ///
    /// @param pauses false if the operator has stopped all that writes to the source
    public void finish(boolean pauses) {
        awaitLoaded();
        try (var switchover = new Switchover(run, source, feeds)) {
            switchover.perform(pauses);
        } catch (IOException failed) {
            throw ImportException.unavailable(
                    "the import is unfinished, because of the source",
                    failed);
        }
    }

    @Override
    public void close() {
        run.close();
    }
}
