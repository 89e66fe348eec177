package org.bellwether.bench.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// The producers and workers of one queue. An error reply ends the run, and so does a job that is
/// lost, repeated or corrupt.
final class BacklogClients implements AutoCloseable {
    static final String QUEUE = "queue:default";
    /// The jobs in one `LPUSH`, and in one pipeline of `RPOP`.
    private static final int BATCH_JOBS = 100;
    private static final int CONNECTIONS = 10;

    private final List<RedisLine> lines = new ArrayList<>();
    private final AtomicInteger added = new AtomicInteger();
    private final BitSet arrived = new BitSet();

    /// @param longest the latency of the slowest batch, from its planned time
    record Stage(long jobs, Duration time, Duration longest) {
        static final Stage NONE = new Stage(0, Duration.ZERO, Duration.ZERO);

        double jobsPerSecond() {
            return jobs * 1e9 / time.toNanos();
        }

        Stage orFaster(Stage other) {
            return other.jobsPerSecond() > jobsPerSecond() ? other : this;
        }

        Stage plus(Stage other) {
            return new Stage(jobs + other.jobs, time.plus(other.time),
                    Collections.max(List.of(longest, other.longest)));
        }
    }

    private interface JobBatch {
        void exchange(RedisLine line) throws IOException;
    }

    private interface BatchSchedule {
        /// Waits until the next batch is due, and returns that time. Empty after the last batch.
        OptionalLong awaitNext();
    }

    /// @param nodes the connections are spread over this number of nodes, beginning with the leader
    BacklogClients(ServerGroup servers, int nodes) throws IOException {
        for (int i = 0; i < CONNECTIONS; i++)
            lines.add(servers.connect(i % nodes));
    }

    /// Rounds the jobs up to whole batches, as [#drain] does.
    Stage add(int jobs) {
        return repeat(this::push, countDown(jobs));
    }

    Stage drain(int jobs) {
        return repeat(this::pop, countDown(jobs));
    }

    /// Adds jobs at a fixed rate for as long as the task runs.
    Stage addDuring(Runnable task, int jobsPerSecond) {
        var running = inThread(task);
        var dueNanos = new AtomicLong(System.nanoTime());
        var stage = repeat(this::push, () -> {
            long due = dueNanos.addAndGet(1_000_000_000L * BATCH_JOBS / jobsPerSecond);
            LockSupport.parkNanos(due - System.nanoTime());
            return running.isDone() ? OptionalLong.empty() : OptionalLong.of(due);
        });
        running.join();
        return stage;
    }

    synchronized int waitingJobs() {
        return added.get() - arrived.cardinality();
    }

    void requireEmptyQueue() throws IOException {
        var length = lines.getFirst().call(List.of("LLEN", QUEUE));
        if (waitingJobs() != 0 || !length.equals(":0"))
            throw new IllegalStateException(waitingJobs() + " jobs are missing; LLEN" + length);
    }

    private void push(RedisLine line) throws IOException {
        var push = new ArrayList<>(List.of("LPUSH", QUEUE));
        int first = added.getAndAdd(BATCH_JOBS);
        for (int i = 0; i < BATCH_JOBS; i++)
            push.add(SidekiqJobs.job(first + i));
        line.callAll(List.of(List.of("SADD", "queues", "default"), push));
    }

    private void pop(RedisLine line) throws IOException {
        for (var reply : line.callAll(Collections.nCopies(BATCH_JOBS, List.of("RPOP", QUEUE))))
            recordArrival(SidekiqJobs.numberIn(reply));
    }

    private synchronized void recordArrival(int job) {
        if (arrived.get(job)) throw new IllegalStateException("job " + job + " has arrived twice");
        arrived.set(job);
    }

    private static BatchSchedule countDown(int jobs) {
        var left = new AtomicInteger(jobs);
        return () -> left.getAndAdd(-BATCH_JOBS) > 0
                ? OptionalLong.of(System.nanoTime())
                : OptionalLong.empty();
    }

    private Stage repeat(JobBatch batch, BatchSchedule schedule) {
        long began = System.nanoTime();
        var jobs = new AtomicLong();
        var longestNanos = new AtomicLong();
        lines.stream().map(line -> inThread(() -> {
            for (var due = schedule.awaitNext(); due.isPresent(); due = schedule.awaitNext()) {
                exchange(batch, line);
                longestNanos.accumulateAndGet(System.nanoTime() - due.getAsLong(), Math::max);
                jobs.addAndGet(BATCH_JOBS);
            }
        })).toList().forEach(CompletableFuture::join);
        return new Stage(jobs.get(), Duration.ofNanos(System.nanoTime() - began),
                Duration.ofNanos(longestNanos.get()));
    }

    private static void exchange(JobBatch batch, RedisLine line) {
        try {
            batch.exchange(line);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static CompletableFuture<Void> inThread(Runnable task) {
        return CompletableFuture.runAsync(task, Thread.ofPlatform().daemon()::start);
    }

    @Override
    public void close() throws IOException {
        for (var line : lines)
            line.close();
    }
}
