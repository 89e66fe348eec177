package org.bellwether.node.scans;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.machine.LoopAccess;
import org.bellwether.machine.tree.TurnOverException;
import org.bellwether.node.loop.Loop;
import org.jspecify.annotations.Nullable;

/// Connects one read-only script on its thread with the event loop, which limits its time and can stop
/// it.
final class ScriptWatch implements LoopAccess {
    private static final long POLL_MILLIS = 100;

    private final Loop loop;
    private final Thread loopThread = Thread.currentThread();
    private final Duration timeMax;
    private final long beganNanos;
    private volatile @Nullable Outcome end;

    /// Called on the loop.
    ScriptWatch(Loop loop, Duration timeMax) {
        this.loop = loop;
        this.timeMax = timeMax;
        this.beganNanos = loop.nanoTime();
    }

    void stop(Outcome outcome) {
        if (end == null) end = outcome;
    }

    /// Returns the outcome of a script that was stopped; otherwise null.
    @Nullable
    Outcome end() {
        return end;
    }

    /// Whether the script must stop. Called by any thread.
    boolean isOver() {
        long millis = Duration.ofNanos(loop.nanoTime() - beganNanos).toMillis();
        if (millis > timeMax.toMillis()) {
            stop(new Outcome.Refused(
                    new Refusal.OverLimit("script", millis, timeMax.toMillis(), "ms")));
        }
        return end != null;
    }

    /// A simulation has one thread for both.
    @Override
    public <T extends @Nullable Object> T withLoop(Supplier<T> task) {
        if (Thread.currentThread().equals(loopThread)) return task.get();
        var result = CompletableFuture.supplyAsync(task, loop);
        while (!isOver()) {
            try {
                return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException stillBusy) {
                // A node that has stopped runs no further task.
            } catch (ExecutionException failed) {
                if (failed.getCause() instanceof Error broken) throw broken;
                throw (RuntimeException) Objects.requireNonNull(failed.getCause());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        throw new TurnOverException();
    }
}
