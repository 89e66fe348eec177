package org.bellwether.node.loop;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// A loop on a plain thread, for a node without Netty. Tasks that were submitted during one
/// task count as the same turn.
public final class ThreadLoop implements Loop, AutoCloseable {
    private final ScheduledThreadPoolExecutor thread;

    public ThreadLoop(String name) {
        thread = new ScheduledThreadPoolExecutor(1,
                Thread.ofPlatform().name(name).daemon(true).factory());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.setRejectedExecutionHandler((_, _) -> {}); // Tasks after close are dropped.
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long processorNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        var _ = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        thread.execute(task);
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
