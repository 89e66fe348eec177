package org.bellwether.resp.connection;

import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.bellwether.redis.command.CommandFlag;
import org.jspecify.annotations.Nullable;

/// The state of `CLIENT PAUSE` on this node. Requests that it holds back stay in their connections.
public final class ClientPause {

    private static final long CHECK_MILLIS = 10;

    private final ScheduledExecutorService loop;
    private final Supplier<List<RespConnection>> connections;
    /// Null unless clients are paused.
    private @Nullable ScheduledFuture<?> end;
    private boolean holdsReads;

    ClientPause(ScheduledExecutorService loop, Supplier<List<RespConnection>> connections) {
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
        after(connections.get().stream().flatMap(RespConnection::runningWrites).toList(), task);
    }

    private void after(List<RespRequest> writes, Runnable task) {
        if (isActive() && writes.stream().anyMatch(each -> each.isWanted() && !each.isAnswered()
                && each.connection().store().mayHave(each))) {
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
        connections.get().forEach(RespConnection::activate);
    }

    boolean isActive() {
        return end != null;
    }

    /// An operator can always log in and end the pause.
    boolean holds(@Nullable RespRequest request) {
        if (end == null || request == null) return false;
        var command = request.command();
        if (command == null || command.is(CommandFlag.NO_AUTH)
                || command.name().equals("client|unpause"))
            return false;
        var multi = request.session().multi();
        return holdsReads || (request.isExec()
                ? writes(multi)
                : !multi.isOpen() && writes(request));
    }

    static boolean writes(QueuedTransaction transaction) {
        for (var each : transaction.queued())
            if (writes(each)) return true;
        return false;
    }

    private static boolean writes(RespRequest request) {
        return request.runsAsWrite() || request.mayWrite() || request.publishes();
    }
}
