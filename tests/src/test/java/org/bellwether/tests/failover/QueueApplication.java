package org.bellwether.tests.failover;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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
    /// All but the last have exited.
    private final List<BellProcess> workers = new ArrayList<>();
    private int requests;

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
        workers.getLast().awaitLine("ready");
    }

    public synchronized void supervise() {
        if (!workers.getLast().isAlive()) startWorker();
    }

    QueueLibrary library() {
        return library;
    }

    /// @param id begins with the name of the phase
    public synchronized void requestJob(String id) {
        producer.type(id);
        requests++;
    }

    public synchronized int runs() {
        return (int) ApplicationCluster.reported(workers, "done").count();
    }

    synchronized boolean isProducerIdle() {
        return added("").size() + refused("") == requests;
    }

    // These return the jobs of a phase, or all jobs for an empty one.

    List<String> added(String phase) {
        return reported(List.of(producer), "added", phase);
    }

    int refused(String phase) {
        return reported(List.of(producer), "failed", phase).size();
    }

    private synchronized List<String> done(String phase) {
        return reported(workers, "done", phase);
    }

    public List<String> missing(String phase) {
        var done = new HashSet<>(done(phase));
        return added(phase).stream().filter(id -> !done.contains(id)).toList();
    }

    List<String> repeated(String phase) {
        var seen = new HashSet<String>();
        return done(phase).stream().filter(id -> !seen.add(id)).distinct().toList();
    }

    private static List<String> reported(List<BellProcess> programs, String word, String phase) {
        return ApplicationCluster.reported(programs, word).filter(id -> id.startsWith(phase))
                .toList();
    }

    /// Returns the last error of each worker that has exited.
    synchronized List<String> exits() {
        return workers.subList(0, workers.size() - 1).stream()
                .map(worker -> worker.lines().reversed().stream()
                        .filter(line -> line.contains("Error")).findFirst().orElse("no error"))
                .toList();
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
