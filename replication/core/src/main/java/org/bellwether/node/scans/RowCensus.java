package org.bellwether.node.scans;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.machine.RunningTotals;
import org.bellwether.machine.keyspace.RowTotals;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.loop.Loop;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Counts the rows of the tables once, in the background, when their [totals][RunningTotals] are
/// first wanted.
public final class RowCensus {
    private static final int SLICE_ROWS = 8_192;
    private static final int SLICE_BYTES = 4 * 1024 * 1024;
    /// Leaves most of the processor and the disk to clients.
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final LocalState state;
    private final BackgroundThread background;
    private final Loop loop;
    /// Null unless a count is under way.
    private @Nullable Count count;
    private long retryNanos;

    private record Count(View view, RowTotals totals, Consumer<RowTotals> done) {}

    public RowCensus(LocalState state, BackgroundThread background, Loop loop) {
        this.state = state;
        this.background = background;
        this.loop = loop;
        this.retryNanos = loop.nanoTime();
    }

    /// Returns null until the rows are counted.
    public @Nullable RowTotals totals() {
        var running = state.machine().totals();
        if (running.get() != null || count != null || loop.nanoTime() - retryNanos < 0)
            return running.get();
        var done = running.beginCount();
        if (state.storage().metadata().keys() == 0) {
            done.accept(new RowTotals());
        } else {
            count = new Count(state.storage().view(), new RowTotals(), done);
            countFrom(count, Bytes.EMPTY);
        }
        return running.get();
    }

    private void countFrom(Count running, Bytes from) {
        if (!running.equals(count)) return;
        background.run(() -> Optional.ofNullable(countSlice(running, from)), next -> {
            if (!running.equals(count)) return;
            if (next.isPresent()) {
                loop.schedule(PAUSE, () -> countFrom(running, next.get()));
            } else {
                running.done.accept(running.totals);
                close();
            }
        }, _ -> {
            // Corruption shows when a client or a comparison of the tables reads that row.
            if (running.equals(count)) close();
            retryNanos = loop.nanoTime() + RETRY.toNanos();
        });
    }

    private static @Nullable Bytes countSlice(Count running, Bytes from) {
        long endBytes = running.totals.bytes() + SLICE_BYTES;
        int[] rows = {0};
        return running.view.scan(from, (rowKey, row) -> {
            running.totals.add(rowKey, row);
            return ++rows[0] < SLICE_ROWS && running.totals.bytes() < endBytes;
        });
    }

    /// Gives up a count, because the node closes or has other tables.
    public void close() {
        if (count != null) count.view.close();
        count = null;
    }
}
