package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// Runs the loops of the applications, counts their progress, and prints each violation at once.
final class SoakRun implements AutoCloseable {
    /// The longest wait for anything. It covers several faults on a busy machine.
    static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration RETRY = Duration.ofMillis(200);
    private static final int VIOLATIONS_MAX = 50;

    private final long seed;
    private final long beganNanos = System.nanoTime();
    /// Commands that run in this process replace `System.out` meanwhile.
    private final PrintStream out = System.out;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> loops = new ArrayList<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<String, Long> counts = new ConcurrentSkipListMap<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    SoakRun(long seed) {
        this.seed = seed;
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - beganNanos);
    }

    Random randomFor(String name) {
        return new Random(new SplittableRandom(seed + name.hashCode()).nextLong());
    }

    /// Closes a resource with the run.
    <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    /// Repeats a step on a thread of its own until the run stops. It must succeed again and again.
    void repeat(String name, Duration pause, ThrowingConsumer<Random> step) {
        var random = randomFor(name);
        counts.put(name, 0L);
        loops.add(Thread.ofPlatform().daemon().name(name).start(() -> {
            do {
                check(name, () -> retry(() -> {
                    if (isStopped()) return;
                    step.accept(random);
                    counts.merge(name, 1L, Long::sum);
                }));
            } while (pause(pause));
        }));
    }

    /// Repeats a task until it ends without an [OutageException].
    void retry(Executable task) {
        var deadline = elapsed().plus(TIMEOUT);
        while (true) {
            try {
                task.execute();
                return;
            } catch (OutageException outage) {
                if (elapsed().compareTo(deadline) > 0)
                    throw new AssertionError("no progress: " + outage, outage);
                LockSupport.parkNanos(RETRY.toNanos());
            } catch (Throwable failure) {
                throw failure instanceof AssertionError violation
                        ? violation
                        : new AssertionError(failure);
            }
        }
    }

    /// Extends a wait of the harness, which gives up after a minute, to [#TIMEOUT].
    void awaitPatiently(Runnable wait) {
        retry(() -> {
            try {
                wait.run();
            } catch (AssertionError failed) {
                if (!String.valueOf(failed.getMessage()).startsWith("timed out waiting"))
                    throw failed;
                throw new OutageException(failed.toString());
            }
        });
    }

    /// Records a failure of the task as a violation, and returns whether there was none.
    boolean check(String name, Executable task) {
        try {
            task.execute();
            return true;
        } catch (Throwable failure) {
            violations.add(name + ": " + failure);
            print("VIOLATION in " + name + ": " + failure);
            if (failure.getCause() != null) failure.getCause().printStackTrace(out);
            if (violations.size() >= VIOLATIONS_MAX) stopped.countDown();
            return false;
        }
    }

    /// Returns false as soon as the run has stopped.
    boolean pause(Duration time) {
        try {
            return !stopped.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    boolean isStopped() {
        return stopped.getCount() == 0;
    }

    void print(String line) {
        out.printf("[soak %4d s] %s%n", elapsed().toSeconds(), line);
    }

    void printProgress() {
        print(violations.size() + " violations; steps " + counts);
    }

    void stop() throws InterruptedException {
        stopped.countDown();
        for (var loop : loops) {
            loop.join();
            check(loop.getName(), () -> assertTrue(counts.getOrDefault(loop.getName(), 0L) > 0,
                    "no step has succeeded"));
        }
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    @Override
    public void close() {
        stopped.countDown();
        resources.forEach(resource -> check("clean-up", resource::close));
    }
}
