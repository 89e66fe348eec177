package org.bellwether.tests.redis;

import static org.bellwether.tests.redis.ApplicationCluster.reported;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisClusterException;
import redis.clients.jedis.exceptions.JedisConnectionException;

/// A worker of a published job queue meets a backlog, and the leader dies after its first job.
///
/// The worker must go on, but need not finish: in the end each job is done or still in the store.
/// The programs are those of [JobQueuesTest]. With `fill PORT STATE FIRST COUNT`, a program brings
/// jobs into a state as its library does, and prints `added ID` for each one that has to run.
@Tag("long")
@Timeout(3_600)
class BacklogsTest {
    private static final int JOBS = Integer.getInteger("bellwether.backlog.jobs", 10_000);
    /// For the cases in which one script moves the whole backlog.
    private static final int MANY_JOBS = Math.max(JOBS, 100_000);
    private static final int OLD_JOBS = 200_000;
    /// Laravel's have 2 KB each.
    private static final int DUE_JOBS = 80_000;
    private static final int HELD_UP_MILLIS = 500;
    private static final int FILLERS = 4;
    private static final int JOBS_AFTER_FAILOVER = 200;
    /// Before Kombu 5.3, a worker that stops drops the reply to its last pop (Celery's issue 4354).
    private static final int CELERY_LOSES_AT_ITS_END = 1;
    private static final Duration LONGEST_SCRIPTS = Duration.ofMinutes(3);
    private static final int PAGE = 1_000;
    private static final Pattern ID = Pattern.compile("job-\\d+");

    /// Where a library keeps the jobs that are not done.
    private record Keys(int database, List<String> names) {
        static Keys of(QueueLibrary library) {
            return switch (library) {
                case BULLMQ -> new Keys(3,
                        List.of("bull:jobs:wait", "bull:jobs:active", "bull:jobs:delayed"));
                case SIDEKIQ -> new Keys(7, List.of("queue:default", "schedule"));
                case CELERY -> new Keys(5, List.of("celery", "unacked"));
                case RQ, HUEY, HUEY_PRIORITY ->
                    throw new IllegalArgumentException("no backlog of " + library + " is tested");
                case LARAVEL -> new Keys(0,
                        List.of("queues:jobs", "queues:jobs:delayed", "queues:jobs:reserved"));
            };
        }
    }

    @TempDir
    Path dir;
    private ApplicationCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = ApplicationCluster.of(TestCluster.largeDropIn(dir), dir);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void bullMqRunsWaitingJobs() throws Exception {
        assertEquals(Set.of(), lostJobs(QueueLibrary.BULLMQ, "waiting"));
    }

    @Test
    void bullMqRecoversStalledJobs() throws Exception {
        assertEquals(Set.of(), lostJobs(QueueLibrary.BULLMQ, "stalled", MANY_JOBS));
    }

    @Test
    void bullMqRunsJobsThatAreDueTogether() throws Exception {
        assertEquals(Set.of(), lostJobs(QueueLibrary.BULLMQ, "due"));
    }

    /// Behind the completed jobs wait others, with `removeOnComplete: {count: 100}`.
    @Test
    void bullMqRemovesAllOldJobsWhenItCompletesOne() throws Exception {
        runFillers(QueueLibrary.BULLMQ.olderProgram(), "completed", OLD_JOBS);
        assertEquals(Set.of(),
                lostJobsAfterAnInterruptedScript(QueueLibrary.BULLMQ, "waiting", JOBS));
        try (var store = cluster.connect(Keys.of(QueueLibrary.BULLMQ).database())) {
            assertEquals(0, store.zcard("bull:jobs:failed"));
            assertEquals(100, store.zcard("bull:jobs:completed"));
            assertEquals(Set.of(), store.keys("bull:jobs:old-*"));
        }
    }

    @Test
    void sidekiqRunsWaitingJobs() throws Exception {
        expectAtMost(lostJobs(QueueLibrary.SIDEKIQ, "waiting"), cluster.unansweredPops());
    }

    /// The scheduler pops a job and then pushes it, so it also loses one whose push fails.
    @Test
    void sidekiqRunsJobsThatAreDueTogether() throws Exception {
        expectAtMost(lostJobs(QueueLibrary.SIDEKIQ, "due"), cluster.unansweredPops() + 1);
    }

    @Test
    void celeryRunsWaitingJobs() throws Exception {
        expectAtMost(lostJobs(QueueLibrary.CELERY, "waiting"),
                cluster.unansweredPops() + CELERY_LOSES_AT_ITS_END);
    }

    /// Celery's delayed jobs are in the same keys, because a worker holds them until they are due.
    @Test
    void celeryRecoversStalledJobs() throws Exception {
        expectAtMost(lostJobs(QueueLibrary.CELERY, "stalled"),
                cluster.unansweredPops() + CELERY_LOSES_AT_ITS_END);
    }

    @Test
    void laravelRunsWaitingJobs() throws Exception {
        assertEquals(Set.of(), lostJobs(QueueLibrary.LARAVEL, "waiting"));
    }

    @Test
    void laravelRecoversStalledJobs() throws Exception {
        assertEquals(Set.of(), lostJobs(QueueLibrary.LARAVEL, "stalled"));
    }

    @Test
    void laravelRunsJobsThatAreDueTogether() throws Exception {
        assertEquals(Set.of(),
                lostJobsAfterAnInterruptedScript(QueueLibrary.LARAVEL, "due", DUE_JOBS));
    }

    private static void expectAtMost(Set<String> lost, int lostMax) {
        assertTrue(lost.size() <= lostMax, () -> "more than " + lostMax + " are lost: " + lost);
    }

    private Set<String> lostJobs(QueueLibrary library, String state) throws Exception {
        return lostJobs(library, state, JOBS);
    }

    /// Returns the jobs that are neither done nor in the store after the failover.
    private Set<String> lostJobs(QueueLibrary library, String state, int count) throws Exception {
        return lostJobs(library, state, count,
                worker -> awaitWhileJobsMove(Keys.of(library), worker, () -> done(worker) > 0));
    }

    /// The leader dies while it runs the worker's large script, unless that is done within a moment.
    private Set<String> lostJobsAfterAnInterruptedScript(QueueLibrary library, String state,
            int count) throws Exception {
        return lostJobs(library, state, count, worker -> Await.until("the large script",
                () -> areWritesHeldUp() || done(worker) > JOBS_AFTER_FAILOVER));
    }

    private boolean areWritesHeldUp() {
        try (var store = cluster.connect(0)) {
            store.getConnection().setSoTimeout(HELD_UP_MILLIS);
            store.incr("probe");
            return false;
        } catch (JedisConnectionException late) {
            return true;
        }
    }

    private Set<String> lostJobs(QueueLibrary library, String state, int count,
            Consumer<BellProcess> beforeKill) throws Exception {
        var program = library.olderProgram();
        var keys = Keys.of(library);
        var jobs = fill(program, state, count);
        var worker = cluster.start(program, "work", cluster.ports().getFirst());
        beforeKill.accept(worker);

        cluster.killLeader();
        long enough = done(worker) + JOBS_AFTER_FAILOVER;
        assertTrue(enough < jobs.size(), "the worker has finished before the failover");
        awaitWhileJobsMove(keys, worker, () -> done(worker) >= enough);
        worker.signal("TERM");
        worker.awaitExit();

        assertEquals(List.of(), cluster.refusals());
        reported(List.of(worker), "done").forEach(jobs::remove);
        try (var store = cluster.connect(keys.database())) {
            keys.names().forEach(key -> removeStored(store, key, jobs));
        }
        return jobs;
    }

    /// Returns the IDs of the jobs that have to run.
    private Set<String> fill(List<String> program, String state, int count) {
        var jobs = new TreeSet<>(reported(runFillers(program, state, count), "added").toList());
        assertEquals(FILLERS * Math.ceilDiv(count, FILLERS), jobs.size());
        return jobs;
    }

    private List<BellProcess> runFillers(List<String> program, String state, int count) {
        int share = Math.ceilDiv(count, FILLERS);
        var fillers = IntStream.range(0, FILLERS).mapToObj(number -> cluster.start(program, "fill",
                cluster.ports().getFirst(), state, Integer.toString(number * share),
                Integer.toString(share))).toList();
        for (var filler : fillers) {
            while (filler.isAlive()) {
                int lines = filler.lines().size();
                Await.until("further jobs",
                        () -> !filler.isAlive() || filler.lines().size() > lines);
            }
            assertEquals(0, filler.awaitExit(), "the exit code of the program that adds jobs");
        }
        return fillers;
    }

    private static long done(BellProcess worker) {
        return reported(List.of(worker), "done").count();
    }

    /// A library may move the whole backlog, job by job, before it runs one. That can take longer
    /// than one wait.
    private void awaitWhileJobsMove(Keys keys, BellProcess worker, BooleanSupplier condition) {
        var queue = keys.names().getFirst();
        try (var store = cluster.connect(keys.database())) {
            while (!condition.getAsBoolean()) {
                long waiting = length(store, queue, 0);
                Await.within(LONGEST_SCRIPTS, () -> "the worker", () -> {
                    assertTrue(worker.isAlive(), "the worker has ended");
                    assertFalse(cluster.hasRefusedWrite(), "refused a write from");
                    return condition.getAsBoolean()
                            || Math.abs(
                                    length(store, queue, waiting) - waiting) >= JOBS_AFTER_FAILOVER;
                });
            }
        }
    }

    /// A linearizable read times out if a node takes seconds to apply a whole backlog.
    private static long length(Jedis store, String list, long otherwise) {
        try {
            return store.llen(list);
        } catch (JedisClusterException late) {
            return otherwise;
        }
    }

    private static void removeStored(Jedis store, String key, Set<String> jobs) {
        for (int first = 0;; first += PAGE) {
            List<String> page = switch (store.type(key)) {
                case "list" -> store.lrange(key, first, first + PAGE - 1);
                case "zset" -> store.zrange(key, first, first + PAGE - 1);
                case "hash" -> first == 0 ? store.hvals(key) : List.of();
                default -> List.of();
            };
            if (page.isEmpty()) return;
            page.stream().flatMap(job -> ID.matcher(job).results()).map(MatchResult::group)
                    .forEach(jobs::remove);
        }
    }
}
