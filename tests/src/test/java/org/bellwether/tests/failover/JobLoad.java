package org.bellwether.tests.failover;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.testing.Await;

/// The jobs that one application gets. Their IDs are `KIND-PHASE-NUMBER`. Thread-safe.
final class JobLoad {
    static final int TICKS_PER_SECOND = 10;
    private static final String DELAYED = "delayed";
    private static final List<String> KINDS = List.of("plain", DELAYED, "plain", "retried");
    private static final Duration STUCK_AFTER = Duration.ofSeconds(15);

    private record Size(int jobsPerMinute, int backlogJobs) {}

    private final QueueApplication application;
    private final Size size;
    private int nextNumber;
    private volatile int firstScheduledNumber;
    /// When the oldest job was scheduled that the scheduler has not caught up with; 0 at first.
    private volatile long behindSinceNanos;

    JobLoad(QueueApplication application) {
        this.application = application;
        // All libraries and the servers share two cores. RQ starts a process for each job.
        this.size = switch (application.library()) {
            case SIDEKIQ -> new Size(300, 300);
            case BULLMQ, LARAVEL -> new Size(120, 20);
            case HUEY, HUEY_PRIORITY -> new Size(60, 15);
            case CELERY -> new Size(60, 10);
            case RQ -> new Size(30, 2);
        };
    }

    /// Adds the steady mix of jobs.
    synchronized void onTick(String phase, int tick) {
        int ticksPerJob = 60 * TICKS_PER_SECOND / size.jobsPerMinute();
        if (tick % ticksPerJob == 0)
            application.requestJob(nextId(KINDS.get(tick / ticksPerJob % KINDS.size()), phase));
    }

    synchronized void addOne(String phase) {
        application.requestJob(nextId(KINDS.getFirst(), phase));
    }

    void scheduleOne(String phase) {
        schedule(phase, 1);
    }

    /// Adds a burst of jobs, which become due a second later.
    void scheduleBacklog(String phase) {
        schedule(phase, size.backlogJobs());
    }

    private synchronized void schedule(String phase, int count) {
        if (behindSinceNanos == 0 || hasRunScheduledJob()) behindSinceNanos = System.nanoTime();
        firstScheduledNumber = nextNumber;
        application.requestScheduledJobs(
                Stream.generate(() -> nextId(DELAYED, phase)).limit(count).toList());
    }

    private String nextId(String kind, String phase) {
        return kind + "-" + phase + "-" + nextNumber++;
    }

    /// Waits until the first job of the last [#scheduleOne] or [#scheduleBacklog] has run. A later
    /// scheduled job counts too, because that one may be lost. Gives up if [#isStuck].
    void awaitScheduler() {
        Await.until(application.name() + " to run a scheduled job",
                () -> hasRunScheduledJob() || isStuck());
    }

    /// Returns whether a library with default settings has stopped running scheduled jobs.
    boolean isStuck() {
        return ClientSettings.CHOSEN == ClientSettings.DEFAULTS
                && System.nanoTime() - behindSinceNanos > STUCK_AFTER.toNanos()
                && !hasRunScheduledJob();
    }

    private boolean hasRunScheduledJob() {
        return application.done(DELAYED).stream()
                .anyMatch(id -> numberOf(id) >= firstScheduledNumber);
    }

    private static int numberOf(String id) {
        return Integer.parseInt(id.substring(id.lastIndexOf('-') + 1));
    }
}
