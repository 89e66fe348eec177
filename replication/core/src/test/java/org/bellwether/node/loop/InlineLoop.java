package org.bellwether.node.loop;

import java.time.Duration;

/// Runs each task at once. The test sets the clock, and must not cause delayed tasks.
public class InlineLoop implements Loop {
    public long nanos;

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public long processorNanos() {
        return 0;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        throw new AssertionError("unexpected delayed task");
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        throw new AssertionError("unexpected task for the end of the turn");
    }
}
