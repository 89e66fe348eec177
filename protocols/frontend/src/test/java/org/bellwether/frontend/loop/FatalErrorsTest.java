package org.bellwether.frontend.loop;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class FatalErrorsTest {
    private final Error error = new OutOfMemoryError("unable to create native thread");
    private final EventLoops loops = EventLoops.open("failing", 1, EventLoops.Kind.NIO);
    private final BlockingQueue<Throwable> halts = new LinkedBlockingQueue<>();

    FatalErrorsTest() {
        loops.onError(halts::add);
    }

    private void fail() {
        throw error;
    }

    @AfterEach
    void close() {
        loops.close();
    }

    @Test
    void errorInATaskOrATimerHaltsTheNode() throws InterruptedException {
        loops.next().execute(this::fail);
        assertSame(error, halts.take());
        var _ = loops.next().schedule(this::fail, 1, MILLISECONDS);
        assertSame(error, halts.take());
    }

    @Test
    void errorInAThreadThatALoopHasStartedHaltsTheNode() throws InterruptedException {
        loops.next().execute(() -> {
            try (var pool = Executors.newSingleThreadExecutor()) {
                pool.execute(this::fail);
            }
        });
        assertSame(error, halts.take());
    }

    @Test
    void timerOutlivesAFailureThatLeavesNoPartDead() throws InterruptedException {
        var runs = new CountDownLatch(3);
        var _ = loops.next().scheduleAtFixedRate(() -> {
            runs.countDown();
            if (runs.getCount() == 2) throw new IllegalStateException("a bug");
            if (runs.getCount() == 1) throw new StackOverflowError("a nested request");
        }, 0, 1, MILLISECONDS);
        runs.await();
        assertEquals(List.of(), List.copyOf(halts));
    }
}
