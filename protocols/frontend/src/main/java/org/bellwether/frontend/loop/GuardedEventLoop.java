package org.bellwether.frontend.loop;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.bellwether.frontend.connections.FatalErrors;

/// An event loop whose tasks and timers are [guarded][FatalErrors#guarded].
final class GuardedEventLoop extends SingleThreadIoEventLoop {
    GuardedEventLoop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory handlers) {
        super(parent, executor, handlers);
    }

    @Override
    public void execute(Runnable task) {
        super.execute(FatalErrors.guarded(task));
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return super.schedule(FatalErrors.guarded(task), delay, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period,
            TimeUnit unit) {
        return super.scheduleAtFixedRate(FatalErrors.guarded(task), delay, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long pause,
            TimeUnit unit) {
        return super.scheduleWithFixedDelay(FatalErrors.guarded(task), delay, pause, unit);
    }
}
