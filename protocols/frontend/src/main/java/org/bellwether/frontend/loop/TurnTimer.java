package org.bellwether.frontend.loop;

import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import org.bellwether.frontend.connections.RecentMaximum;
import org.jspecify.annotations.Nullable;

/// Measures the turns of an event loop: the time in which it handles input and then runs tasks, but not the time in
/// which it waits for input. It reads the clock four times per turn, which takes about 0.1 µs.
final class TurnTimer extends ForwardingIoHandler {
    private final RecentMaximum longest = new RecentMaximum(System.nanoTime());
    /// Null until the first turn.
    private @Nullable InputTimer input;
    private long tasksBeganNanos;

    /// @param handler waits for input and handles it
    TurnTimer(IoHandler handler) {
        super(handler);
    }

    /// The handler reports here how long it handled input.
    private record InputTimer(IoHandlerContext loop, long[] nanos) implements IoHandlerContext {
        @Override
        public boolean canBlock() {
            return loop.canBlock();
        }

        @Override
        public long delayNanos(long nowNanos) {
            return loop.delayNanos(nowNanos);
        }

        @Override
        public long deadlineNanos() {
            return loop.deadlineNanos();
        }

        @Override
        public boolean shouldReportActiveIoTime() {
            return true;
        }

        @Override
        public void reportActiveIoTime(long activeNanos) {
            nanos[0] = activeNanos;
            if (loop.shouldReportActiveIoTime()) loop.reportActiveIoTime(activeNanos);
        }
    }

    @Override
    public int run(IoHandlerContext loop) {
        var timer = input;
        if (timer == null) {
            timer = new InputTimer(loop, new long[1]);
            input = timer;
        } else {
            long now = System.nanoTime();
            longest.record(now, timer.nanos[0] + now - tasksBeganNanos);
        }
        int handled = super.run(timer);
        tasksBeganNanos = System.nanoTime();
        return handled;
    }

    /// Returns the longest turn of the last 30 to 60 seconds. Called on the loop.
    long longestNanos() {
        return longest.nanos();
    }
}
