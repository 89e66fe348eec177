package org.bellwether.server;

import io.netty.channel.IoEventLoop;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.bellwether.frontend.loop.SuspendClock;
import org.bellwether.node.loop.Loop;

/// Runs a node on a Netty event loop, together with the node's sockets.
///
/// In each iteration Netty's loop waits, handles every socket that is ready, and then runs all
/// queued tasks in order, including those that are added meanwhile. A task that is queued while
/// sockets are handled therefore runs after all input of the same iteration, and after the tasks
/// that other threads had queued by then. That is the end of the turn.
public final class NettyLoop implements Loop {
    private final IoEventLoop loop;
    private final SuspendClock clock = new SuspendClock();
    private final ArrayDeque<Runnable> endOfTurn = new ArrayDeque<>();
    private boolean endQueued;

    public NettyLoop(IoEventLoop loop) {
        this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public long processorNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        var _ = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        if (!loop.inEventLoop())
            throw new IllegalStateException("called off the event loop");
        endOfTurn.add(task);
        queueEnd();
    }

    /// Tasks that are added by these tasks run at the end of the next turn.
    private void endTurn() {
        endQueued = false;
        try {
            for (int left = endOfTurn.size(); left > 0; left--)
                endOfTurn.remove().run();
        } finally {
            if (!endOfTurn.isEmpty()) queueEnd();
        }
    }

    private void queueEnd() {
        if (endQueued) return;
        endQueued = true;
        loop.execute(this::endTurn);
    }
}
