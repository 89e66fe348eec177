package org.bellwether.node.state;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.requests.PendingRead;
import org.jspecify.annotations.Nullable;

/// Reads pages of keys, in order, in the background. Tables in memory are not sorted, and the first
/// page of a view sorts all its keys. So a scan continues in the same view for as long as that
/// exists, and a new scan creates a new view that all then share. If the view changed in between,
/// the scan still finds its place by the last key.
final class KeyScans {
    /// An open view keeps all rows that have changed since.
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long AGE_NANOS = Duration.ofSeconds(60).toNanos();
    private static final int WAITING_MAX = 64;
    private static final Outcome TIMEOUT = new Outcome.Overloaded(Busy.NOT_READY,
            "this node has not read the keys in time");

    private final Supplier<KeyView> views;
    private final BackgroundThread background;
    private final Loop loop;
    private @Nullable Shared sharedView;
    private final Set<PendingRead> waiting = new LinkedHashSet<>();
    /// Scans in the background, including those whose caller has timed out.
    private int reading;

    /// A view, with the number of scans that use it.
    private static final class Shared {
        final KeyView view;
        final long madeNanos;
        long usedNanos;
        int readers;
        boolean dropped;

        Shared(KeyView view, long nowNanos) {
            this.view = view;
            this.madeNanos = nowNanos;
            this.usedNanos = nowNanos;
        }

        void closeIfUnused() {
            if (dropped && readers == 0) view.close();
        }
    }

    KeyScans(Supplier<KeyView> views, BackgroundThread background, Loop loop) {
        this.views = views;
        this.background = background;
        this.loop = loop;
    }

    void read(Read.Scan scan, PendingRead read) {
        read(scan.after() == null, view -> view.page(scan), read);
    }

    void read(Read.ScanDatabase scan, PendingRead read) {
        read(scan.scan().after() == null, view -> view.page(scan), read);
    }

    private void read(boolean isFirstPage, Function<KeyView, Result> pages, PendingRead read) {
        if (reading == WAITING_MAX) {
            read.answer(new Outcome.Overloaded(Busy.FULL, reading + " scans are waiting"));
            return;
        }
        waiting.add(read);
        var from = isFirstPage || sharedView == null ? newView() : sharedView;
        from.usedNanos = loop.nanoTime();
        from.readers++;
        reading++;
        background.read(() -> pages.apply(from.view), page -> {
            done(from);
            answer(read, new Outcome.Applied(page, from.view.rows().revision()));
        }, why -> {
            done(from);
            answer(read, new Outcome.Overloaded(Busy.NOT_READY, why));
        });
    }

    private void answer(PendingRead read, Outcome outcome) {
        if (waiting.remove(read)) read.answer(outcome);
    }

    private Shared newView() {
        dropView();
        var made = new Shared(views.get(), loop.nanoTime());
        sharedView = made;
        return made;
    }

    private void done(Shared from) {
        reading--;
        from.readers--;
        from.closeIfUnused();
    }

    void onHeartbeat(long nowNanos) {
        for (var read : List.copyOf(waiting)) {
            if (read.isOverdue(nowNanos)) answer(read, TIMEOUT);
        }
        if (sharedView == null) return;
        if (nowNanos - sharedView.usedNanos > IDLE_NANOS
                || nowNanos - sharedView.madeNanos > AGE_NANOS)
            dropView();
    }

    /// @param outcome for the callers that wait
    void close(Outcome outcome) {
        dropView();
        for (var read : List.copyOf(waiting))
            answer(read, outcome);
    }

    /// Called when the tables were replaced, and before a new view.
    void dropView() {
        var old = sharedView;
        if (old == null) return;
        sharedView = null;
        old.dropped = true;
        old.closeIfUnused();
    }
}
