package org.bellwether.node.scans;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.machine.RemovalSize;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.loop.Loop;
import org.bellwether.raft.Raft;
import org.bellwether.storage.RowStorage;
import org.jspecify.annotations.Nullable;

/// Finds the rows that `FLUSHDB` has left behind, in the background, so that the leader can name them in the entries that
/// remove expired keys. The state machine checks each named row again, so an outdated name does no harm.
public final class FlushedKeys {

    /// Enough for a few entries, because the background thread also has other tasks.
    private static final int SLICE_KEYS = 4 * Limits.DUE_KEYS_MAX;
    /// The first scan of tables in memory sorts their rows, so a view is used for many slices.
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
    /// An open view keeps all rows that have changed since.
    private static final long AGE_NANOS = Duration.ofSeconds(30).toNanos();

    private final Supplier<KeyView> views;
    private final RowStorage storage;
    private final BackgroundThread background;
    private final Loop loop;
    private final Deque<Bytes> found = new ArrayDeque<>();
    private @Nullable KeyView view;
    private long openedNanos;
    /// The last row that was found; null if the next slice is the first.
    private @Nullable Bytes last;
    private boolean isReading;

    public FlushedKeys(Supplier<KeyView> views, RowStorage storage, BackgroundThread background,
            Loop loop) {
        this.views = views;
        this.storage = storage;
        this.background = background;
        this.loop = loop;
        this.openedNanos = loop.nanoTime() - PAUSE_NANOS;
    }

    /// Returns some row keys that are found already, and looks for more. A row that stays is found again by the next pass.
    public List<Bytes> take(int countMax) {
        var taken = new ArrayList<Bytes>();
        var size = new RemovalSize(storage);
        while (taken.size() < countMax && !found.isEmpty() && size.add(found.getFirst()))
            taken.add(found.removeFirst());
        // A new pass waits until the rows of the last one are removed.
        boolean needsMore = last == null
                ? taken.isEmpty() && found.isEmpty()
                : found.size() < SLICE_KEYS;
        if (needsMore && !isReading) readSlice();
        return taken;
    }

    /// Lets the next pass begin at once, because writes need the space.
    public void skipPause() {
        if (view == null) openedNanos = loop.nanoTime() - PAUSE_NANOS;
    }

    private void readSlice() {
        if (view == null) {
            if (loop.nanoTime() - openedNanos < PAUSE_NANOS) return;
            openedNanos = loop.nanoTime();
            view = views.get();
        }
        var source = view;
        var after = last;
        isReading = true;
        background.read(() -> source.flushedRows(after, SLICE_KEYS),
                rowKeys -> onSlice(source, rowKeys), _ -> onSlice(source, List.of()));
    }

    @SuppressWarnings("ReferenceEquality")
    private void onSlice(KeyView source, List<Bytes> rowKeys) {
        isReading = false;
        if (source != view) return;
        found.addAll(rowKeys);
        last = rowKeys.size() < SLICE_KEYS ? null : rowKeys.getLast();
        if (last == null) closeView();
    }

    public void onHeartbeat(Raft raft, long nowNanos) {
        if (isReading) return;
        if (!raft.leads())
            close();
        else if (nowNanos - openedNanos > AGE_NANOS || storage.isCongested())
            closeView();
    }

    /// Forgets the search: this node does not lead, is closing, or has other tables.
    public void close() {
        closeView();
        found.clear();
        last = null;
    }

    private void closeView() {
        if (view != null) view.close();
        view = null;
    }
}
