package org.bellwether.tests.fuzz;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/// Feeds inputs to a target. Each must give a result or the documented error: it fails on any other exception, if it
/// hangs, or if it allocates more memory than its size explains.
final class Fuzzer {
    private static final Duration HANG = Duration.ofSeconds(60);
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    /// One of so many inputs keeps its wrong checksums.
    private static final int UNREPAIRED_EVERY = 10;

    private final FuzzTarget target;
    private final String name;
    private volatile byte[] current = {};
    private final AtomicLong begun = new AtomicLong();

    Fuzzer(FuzzTarget target) {
        this.target = target;
        this.name = target.getClass().getSimpleName();
    }

    /// Tries new inputs until their number or the time is reached.
    ///
    /// @return a line with the numbers of inputs
    String run(long seed, int inputsMax, Duration timeMax) throws Exception {
        return watch(() -> {
            var examples = target.examples();
            for (var example : examples)
                assertTrue(accepts(example), () -> describe("refuses its example"));
            var mutator = new Mutator(seed, examples, target.words());
            long start = System.nanoTime();
            int inputs = 0;
            int accepted = 0;
            while (inputs < inputsMax && System.nanoTime() - start < timeMax.toNanos()) {
                var input = mutator.next();
                if (++inputs % UNREPAIRED_EVERY != 0) target.repair(input);
                if (accepts(input)) {
                    accepted++;
                    mutator.remember(input);
                }
            }
            var summary = "%s, seed %d: %d inputs in %d ms, %d accepted".formatted(name, seed,
                    inputs, (System.nanoTime() - start) / 1_000_000, accepted);
            // Otherwise the inputs end at a checksum, or the target hides its errors.
            assertTrue(accepted > inputs / 20 && accepted < inputs - inputs / 20, summary);
            return summary;
        });
    }

    /// Tries one input.
    void replay(byte[] input) throws Exception {
        watch(() -> accepts(input));
    }

    /// Runs the task on another thread, so that an input that hangs can be reported.
    private <T> T watch(Callable<T> task) throws Exception {
        var result = new FutureTask<>(task);
        Thread.ofPlatform().name("fuzzer").daemon().start(result);
        while (true) {
            long before = begun.get();
            try {
                return result.get(HANG.toSeconds(), TimeUnit.SECONDS);
            } catch (TimeoutException running) {
                if (begun.get() == before) throw new AssertionError(describe("hangs"), running);
            }
        }
    }

    private boolean accepts(byte[] input) {
        current = input;
        begun.incrementAndGet();
        long bytesMax = target.allocatedBytesMax(input.length);
        long bytes = 0;
        // The first attempt may load classes, which allocates too.
        for (int attempt = 0; attempt < 2; attempt++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            boolean accepted = decode(input);
            bytes = THREADS.getCurrentThreadAllocatedBytes() - before;
            if (bytes <= bytesMax) return accepted;
        }
        throw new AssertionError(describe("allocates " + bytes + " bytes for " + input.length));
    }

    private boolean decode(byte[] input) {
        try {
            return target.accepts(input);
        } catch (Exception | Error unexpected) {
            throw new AssertionError(describe("throws " + unexpected), unexpected);
        }
    }

    private String describe(String fault) {
        return "%s %s. Add this line to fuzz/failed-inputs.txt:%n%s %s".formatted(name, fault, name,
                Base64.getEncoder().encodeToString(current));
    }

    /// @param arguments class of the target, seed, number of inputs, seconds
    static void main(String[] arguments) throws Exception {
        var target = Class.forName(arguments[0]).asSubclass(FuzzTarget.class).getConstructor()
                .newInstance();
        System.out.println(new Fuzzer(target).run(Long.parseLong(arguments[1]),
                Integer.parseInt(arguments[2]), Duration.ofSeconds(Long.parseLong(arguments[3]))));
    }
}
