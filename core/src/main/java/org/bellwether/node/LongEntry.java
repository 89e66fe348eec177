package org.bellwether.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.machine.RunningEntry;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.node.config.Slicing;
import org.bellwether.node.context.LocalState;
import org.bellwether.raft.Entry;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.RowReader;
import org.jspecify.annotations.Nullable;

/// Executes one entry on a thread of its own, so that the loop can run between its slices.
///
/// The thread computes freely, but reads the tables only while the loop waits in [#runSlice]. So the tables still have one user at
/// a time. Its changes stay in memory until the loop commits them, and readers see the state before the entry until then.
final class LongEntry implements RowReader {
    /// The thread ends if it gets no slice for so long, because its node may be gone.
    private static final Duration ABANDONED_AFTER = Duration.ofMinutes(1);

    private final RowReader tables;
    private final CommitMetadata before;
    private final Slicing slicing;
    /// Held during each read. It is fair, so that the loop gets the tables back after the running read.
    private final ReentrantLock lock = new ReentrantLock(true);
    private final Condition changed = lock.newCondition();
    /// Reads that are left in this slice; 0 while the loop runs.
    private int rowsLeft;
    private boolean isWaiting;
    private boolean isCancelled;
    /// Whether a slice has ended with the result. A look before the first slice would depend on the speed of the thread.
    private boolean isFinished;
    private @Nullable RunningEntry result;
    private @Nullable Throwable failure;

    private LongEntry(RowReader tables, Slicing slicing) {
        this.tables = tables;
        this.before = tables.metadata();
        this.slicing = slicing;
    }

    static LongEntry start(LocalState state, Slicing slicing, Entry entry) {
        var started = new LongEntry(state.storage(), slicing);
        var execution = state.machine().begin(entry.index(), entry.payload(), started,
                TurnBudget.unlimited());
        Thread.ofPlatform().name("long-entry").daemon().start(() -> started.run(execution));
        return started;
    }

    // On the loop.

    /// Lends the tables to the thread for one slice.
    ///
    /// @return the result if an earlier slice has finished it, so that the commit gets a turn of its own; otherwise null
    /// @throws TurnOverException if the execution must start again, for example because a snapshot has replaced the tables
    @Nullable
    RunningEntry runSlice() {
        if (!tables.metadata().equals(before)) throw new TurnOverException();
        lock.lock();
        try {
            if (isFinished) return result;
            rowsLeft = slicing.sliceRows();
            changed.signalAll();
            await(() -> result != null || failure != null || isWaiting && rowsLeft == 0,
                    slicing.sliceTime());
            rowsLeft = 0;
            isFinished = result != null;
            if (failure instanceof Error error) throw error;
            if (failure instanceof RuntimeException exception) throw exception;
            return null;
        } finally {
            lock.unlock();
        }
    }

    /// Ends the thread at its next read.
    void cancel() {
        update(() -> isCancelled = true);
    }

    // On the thread.

    private void run(Supplier<RunningEntry> execution) {
        try {
            var executed = execution.get();
            executed.proceed(_ -> false);
            update(() -> result = executed);
        } catch (RuntimeException | Error failed) {
            update(() -> failure = failed);
        }
    }

    @Override
    public CommitMetadata metadata() {
        return before;
    }

    @Override
    public @Nullable Versioned get(Bytes key) {
        lock.lock();
        try {
            awaitSlice();
            return tables.get(key);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public List<Bytes> expiredKeys(long deadline, int keysMax) {
        lock.lock();
        try {
            awaitSlice();
            return tables.expiredKeys(deadline, keysMax);
        } finally {
            lock.unlock();
        }
    }

    private void awaitSlice() {
        if (rowsLeft == 0) {
            isWaiting = true;
            changed.signalAll();
            await(() -> rowsLeft > 0 || isCancelled, ABANDONED_AFTER);
            isWaiting = false;
            if (rowsLeft == 0) throw new TurnOverException();
        }
        rowsLeft--;
    }

    // On both.

    private void update(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void await(BooleanSupplier isOver, Duration timeout) {
        try {
            for (long left = timeout.toNanos(); left > 0 && !isOver.getAsBoolean();)
                left = changed.awaitNanos(left);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
