package org.bellwether.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakDetectorFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Checks after every test class that all Netty buffers were released. Leaked buffers are found
/// only after garbage collection. So this leaks an object on purpose and waits until it is found;
/// earlier leaks are found with it.
///
/// The report says where a buffer was allocated, and with `-Dio.netty.leakDetection.level=paranoid`
/// also where it was used.
public final class NoLeaks implements AfterAllCallback {
    private static final long HANG_NANOS = Duration.ofSeconds(30).toNanos();
    private static final List<String> LOST = new CopyOnWriteArrayList<>();

    /// Netty creates one for each kind of resource ([ResourceLeakDetectorFactory]), from the class
    /// name in surefire's configuration.
    public static final class Recorder<T> extends ResourceLeakDetector<T> {
        public Recorder(Class<?> kind, int samplingInterval) {
            super(kind, samplingInterval);
        }

        /// Some factories call this constructor by reflection.
        public Recorder(Class<?> kind, int samplingInterval, long maxActive) {
            this(kind, samplingInterval);
        }

        @Override
        protected boolean needReport() {
            return true;
        }

        @Override
        protected void reportTracedLeak(String kind, String touched) {
            LOST.add(kind + touched);
        }

        @Override
        protected void reportUntracedLeak(String kind) {
            LOST.add(kind);
        }
    }

    private static final class Planted {}

    @Override
    public void afterAll(ExtensionContext tests) {
        // A detector reports each place of allocation only once.
        var planted = ResourceLeakDetectorFactory.instance()
                .newResourceLeakDetector(Planted.class, 1);
        planted.track(new Planted());
        long began = System.nanoTime();
        while (LOST.stream().noneMatch(NoLeaks::isPlanted)) {
            if (System.nanoTime() - began > HANG_NANOS)
                throw new AssertionError("the leak that was made on purpose was not found");
            System.gc();
            look(planted);
        }
        look(planted);
        var lost = LOST.stream().filter(each -> !isPlanted(each) && !isOfAnEndedLoop(each))
                .toList();
        LOST.clear();
        assertEquals(List.of(), lost, "leaked buffers");
    }

    private static boolean isPlanted(String kind) {
        return kind.contains("Planted");
    }

    /// An io_uring loop that closes may start a read that never completes.
    private static boolean isOfAnEndedLoop(String buffer) {
        return buffer.contains("IoUringIoHandler.destroy(");
    }

    /// Netty looks for leaks when it allocates something.
    private static void look(ResourceLeakDetector<Planted> planted) {
        var kept = new Planted();
        var tracker = planted.track(kept);
        if (tracker != null) tracker.close(kept);
        ByteBufAllocator.DEFAULT.directBuffer(1).release();
        ByteBufAllocator.DEFAULT.heapBuffer(1).release();
    }
}
