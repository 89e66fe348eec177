package org.bellwether.node.snapshots;

import java.time.Duration;
import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.background.TableReader;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.storage.SnapshotStorage;
import org.bellwether.storage.StorageBehindException;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Makes the tables durable, once the log has synced the entries in them.
///
/// Under load, the tables of a node with a slow disk are always ahead of its log. So a flush takes
/// its view first, and lets the log catch up with that. It occupies no thread meanwhile, because
/// scans and slow reads need the background thread.
public final class TableFlusher implements TableReader {
    private static final Duration POLL = Duration.ofMillis(10);

    private final SnapshotStorage storage;
    private final BackgroundThread background;
    private final Loop loop;
    private final NodeContext context;
    private @Nullable WaitingFlush waiting;

    private record WaitingFlush(View view, Runnable done, Consumer<Exception> failed) {}

    public TableFlusher(SnapshotStorage storage, BackgroundThread background, Loop loop,
            NodeContext context) {
        this.storage = storage;
        this.background = background;
        this.loop = loop;
        this.context = context;
    }

    /// Flushes the current state. A flush that still waits fails with a [StorageBehindException],
    /// because its view may show tables that a snapshot has replaced.
    void flush(Runnable done, Consumer<Exception> failed) {
        cancel();
        waiting = new WaitingFlush(storage.view(), done, failed);
        startWhenSynced(waiting);
    }

    /// Fails the flush that waits for the log, if there is one.
    public void cancel() {
        var earlier = waiting;
        if (earlier == null) return;
        waiting = null;
        earlier.view.close();
        earlier.failed.accept(new StorageBehindException("the stored data may have been replaced"));
    }

    private void startWhenSynced(WaitingFlush flush) {
        if (!flush.equals(waiting)) return;
        // A full log may need a compaction before it can sync, so the storage saves what it can.
        if (!storage.canFlush(flush.view) && context.logHasRoomFor(0)) {
            loop.schedule(POLL, () -> startWhenSynced(flush));
            return;
        }
        waiting = null;
        background.run(() -> {
            try (var view = flush.view) {
                return storage.flush(view);
            }
        }, _ -> flush.done.run(), flush.failed);
    }

    @Override
    public void close(Outcome outcome) {
        if (waiting != null) waiting.view.close();
        waiting = null;
    }
}
