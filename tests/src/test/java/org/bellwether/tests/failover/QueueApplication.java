package org.bellwether.tests.failover;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.redis.ApplicationCluster;
import org.bellwether.tests.redis.QueueLibrary;

/// A producer and a worker of one library. The worker is restarted if it exits, as a service
/// manager would do. `JobQueuesTest` describes what the programs read and print. Thread-safe.
public final class QueueApplication implements AutoCloseable {
    private static final Pattern SUCCESS = Pattern.compile("ready|(added|done) .*");

    private final String name;
    private final QueueLibrary library;
    private final List<String> program;
    private final String settings;
    private final BellProcess producer;
    /// The last one is supervised.
    private final List<BellProcess> workers = new ArrayList<>();
    private final List<BellProcess> exitedWorkers = new ArrayList<>();
    private List<String> missingBeforeExtraWorker = List.of();
    private int requests;
    private boolean isSupervised = true;

    public QueueApplication(String name, QueueLibrary library, List<String> program,
            Path settings) {
        this.name = name;
        this.library = library;
        this.program = program;
        this.settings = settings.toString();
        producer = BellProcess.startAs(program, "produce", this.settings);
        startWorker();
    }

    private void startWorker() {
        workers.add(BellProcess.startAs(program, "work", settings));
    }

    String name() {
        return name;
    }

    public synchronized void awaitReady() {
        producer.awaitLine("ready");
        Await.until(() -> "a worker of " + name + ":\n" + String.join("\n", complaints()), () -> {
            supervise();
            return workers.getLast().lines().contains("ready");
        });
    }

    public synchronized void supervise() {
        if (!isSupervised || workers.getLast().isAlive()) return;
        System.out.println("the worker of " + name + " has exited");
        exitedWorkers.add(workers.getLast());
        startWorker();
    }

    /// Returns the processes of the worker, which is no longer supervised until [#replaceWorker].
    synchronized Stream<Long> retireWorker() {
        isSupervised = false;
        var worker = workers.getLast();
        return ProcessHandle.of(worker.pid()).stream()
                .flatMap(it -> Stream.concat(Stream.of(it), it.descendants()))
                .map(ProcessHandle::pid);
    }

    synchronized void replaceWorker() {
        startWorker();
        isSupervised = true;
    }

    /// The present worker keeps running, because stopping it could lose the jobs that it holds.
    synchronized void addWorkerIfJobsAreMissing() {
        missingBeforeExtraWorker = missing("");
        if (!missingBeforeExtraWorker.isEmpty()) startWorker();
    }

    /// Returns the jobs that ran only after [#addWorkerIfJobsAreMissing].
    synchronized List<String> stuck() {
        var done = new HashSet<>(done(""));
        return missingBeforeExtraWorker.stream().filter(done::contains).toList();
    }

    QueueLibrary library() {
        return library;
    }

    /// @param id begins with the kind of the job
    public synchronized void requestJob(String id) {
        producer.type(id);
        requests++;
    }

    /// Sidekiq gets them in one line, because its schedulers would keep up with single requests.
    synchronized void requestScheduledJobs(List<String> ids) {
        if (library == QueueLibrary.SIDEKIQ)
            producer.type(String.join(" ", ids));
        else
            ids.forEach(producer::type);
        requests += ids.size();
    }

    public synchronized int runs() {
        return (int) ApplicationCluster.reported(workers, "done").count();
    }

    synchronized boolean isProducerIdle() {
        return added("").size() + refused("") == requests;
    }

    // These return the jobs whose IDs contain a part, such as a kind or a phase.

    List<String> added(String part) {
        return reported(List.of(producer), "added", part);
    }

    int refused(String part) {
        return reported(List.of(producer), "failed", part).size();
    }

    synchronized List<String> done(String part) {
        return reported(workers, "done", part);
    }

    public List<String> missing(String part) {
        var done = new HashSet<>(done(part));
        return added(part).stream().filter(id -> !done.contains(id)).toList();
    }

    List<String> repeated(String part) {
        var seen = new HashSet<String>();
        return done(part).stream().filter(id -> !seen.add(id)).distinct().toList();
    }

    private static List<String> reported(List<BellProcess> programs, String word, String part) {
        return ApplicationCluster.reported(programs, word).filter(id -> id.contains(part))
                .toList();
    }

    /// Returns, for each worker that has exited, what it printed after its last finished job. The
    /// last error alone would not name the cause, because a worker's cleanup can fail too.
    synchronized List<String> exits() {
        return exitedWorkers.stream().map(QueueApplication::lastWords).toList();
    }

    private static String lastWords(BellProcess worker) {
        return String.join("\n", worker.lines().reversed().stream()
                .takeWhile(SUCCESS.asMatchPredicate().negate()).toList().reversed());
    }

    /// Returns the output of all programs without their reports of success.
    synchronized List<String> complaints() {
        return output().filter(SUCCESS.asMatchPredicate().negate()).toList();
    }

    synchronized Stream<String> output() {
        return Stream.concat(Stream.of(producer), List.copyOf(workers).stream())
                .flatMap(each -> each.lines().stream());
    }

    @Override
    public synchronized void close() {
        producer.close();
        workers.forEach(BellProcess::close);
    }
}
