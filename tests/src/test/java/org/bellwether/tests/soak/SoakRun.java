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
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// Runs the loops of the applications, counts their progress, and prints each violation at once.
public final class SoakRun implements AutoCloseable {
    /// The longest wait for anything. It covers several faults on a busy machine.
    public static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration RETRY = Duration.ofMillis(200);
    private static final int VIOLATIONS_MAX = 50;

    private final long seed;
    private final Thread.Builder threads;
    private final long beganNanos = System.nanoTime();
    /// Commands that run in this process replace `System.out` meanwhile.
    private final PrintStream out = System.out;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final List<Thread> loops = new ArrayList<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Map<String, Long> counts = new ConcurrentSkipListMap<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    SoakRun(long seed) {
        this(seed, Thread.ofPlatform().daemon());
    }

    /// @param threads for the loops
    public SoakRun(long seed, Thread.Builder threads) {
        this.seed = seed;
        this.threads = threads;
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - beganNanos);
    }

    public Random randomFor(String name) {
        return new Random(new SplittableRandom(seed + name.hashCode()).nextLong());
    }

    /// Closes a resource with the run.
    public <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    /// Repeats a step on a thread of its own until the run stops. It must succeed again and again.
    public void repeat(String name, Duration pause, ThrowingConsumer<Random> step) {
        var random = randomFor(name);
        counts.put(name, 0L);
        loops.add(threads.name(name).start(() -> {
            do {
                check(name, () -> retry(() -> {
                    if (isStopped()) return;
                    step.accept(random);
                    counts.merge(name, 1L, Long::sum);
                }));
            } while (pause(pause));
        }));
    }

    /// Waits until each loop has completed so many more steps. A violation ends the wait, and fails.
    public void awaitSteps(int more) {
        var goals = new TreeMap<>(counts);
        goals.replaceAll((_, count) -> count + more);
        Await.within(TIMEOUT, () -> "steps of " + goals.keySet(), () -> {
            assertTrue(violations.isEmpty(), "a loop has failed");
            goals.entrySet()
                    .removeIf(goal -> counts.getOrDefault(goal.getKey(), 0L) >= goal.getValue());
            return goals.isEmpty();
        });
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
    public void awaitPatiently(Runnable wait) {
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
    public boolean check(String name, Executable task) {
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
    public boolean pause(Duration time) {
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

    public void print(String line) {
        out.printf("[%4d s] %s%n", elapsed().toSeconds(), line);
    }

    public void printProgress() {
        print(violations.size() + " violations; steps " + counts);
    }

    public void stop() throws InterruptedException {
        stopped.countDown();
        for (var loop : loops) {
            loop.join();
            check(loop.getName(), () -> assertTrue(counts.getOrDefault(loop.getName(), 0L) > 0,
                    "no step has succeeded"));
        }
    }

    public List<String> violations() {
        return List.copyOf(violations);
    }

    @Override
    public void close() {
        stopped.countDown();
        resources.forEach(resource -> check("clean-up", resource::close));
    }
}
