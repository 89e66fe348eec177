package org.bellwether.node.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import org.bellwether.disk.Disk.DiskFullException;
import org.bellwether.log.Runway;
import org.bellwether.node.loop.Loop;
import org.bellwether.raft.Envelope;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Synced;
import org.jspecify.annotations.Nullable;

/// The batches that use one [Runway]. Each is written and synced on a thread of its own, and they
/// *land* in order: none is reported before those ahead of it, or behind one that has failed. Used on
/// the loop.
final class Flights {
    private final Runway runway;
    private final List<Executor> lanes;
    private final Loop loop;
    private final Listener listener;
    /// Those that have not landed, the oldest first.
    private final Deque<Batch> batches = new ArrayDeque<>();
    /// One bit for each lane that is in use.
    private int runningLanes;
    private @Nullable Throwable failure;

    interface Listener {
        /// The batch still counts during this call, so that no new message overtakes its promises.
        void landed(Synced synced, List<Envelope> promises, long beganNanos);

        /// Called after each flight that has ended in any way.
        void ended();

        /// Not called for a full disk.
        void failed(Throwable failure);
    }

    private static final class Batch {
        final Runway.Flight flight;
        final List<Envelope> promises;
        final long beganNanos;
        /// Set on the lane, before the loop is told.
        @Nullable
        Throwable failure;
        boolean isSynced;

        Batch(Runway.Flight flight, List<Envelope> promises, long beganNanos) {
            this.flight = flight;
            this.promises = promises;
            this.beganNanos = beganNanos;
        }

        void attempt(DiskTask step) {
            try {
                if (failure == null) step.run();
            } catch (Throwable failed) {
                failure = failed;
            }
        }
    }

    Flights(Runway runway, List<Executor> lanes, Loop loop, Listener listener) {
        this.runway = runway;
        this.lanes = lanes;
        this.loop = loop;
        this.listener = listener;
    }

    /// @param promises is kept
    /// @return null if the groups cannot fly
    Runway.@Nullable Flight begin(List<Persist> groups, List<Envelope> promises) {
        // The lowest lane has the warmest thread.
        int lane = Integer.numberOfTrailingZeros(~runningLanes);
        var flight = runway.begin(groups, lane, batches.isEmpty());
        if (flight == null) return null;
        var batch = new Batch(flight, promises, loop.nanoTime());
        batches.add(batch);
        runningLanes |= 1 << lane;
        // Two tasks, so that a simulated disk can lose power between write and sync.
        lanes.get(lane).execute(() -> batch.attempt(flight::write));
        lanes.get(lane).execute(() -> {
            batch.attempt(flight::sync);
            loop.execute(() -> onEnded(batch, lane));
        });
        return flight;
    }

    private void onEnded(Batch batch, int lane) {
        var failed = batch.failure;
        batch.isSynced = failed == null;
        if (failed != null && isUsable()) failure = failed;
        try {
            if (failed != null && !(failed instanceof DiskFullException)) listener.failed(failed);
            while (isUsable() && !batches.isEmpty() && batches.getFirst().isSynced) {
                var first = batches.getFirst();
                listener.landed(runway.land(first.flight), first.promises, first.beganNanos);
                batches.removeFirst();
            }
        } finally {
            // A node that halts must still close its log.
            runningLanes &= ~(1 << lane);
            listener.ended();
        }
    }

    private boolean isUsable() {
        return failure == null || failure instanceof DiskFullException;
    }

    /// Lets messages leave with the newest batch.
    void holdBack(List<Envelope> promises) {
        batches.getLast().promises.addAll(promises);
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    boolean areRunning() {
        return runningLanes != 0;
    }

    boolean hasFreeLane() {
        return batches.size() < lanes.size();
    }

    boolean hasFailed() {
        return failure != null;
    }

    long oldestNanos() {
        return batches.getFirst().beganNanos;
    }

    long newestNanos() {
        return batches.getLast().beganNanos;
    }

    /// Returns the promises of the batches that a full disk has kept from landing, or null if there is
    /// no such batch.
    @Nullable
    List<Envelope> blockedPromises() {
        if (!(failure instanceof DiskFullException)) return null;
        var promises = new ArrayList<Envelope>();
        batches.forEach(batch -> promises.addAll(batch.promises));
        return promises;
    }

    /// Called on the disk thread, once none is running.
    void handBack() {
        runway.handBack(failure);
    }
}
