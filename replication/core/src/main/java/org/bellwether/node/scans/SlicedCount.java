package org.bellwether.node.scans;

import java.time.Duration;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.loop.Loop;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Runs one count of a view at a time, in slices on the background thread.
final class SlicedCount {
    static final int SLICE_ROWS = 8_192;
    static final int SLICE_BYTES = 4 * 1024 * 1024;
    /// Leaves most of the processor and the disk to clients.
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final BackgroundThread background;
    private final Loop loop;
    /// Null unless a count is under way.
    private @Nullable Running running;
    private long retryNanos;

    interface Task {
        /// Counts the next slice. It may block.
        ///
        /// @return false if that was the last one
        boolean countSlice(View view);

        /// Called on the loop after each slice.
        void onSlice(boolean isLast);

        /// Called on the loop if the count ends early.
        default void onAbandoned() {}
    }

    private record Running(View view, Task task) {}

    SlicedCount(BackgroundThread background, Loop loop) {
        this.background = background;
        this.loop = loop;
        this.retryNanos = loop.nanoTime();
    }

    boolean mayBegin() {
        return running == null && loop.nanoTime() - retryNanos >= 0;
    }

    /// @param view is closed at the end
    void begin(View view, Task task) {
        running = new Running(view, task);
        proceed(running);
    }

    private void proceed(Running count) {
        if (!count.equals(running)) return;
        background.run(() -> count.task.countSlice(count.view), goesOn -> {
            if (!count.equals(running)) return;
            count.task.onSlice(!goesOn);
            if (goesOn) {
                loop.schedule(PAUSE, () -> proceed(count));
            } else {
                count.view.close();
                running = null;
            }
        }, _ -> {
            // Corruption shows when a client or a comparison of the tables reads that row.
            if (count.equals(running)) abandon();
            retryNanos = loop.nanoTime() + RETRY.toNanos();
        });
    }

    void abandon() {
        if (running == null) return;
        running.view.close();
        running.task.onAbandoned();
        running = null;
    }
}
