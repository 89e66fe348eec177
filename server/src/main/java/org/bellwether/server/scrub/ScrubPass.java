package org.bellwether.server.scrub;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.bellwether.log.SegmentFile;
import org.bellwether.node.integrity.ScrubTarget;
import org.bellwether.server.directory.NodeDirectory;
import org.bellwether.storage.CorruptFile;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.TableCorruption;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies a node's files and rows once, on the scrub's thread. It blocks, and reaches the node only
/// through tasks on the loop and on the disk thread.
///
/// | what is corrupt | remedy |
/// |---|---|
/// | `ballot`, `base`, `active`, the memory engine's file | it is written again from memory |
/// | a segment of the log | the tables are flushed, and the log is compacted past it |
/// | a file of RocksDB, or rows | the tables are replaced from a healthy node |
final class ScrubPass {
    private static final Logger log = LoggerFactory.getLogger(ScrubPass.class);

    /// A flush of the memory engine writes all rows.
    private static final Duration REPAIR_MAX = Duration.ofMinutes(10);
    private static final Duration POLL = Duration.ofMillis(100);

    /// The parts of a pass, in order. A restart repeats only the one that it has interrupted.
    enum Stage {
        LOG, TABLE_FILES, ROWS
    }

    private final ScrubTarget node;
    private final NodeDirectory directory;
    private final Executor loop;
    private final CountDownLatch closed;
    private final Consumer<Stage> onCorruptFile;
    private final long generation;
    private final ScrubPace pace = new ScrubPace(System::nanoTime, this::sleep);
    private @Nullable View view;

    /// Called on the loop.
    ///
    /// @param closed        ends the pass
    /// @param onCorruptFile called on the loop before the repair of a file begins
    ScrubPass(ScrubTarget node, NodeDirectory directory, Executor loop, CountDownLatch closed,
            Consumer<Stage> onCorruptFile) {
        this.node = node;
        this.directory = directory;
        this.loop = loop;
        this.closed = closed;
        this.onCorruptFile = onCorruptFile;
        this.generation = node.tablesGeneration();
    }

    /// @return false if a file stays corrupt that a snapshot would not repair
    /// @throws CancellationException if the pass must be dropped; the message says why
    boolean run(Stage stage) throws IOException {
        boolean isIntact = switch (stage) {
            case LOG -> scrubLog();
            case TABLE_FILES -> scrubTableFiles();
            case ROWS -> {
                scrubRows();
                yield true;
            }
        };
        pace.pause();
        return isIntact;
    }

    private boolean scrubLog() throws IOException {
        boolean isIntact = scrubSmallFiles();
        for (var segment : onDisk(directory.log()::segmentFiles)) {
            if (segment.findCorruption(pace::pauseIfDue) == null) continue;
            var reason = findCorruptionAgain(segment);
            if (reason == null) continue;
            reportFile(Stage.LOG, "file " + segment.name() + ": " + reason);
            long through = onDisk(() -> directory.log().retire(segment));
            if (through > 0) replaceFiles(() -> node.discardLogThrough(through));
            isIntact &= findCorruptionAgain(segment) == null;
        }
        return isIntact;
    }

    private boolean scrubSmallFiles() {
        if (onDisk(directory.log()::verifySmallFiles).isEmpty()) return true;
        var reasons = onDisk(directory.log()::verifySmallFiles);
        if (reasons.isEmpty()) return true;
        reasons.forEach(reason -> reportFile(Stage.LOG, reason));
        return onDisk(() -> {
            directory.log().rewriteSmallFiles();
            return directory.log().verifySmallFiles().isEmpty();
        });
    }

    /// Reads the segment as the log has it now. One that was removed meanwhile is not corrupt.
    private @Nullable String findCorruptionAgain(SegmentFile earlier) throws IOException {
        var segment = current(earlier);
        var reason = segment == null ? null : segment.findCorruption(pace::pauseIfDue);
        return reason == null || current(earlier) == null ? null : reason;
    }

    private @Nullable SegmentFile current(SegmentFile earlier) {
        return onDisk(directory.log()::segmentFiles).stream()
                .filter(segment -> segment.name().equals(earlier.name())).findFirst().orElse(null);
    }

    private boolean scrubTableFiles() {
        boolean needsRewrite = false;
        for (var file : directory.storage().verifyFiles(pace::pauseIfDue)) {
            needsRewrite |= file.isRewritable();
            if (!file.isRewritable() && !file.reason().contains(".sst")) {
                log.error("a restart would not find the data in {}. Unless another node is"
                        + " healthy, take a backup while this one runs", directory.dir());
            }
            if (file.isRewritable())
                reportFile(Stage.TABLE_FILES, file.reason());
            else
                report(new TableCorruption(TableCorruption.Severity.BAD_BLOCK, file.reason()));
        }
        if (!needsRewrite) return true;
        replaceFiles(node::rewriteTables);
        return directory.storage().verifyFiles(pace::pauseIfDue).stream()
                .noneMatch(CorruptFile::isRewritable);
    }

    /// Wrong rows stop the node's reads, so a second view must confirm them. A write of a wrong row
    /// does not hide it: the running checksum then subtracts what it never added.
    private void scrubRows() {
        // The release of a view can start a compaction, which would halt the node at a bad block.
        if (onLoop(node::hasCorruptTables)) return;
        var corruption = findWrongRows() == null ? null : findWrongRows();
        if (corruption != null) report(corruption);
    }

    private @Nullable TableCorruption findWrongRows() {
        try (var rows = onLoop(node::view)) {
            view = rows;
            requireGoingOn();
            var found = rows.sumRows(pace::pauseIfDue);
            var written = rows.metadata().checksum();
            return found.equals(written) ? null : TableCorruption.wrongRows(found, written);
        } catch (CorruptStorageException unreadable) {
            return TableCorruption.badBlock(unreadable);
        } finally {
            view = null;
        }
    }

    private void report(TableCorruption corruption) {
        runOnLoop(() -> node.tablesCorrupted(corruption));
    }

    private void reportFile(Stage stage, String reason) {
        log.warn("the scrub has found corruption in {}: {}", directory.dir(), reason);
        runOnLoop(() -> onCorruptFile.accept(stage));
    }

    private void replaceFiles(Runnable request) {
        runOnLoop(request);
        pace.pause();
        for (long polls = REPAIR_MAX.dividedBy(POLL); polls > 0
                && onLoop(node::isReplacingFiles); polls--)
            pace.idle(POLL);
    }

    private void sleep(long nanos) {
        try {
            if (closed.await(nanos, TimeUnit.NANOSECONDS)) throw stopping();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw stopping();
        }
        requireGoingOn();
    }

    private void requireGoingOn() {
        var open = view;
        runOnLoop(() -> {
            var shortage = open == null ? null : node.shortageFor(open);
            if (shortage != null)
                throw new CancellationException("the node is short of " + shortage);
        });
    }

    private void runOnLoop(Runnable task) {
        onLoop(() -> {
            task.run();
            return true;
        });
    }

    /// Runs a task unless the tables of this pass are gone.
    private <T> T onLoop(Callable<T> task) {
        return await(loop, () -> {
            if (!node.isReady() || node.tablesGeneration() != generation)
                throw new CancellationException("the node's data is being replaced");
            return task.call();
        });
    }

    private <T> T onDisk(Callable<T> task) {
        return await(work -> runOnLoop(() -> node.useLog(work)), task);
    }

    /// Stops waiting when the scrub is closed, because the disk may hang.
    private <T> T await(Executor executor, Callable<T> task) {
        var result = new FutureTask<>(task);
        executor.execute(result);
        while (true) {
            try {
                return result.get(1, TimeUnit.SECONDS);
            } catch (TimeoutException slow) {
                if (closed.getCount() == 0) throw stopping();
            } catch (ExecutionException failed) {
                if (failed.getCause() instanceof CancellationException dropped) throw dropped;
                throw new CompletionException(failed.getCause());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw stopping();
            }
        }
    }

    private static CancellationException stopping() {
        return new CancellationException("the node is stopping");
    }
}
