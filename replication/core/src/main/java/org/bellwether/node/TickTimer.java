package org.bellwether.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.bellwether.node.loop.Loop;

/// Times the ticks of a node, and lets an idle node sleep through some of them.
///
/// Such *slept* ticks are counted afterwards, but before the next request or message takes effect.
/// So timeouts are as long as on a node that is awake. Only the ticks of a planned sleep are made
/// up for: a node that is paused or overloaded misses ticks, and does not blame its peers for
/// that time.
final class TickTimer {
    private final Loop loop;
    private final long tickNanos;
    private final List<LongConsumer> listeners = new ArrayList<>();
    private LongConsumer countSlept = _ -> {
    };
    private Runnable tick = () -> {
    };

    private long lastTickNanos;
    /// The ticks before the scheduled one that are not counted yet.
    private int ticksToSleep;
    /// Identifies the timer that is in effect, because a loop cannot cancel one.
    private long timerNumber;
    private boolean wasBusy;
    private boolean wasLate;

    TickTimer(Loop loop, Duration tick) {
        this.loop = loop;
        this.tickNanos = tick.toNanos();
    }

    /// @param onTick  calls [#scheduleIn], unless the ticks must end
    /// @param onSlept receives the time at which a slept tick was due
    void start(Runnable onTick, LongConsumer onSlept) {
        tick = onTick;
        countSlept = onSlept;
        lastTickNanos = loop.nanoTime();
        scheduleIn(1);
    }

    /// See [Node#onTick].
    void listen(LongConsumer listener) {
        listeners.add(listener);
    }

    /// Sets the timer to this many ticks after the start of the running one. So a tick that blocks
    /// the loop makes the next one late, which the listeners see.
    void scheduleIn(int ticks) {
        schedule(ticks, loop.nanoTime());
    }

    private void schedule(int ticks, long nowNanos) {
        ticksToSleep = ticks - 1;
        long number = ++timerNumber;
        long dueNanos = lastTickNanos + ticks * tickNanos;
        loop.schedule(Duration.ofNanos(Math.max(0, dueNanos - nowNanos)), () -> {
            if (number == timerNumber) fire(dueNanos);
        });
    }

    private void fire(long dueNanos) {
        countUntil(dueNanos);
        lastTickNanos = loop.nanoTime();
        long lateNanos = Math.max(0, lastTickNanos - dueNanos);
        wasLate |= lateNanos >= tickNanos;
        tick.run();
        for (var listener : listeners)
            listener.accept(lateNanos);
    }

    /// Counts the ticks that the node has slept through so far.
    void catchUp() {
        if (ticksToSleep > 0) countUntil(loop.nanoTime());
    }

    private void countUntil(long nanos) {
        while (ticksToSleep > 0 && nanos - lastTickNanos >= tickNanos) {
            ticksToSleep--;
            lastTickNanos += tickNanos;
            countSlept.accept(lastTickNanos);
        }
    }

    /// Ends the sleep, because the node has work. Any part may call this, so the slept ticks are
    /// counted only at the end of the turn.
    void wake() {
        if (wasBusy) return;
        wasBusy = true;
        if (ticksToSleep == 0) return;
        long now = loop.nanoTime();
        schedule(Math.clamp((now - lastTickNanos) / tickNanos, 0, ticksToSleep) + 1, now);
        loop.atEndOfTurn(this::catchUp);
    }

    /// Returns whether a tick was late since the last call.
    boolean takeWasLate() {
        boolean result = wasLate;
        wasLate = false;
        return result;
    }

    /// Returns whether the node had work since the last call.
    boolean takeWasBusy() {
        boolean result = wasBusy;
        wasBusy = false;
        return result;
    }
}
