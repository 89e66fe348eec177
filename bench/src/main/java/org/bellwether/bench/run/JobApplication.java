package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The producer and the worker of a job library on one system. They use different replicas of
/// Bellwether.
///
/// A program in `bench/jobs` gets `add` or `work`, and a URL. The producer enqueues a job for each
/// line of its input, and the job prints `done` and that line.
final class JobApplication {
    private static final Duration HANG = Duration.ofMinutes(1);
    private static final String DONE = "done ";

    private final Process producer;
    private final Process worker;
    private final Set<String> unfinished = new HashSet<>();
    private long added;

    JobApplication(Launcher launcher, List<?> program, ServerGroup servers) throws IOException {
        producer = launcher.startPiped(program, "add", "redis://127.0.0.1:" + servers.portOf(1));
        worker = launcher.startPiped(program, "work", "redis://127.0.0.1:" + servers.portOf(2));
    }

    /// Keeps this number of jobs in flight, and then waits for all of them.
    Load.Speed run(int jobs, Duration time) throws IOException {
        // A read from a pipe has no timeout, so a lost job ends the worker.
        var watchdog = CompletableFuture.runAsync(worker::destroy, CompletableFuture
                .delayedExecutor(time.plus(HANG).toSeconds(), TimeUnit.SECONDS));
        long before = added;
        long began = System.nanoTime();
        while (System.nanoTime() - began < time.toNanos()) {
            add();
            awaitFewerThan(jobs);
        }
        awaitFewerThan(1);
        watchdog.cancel(false);
        return new Load.Speed(added - before, (added - before) * 1e9 / (System.nanoTime() - began),
                Double.NaN);
    }

    private void add() throws IOException {
        var job = Long.toString(added++);
        unfinished.add(job);
        producer.outputWriter(UTF_8).append(job).append('\n').flush();
    }

    private void awaitFewerThan(int jobs) throws IOException {
        while (unfinished.size() >= jobs) {
            var line = worker.inputReader(UTF_8).readLine();
            if (line == null) throw new EOFException("the worker has not run " + unfinished);
            if (!line.startsWith(DONE))
                System.err.println(line);
            else if (!unfinished.remove(line.substring(DONE.length())))
                throw new IllegalStateException("a job has run twice: " + line);
        }
    }
}
