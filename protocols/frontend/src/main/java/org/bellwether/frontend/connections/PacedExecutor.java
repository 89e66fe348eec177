package org.bellwether.frontend.connections;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Runs tasks on an event loop in their order, for a limited time in each turn. It can be called on
/// any thread. Callers queue only a few tasks for each connection, which bounds the queue.
public final class PacedExecutor implements Executor {
    private static final AttributeKey<Map<EventLoop, PacedExecutor>> HANDSHAKES = AttributeKey
            .valueOf(PacedExecutor.class, "handshakes");
    private static final Duration HANDSHAKES_TURN = Duration.ofMillis(10);

    private final EventLoop loop;
    private final long turnNanos;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> urgentTasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /// @param turn after this time, the loop looks at its sockets and timers
    PacedExecutor(EventLoop loop, Duration turn) {
        this.loop = loop;
        this.turnNanos = turn.toNanos();
    }

    /// Returns the executor for the TLS handshakes of one port on one loop. Each port has its own,
    /// so that a health check does not wait behind thousands of Redis clients.
    public static PacedExecutor ofHandshakes(Channel listening, EventLoop loop) {
        var byLoop = listening.attr(HANDSHAKES);
        byLoop.setIfAbsent(new ConcurrentHashMap<>());
        return byLoop.get().computeIfAbsent(loop, _ -> new PacedExecutor(loop, HANDSHAKES_TURN));
    }

    @Override
    public void execute(Runnable task) {
        add(task, tasks);
    }

    /// Runs a task before those that [#execute] has queued.
    public void executeFirst(Runnable task) {
        add(task, urgentTasks);
    }

    private void add(Runnable task, Queue<Runnable> queue) {
        queue.add(task);
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true))
            loop.execute(this::runTurn);
    }

    /// Netty runs tasks for as long as there are any, before it looks at a socket. So the next turn
    /// begins by a timer, or busy clients would keep the loop from its peers.
    private void runTurn() {
        if (isEmpty()) {
            isScheduled.set(false);
            if (isEmpty() || !isScheduled.compareAndSet(false, true)) return;
        }
        var _ = loop.schedule(this::runTurn, 0, TimeUnit.NANOSECONDS);
        long began = loop.ticker().nanoTime();
        for (var task = poll(); task != null; task = poll()) {
            task.run();
            if (loop.ticker().nanoTime() - began > turnNanos) return;
        }
    }

    private boolean isEmpty() {
        return urgentTasks.isEmpty() && tasks.isEmpty();
    }

    private @Nullable Runnable poll() {
        var urgent = urgentTasks.poll();
        return urgent != null ? urgent : tasks.poll();
    }
}
