package org.bellwether.simulation.sockets;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.concurrent.Ticker;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.bellwether.simulation.world.FailureText;
import org.bellwether.simulation.world.SimulatedLoop;
import org.bellwether.simulation.world.World;

/// A [SimulatedLoop] as Netty sees it. It supplies the tasks, the timers and the clock of a front
/// end, and ends only with its process.
public final class SimulatedEventLoop extends AbstractScheduledEventExecutor implements EventLoop {

    /// A simulated clock advances in steps, so a timer must not wake the loop too early.
    private static final long STEP_NANOS = 3 * World.MICRO;
    private static final int TURN_TASKS_MAX = 100_000;

    private final World world;
    private final SimulatedLoop loop;
    private final Ticker ticker = new LoopTicker();
    private long wakeUpNanos = Long.MAX_VALUE;
    private long turn;
    private int turnTasks;

    public SimulatedEventLoop(World world, SimulatedLoop loop) {
        this.world = world;
        this.loop = loop;
    }

    /// Runs the event of a socket in the next turn, before that turn's tasks.
    void onSocketEvent(Runnable event) {
        loop.execute(event);
    }

    @Override
    public void execute(Runnable task) {
        turnTasks = turn == world.events() ? turnTasks + 1 : 0;
        turn = world.events();
        if (turnTasks > TURN_TASKS_MAX)
            world.violated("the tasks of a front end keep a turn from ending");
        else
            loop.atEndOfTurn(task);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return watch(super.schedule(task, delay, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period,
            TimeUnit unit) {
        return watch(super.scheduleAtFixedRate(task, delay, period, unit));
    }

    private ScheduledFuture<?> watch(ScheduledFuture<?> timer) {
        timer.addListener(done -> {
            if (!done.isSuccess() && !done.isCancelled())
                world.violated("a timer threw " + FailureText.describe(done.cause()));
        });
        wakeUpForNextTimer();
        return timer;
    }

    private void wakeUpForNextTimer() {
        long due = nextScheduledTaskDeadlineNanos();
        if (due < 0 || due >= wakeUpNanos) return;
        wakeUpNanos = due;
        loop.schedule(Duration.ofNanos(nextScheduledTaskNano() + STEP_NANOS), () -> {
            if (due != wakeUpNanos) return;
            wakeUpNanos = Long.MAX_VALUE;
            for (var task = pollScheduledTask(); task != null; task = pollScheduledTask())
                execute(task);
            execute(this::wakeUpForNextTimer);
        });
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    private final class LoopTicker implements Ticker {
        @Override
        public long initialNanoTime() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return loop.nanoTime();
        }

        @Override
        public void sleep(long delay, TimeUnit unit) {
            throw new UnsupportedOperationException("nothing on the loop may block");
        }
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return true;
    }

    @Override
    public EventLoopGroup parent() {
        return this;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(channel.newPromise());
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Override
    @SuppressWarnings("deprecation")
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    public boolean isShuttingDown() {
        return false;
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return false;
    }

    @Override
    public Future<?> terminationFuture() {
        return newPromise();
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException("the loop ends with its process");
    }

    @Override
    @SuppressWarnings("deprecation")
    public void shutdown() {
        throw new UnsupportedOperationException("the loop ends with its process");
    }
}
