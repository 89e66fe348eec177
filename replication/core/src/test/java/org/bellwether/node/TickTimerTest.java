package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.bellwether.node.loop.Loop;
import org.junit.jupiter.api.Test;

/// The test is the timer's loop, and its time is virtual.
class TickTimerTest implements Loop {
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private long nanos;

    @Test
    void aTickThatBlocksTheLoopMakesTheNextOneLate() {
        var timer = new TickTimer(this, Duration.ofMillis(10));
        var lateMillis = new ArrayList<Long>();
        timer.listen(late -> lateMillis.add(Duration.ofNanos(late).toMillis()));
        timer.start(() -> {
            nanos += Duration.ofSeconds(1).toNanos();
            timer.scheduleIn(1);
        }, _ -> {
        });
        tasks.removeFirst().run();
        tasks.removeFirst().run();
        assertEquals(List.of(0L, 990L), lateMillis);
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
        long dueNanos = nanos + delay.toNanos();
        tasks.add(() -> {
            nanos = Math.max(nanos, dueNanos);
            task.run();
        });
    }

    @Override
    public void atEndOfTurn(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }
}
