package org.bellwether.node.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GuardedLoopTest {
    @Test
    void everyFailedTaskIsReported() throws Exception {
        var real = new ThreadLoop("guarded");
        try {
            var reported = new LinkedBlockingQueue<String>();
            var loop = new GuardedLoop(real, failure -> reported.add(failure.getMessage()));
            loop.execute(() -> fail("at once"));
            assertEquals("at once", reported.poll(60, TimeUnit.SECONDS));
            loop.execute(() -> loop.schedule(Duration.ofMillis(1), () -> fail("later")));
            assertEquals("later", reported.poll(60, TimeUnit.SECONDS));
            loop.execute(() -> loop.atEndOfTurn(() -> fail("at the end")));
            assertEquals("at the end", reported.poll(60, TimeUnit.SECONDS));
        } finally {
            real.close();
        }
    }

    private static void fail(String message) {
        throw new IllegalStateException(message);
    }
}
