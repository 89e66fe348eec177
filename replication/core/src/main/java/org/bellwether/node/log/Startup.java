package org.bellwether.node.log;

import java.time.Duration;
import java.util.function.BiConsumer;
import org.bellwether.api.ClusterId;
import org.bellwether.log.LogStore;
import org.bellwether.log.LogStore.LogSpace;
import org.bellwether.log.Recovered;
import org.bellwether.node.loop.Loop;
import org.bellwether.storage.Storage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the log and applies all entries to the tables that are known to be committed.
///
/// Log and tables are separate, and a crash may leave either of them ahead. If the tables are behind, the
/// missing entries are applied. If they are ahead, because a snapshot was just installed, the log restarts
/// at the position of the snapshot. A [placeholder][Storage#corruptionAtStart] gets no entries.
public final class Startup {
    private static final Logger logger = LoggerFactory.getLogger(Startup.class);
    private static final long WARNING_NANOS = Duration.ofSeconds(10).toNanos();

    private final ClusterId clusterId;
    private final Loop loop;
    private final LogStore log;
    private final LogWriter logWriter;
    private final Storage storage;
    private final LogApplier applier;
    private final BiConsumer<Recovered, LogSpace> started;
    /// Null before and after the replay.
    private @Nullable Recovered replaying;
    private long warnedNanos;

    /// @param started called on the loop at the end, with the log and its space
    public Startup(ClusterId clusterId, LogStore log, Storage storage, Loop loop,
            LogWriter logWriter, LogApplier applier,
            BiConsumer<Recovered, LogSpace> started) {
        this.clusterId = clusterId;
        this.loop = loop;
        this.log = log;
        this.logWriter = logWriter;
        this.storage = storage;
        this.applier = applier;
        this.started = started;
    }

    /// Returns the current phase, for operators.
    public String status() {
        if (replaying == null) return "the node is starting";
        return "applying the log: " + storage.appliedIndex() + " of " + replaying.commitIndex()
                + (storage.isFull() ? "; the storage engine's disk is full" : "");
    }

    public void run() {
        logWriter.run(log::open, this::reconcile);
    }

    private void reconcile(Recovered recovered) {
        var cluster = LogReplay.clusterOf(recovered.memberships().getFirst());
        if (!cluster.equals(clusterId)) {
            throw new IllegalStateException("the directory belongs to cluster "
                    + clusterId + ", but its log to cluster " + cluster);
        }
        var snapshot = LogReplay.snapshotAheadOf(recovered, storage.origin());
        if (snapshot == null) {
            replay(recovered);
            return;
        }
        logWriter.run(() -> {
            log.restart(snapshot.position(), snapshot.membership());
            return recovered.restartedAt(snapshot.position(), snapshot.membership());
        }, this::replay);
    }

    private void replay(Recovered recovered) {
        var corruption = storage.corruptionAtStart();
        if (corruption != null && !corruption.allowsServing()) {
            logWriter.run(log::prepare, space -> started.accept(recovered, space));
            return;
        }
        LogReplay.requireLogReachesBackTo(recovered, storage.appliedIndex());
        LogReplay.requireLogHolds(recovered, storage.appliedIndex());
        var log = recovered.committedThrough(storage.appliedIndex());
        replaying = log;
        warnedNanos = loop.nanoTime();
        applier.whileWaiting(this::reportCongestion);
        applier.applyThrough(log::commitIndex,
                () -> logWriter.run(this.log::prepare, space -> {
                    replaying = null;
                    started.accept(log, space);
                }));
    }

    /// The node has no port for clients yet, so only its log can tell why it waits.
    private void reportCongestion() {
        if (replaying == null) return;
        storage.requireEnoughMemory();
        long now = loop.nanoTime();
        if (now - warnedNanos < WARNING_NANOS) return;
        warnedNanos = now;
        logger.warn("the start waits for {}; {}", storage.isFull()
                ? "free space"
                : "the storage engine, which is behind with its disk writes", status());
    }
}
