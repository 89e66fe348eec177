package org.bellwether.resp.session;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Setting;
import org.bellwether.archive.exporting.DumpFile;
import org.bellwether.archive.exporting.SaveMark;
import org.bellwether.redis.dump.RdbFormat;

/// Runs the work on the [DumpFile] on other threads, one piece at a time. A new piece cancels the
/// running save, whose file it would replace anyway. Used on the event loop, where the futures
/// complete.
final class DumpRuns {
    private final RespNode node;
    private final Supplier<List<Bytes>> functions;
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private AtomicBoolean isLastCancelled = new AtomicBoolean();

    /// @param functions returns the code of all libraries
    DumpRuns(RespNode node, Supplier<List<Bytes>> functions) {
        this.node = node;
        this.functions = functions;
    }

    boolean isIdle() {
        return last.isDone();
    }

    /// Saves at least the writes that this node has applied by now.
    CompletableFuture<Void> save(DumpFile file, boolean isRequested) {
        var isCancelled = new AtomicBoolean();
        return run(isCancelled, () -> {
            var cluster = node.store().cluster().id().toString();
            var format = Objects.requireNonNull(
                    RdbFormat.named(node.store().settings().get(Setting.RDB_FORMAT)));
            var usage = node.usage();
            long dataBytes = usage == null ? 0 : usage.bytes();
            return Objects.requireNonNull(node.exports()).withSnapshot(functions,
                    snapshot -> file.replace(new DumpFile.Save(snapshot,
                            new SaveMark(cluster, snapshot.revision().number(), isRequested),
                            format, dataBytes, isCancelled::get)));
        });
    }

    CompletableFuture<Void> withdraw(DumpFile file) {
        var cluster = node.store().cluster().id().toString();
        return run(new AtomicBoolean(), () -> CompletableFuture.runAsync(() -> {
            try {
                file.withdraw(cluster);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }, Thread.ofPlatform().name("save").daemon()::start));
    }

    private CompletableFuture<Void> run(AtomicBoolean isCancelled,
            Supplier<CompletableFuture<Void>> work) {
        isLastCancelled.set(true);
        isLastCancelled = isCancelled;
        last = last.exceptionally(_ -> null).thenComposeAsync(_ -> work.get(), node.loop())
                .whenCompleteAsync((_, _) -> {}, node.loop());
        return last;
    }

    static Throwable rootOf(Throwable failure) {
        return failure.getCause() == null ? failure : rootOf(failure.getCause());
    }
}
