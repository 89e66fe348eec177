package org.bellwether.resp.connection;

import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.bellwether.redis.command.CommandFlag;
import org.jspecify.annotations.Nullable;

/// The state of `CLIENT PAUSE` on this node. Requests that it holds back stay in their connections.
public final class ClientPause {
    private static final Set<String> PUBLISHING = Set.of("publish", "spublish");

    private final ScheduledExecutorService loop;
    private final Runnable resume;
    /// Null unless clients are paused.
    private @Nullable ScheduledFuture<?> end;
    private boolean holdsReads;

    /// @param resume lets all connections start their requests
    ClientPause(ScheduledExecutorService loop, Runnable resume) {
        this.loop = loop;
        this.resume = resume;
    }

    /// As in Redis, a second pause keeps the later end and the stricter mode.
    public void begin(long millis, boolean onlyWrites) {
        holdsReads |= !onlyWrites;
        if (end != null && end.getDelay(TimeUnit.MILLISECONDS) >= millis) return;
        if (end != null) end.cancel(false);
        end = loop.schedule(this::end, millis, TimeUnit.MILLISECONDS);
    }

    public void end() {
        if (end == null) return;
        end.cancel(false);
        end = null;
        holdsReads = false;
        resume.run();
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
                ? multi.queued().stream().anyMatch(ClientPause::writes)
                : !multi.isOpen() && writes(request));
    }

    private static boolean writes(RespRequest request) {
        return request.runsAsWrite() || request.mayWrite() || PUBLISHING.contains(request.name());
    }
}
