package org.bellwether.tests.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.bellwether.tests.harness.BashRunner;

/// A producer and a worker in a pod of another namespace than the cluster's. See `jobs.py`.
final class JobTraffic implements AutoCloseable {
    private final BashRunner shell;
    private final String pod;

    private record JobEvent(String job, long millis) {}

    /// @param caCommand prints the certificate that the application trusts
    JobTraffic(LocalKubernetes kubernetes, HelmRelease release, String caCommand) {
        shell = kubernetes.shell("default");
        pod = release.namespace;
        release.shell
                .run("""
                        %s > $K/ca.pem
                        kubectl get secret bellwether -o jsonpath='{.data.app-password}' | base64 -d > $K/password
                        """
                        .formatted(caCommand));
        shell.run("""
                cd %1$s
                kubectl create secret generic %2$s --from-file=$K/ca.pem,$K/password,jobs.py
                sed s/STORE_NAMESPACE/%2$s/ jobs.yaml | kubectl create -f -
                """.formatted(LocalKubernetes.FILES, pod));
        awaitJobPushedAfter(0);
    }

    /// Runs another function of `jobs.py` in the pod.
    List<String> call(String function) {
        return shell.run("kubectl exec " + pod + " -- /usr/bin/python3 /login/jobs.py " + function)
                .lines().toList();
    }

    /// Runs a step, checks that no acknowledged job is lost, and prints the longest pause.
    void survives(String name, Runnable step) {
        long start = System.currentTimeMillis();
        step.run();
        long end = System.currentTimeMillis();
        var log = awaitJobPushedAfter(end);
        var pushed = events(log, "pushed");
        var done = events(log, "done");
        var recent = done.stream().filter(event -> event.millis() >= start).toList();
        System.out.printf("%s: took %d s, longest pause %d ms, %d jobs, %d repeated, load %.1f%n",
                name, (end - start) / 1000,
                Math.max(longestPause(pushed, start), longestPause(done, start)), recent.size(),
                recent.size() - jobs(recent).size(),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        var lost = jobs(pushed);
        call("ledger").forEach(lost::remove);
        assertEquals(Set.of(), lost, "acknowledged writes that the cluster lacks");
        // A job whose reply was lost returns to the queue some seconds later.
        shell.await("kubectl logs " + pod,
                later -> jobs(events(later, "done")).containsAll(jobs(pushed)));
    }

    /// Returns the pod's log, once the worker has done such a job.
    private String awaitJobPushedAfter(long millis) {
        return shell.await("kubectl logs " + pod, log -> {
            var done = jobs(events(log, "done"));
            return events(log, "pushed").stream()
                    .anyMatch(event -> event.millis() > millis && done.contains(event.job()));
        });
    }

    private static List<JobEvent> events(String log, String kind) {
        return log.lines().map(line -> line.split(" ", -1)).filter(words -> words[0].equals(kind))
                .map(words -> new JobEvent(words[1], Long.parseLong(words[2]))).toList();
    }

    private static Set<String> jobs(List<JobEvent> events) {
        return events.stream().map(JobEvent::job).collect(Collectors.toCollection(TreeSet::new));
    }

    private static long longestPause(List<JobEvent> events, long startMillis) {
        long longest = 0;
        long previous = startMillis;
        for (var event : events) {
            longest = Math.max(longest, event.millis() - previous);
            previous = Math.max(previous, event.millis());
        }
        return longest;
    }

    @Override
    public void close() {
        shell.run("kubectl delete pod,secret " + pod);
    }
}
