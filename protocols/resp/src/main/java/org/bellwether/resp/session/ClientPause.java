package org.bellwether.resp.session;

import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state of `CLIENT PAUSE` on this node. Requests that it holds back stay in their connections.
public final class ClientPause {

    private static final long CHECK_MILLIS = 10;

    private final ScheduledExecutorService loop;
    private final Supplier<List<SessionConnection>> connections;
    /// Null unless clients are paused.
    private @Nullable ScheduledFuture<?> end;
    private boolean holdsReads;

    ClientPause(ScheduledExecutorService loop, Supplier<List<SessionConnection>> connections) {
        this.loop = loop;
        this.connections = connections;
    }

    /// As in Redis, a second pause keeps the later end and the stricter mode.
    public void begin(long millis, boolean onlyWrites) {
        holdsReads |= !onlyWrites;
        if (end != null && end.getDelay(TimeUnit.MILLISECONDS) >= millis) return;
        if (end != null) end.cancel(false);
        end = loop.schedule(this::end, millis, TimeUnit.MILLISECONDS);
    }

    /// Runs a task once the writes from before the pause have their outcomes, or the pause ends. A
    /// copy of the data that is made earlier would lack writes that are acknowledged afterwards.
    public void afterStartedWrites(Runnable task) {
        after(connections.get().stream().map(SessionConnection::watchRunningWrites).toList(), task);
    }

    private void after(List<BooleanSupplier> writes, Runnable task) {
        if (isActive() && writes.stream().anyMatch(BooleanSupplier::getAsBoolean)) {
            var _ = loop.schedule(() -> after(writes, task), CHECK_MILLIS,
                    TimeUnit.MILLISECONDS);
        } else {
            task.run();
        }
    }

    public void end() {
        if (end == null) return;
        end.cancel(false);
        end = null;
        holdsReads = false;
        connections.get().forEach(SessionConnection::activate);
    }

    public boolean isActive() {
        return end != null;
    }

    /// Whether the pause holds back all requests, and not only writes.
    public boolean holdsReads() {
        return holdsReads;
    }
}
