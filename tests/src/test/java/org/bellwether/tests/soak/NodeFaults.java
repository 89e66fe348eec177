package org.bellwether.tests.soak;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.bellwether.testing.Await;

/// Harms one node at a time, and waits for the cluster to recover. Each round has every kind of fault.
record NodeFaults(SoakRun run, SharedCluster cluster, Random random) {
    private static final Path LOGS = Path.of("target/soak");

    private enum Fault {
        KILL, PAUSE, PARTITION, WIPE, HANDOVER, ROLLING_RESTART
    }

    /// Completes at least one round.
    void injectFor(Duration time) throws IOException {
        var end = run.elapsed().plus(time);
        restart(cluster.longLived);
        var round = Arrays.asList(Fault.values());
        for (int i = 0; i < round.size() || run.elapsed().compareTo(end) < 0; i++) {
            if (i % round.size() == 0) Collections.shuffle(round, random);
            if (!run.pause(Duration.ofSeconds(random.nextInt(15, 60)))) return;
            inject(round.get(i % round.size()));
        }
        awaitLeader();
    }

    private void inject(Fault fault) throws IOException {
        var nodes = cluster.nodes;
        var shortLived = nodes.others(cluster.longLived);
        boolean endsProcess = fault == Fault.KILL || fault == Fault.WIPE;
        int node = endsProcess
                ? shortLived.get(random.nextInt(shortLived.size()))
                : cluster.anyNode(random);
        var length = Duration.ofMillis(random.nextInt(500, 10_000));
        if (random.nextBoolean()) handOver(node);
        run.print("%s: n%d, while n%d leads".formatted(fault, node, awaitLeader()));
        switch (fault) {
            case KILL -> {
                kill(node);
                run.pause(length);
                start(node);
            }
            case PAUSE -> {
                nodes.signal(node, "STOP");
                run.pause(length);
                nodes.signal(node, "CONT");
            }
            case PARTITION -> {
                cluster.network.isolate(nodes.peer(node),
                        Objects.requireNonNull(nodes.processes().get(node)).pid());
                nodes.awaitLeader(nodes.others(node));
                run.pause(length);
                cluster.network.heal();
            }
            case WIPE -> replace(node);
            case HANDOVER -> handOver(nodes.others(awaitLeader()).getFirst());
            case ROLLING_RESTART -> {
                for (int each : shortLived)
                    restart(each);
            }
        }
    }

    private int awaitLeader() {
        var nodes = cluster.nodes;
        nodes.processes().forEach((node, process) -> assertTrue(process.isAlive(),
                () -> "n" + node + " has exited:\n" + process.text()));
        run.awaitPatiently(() -> nodes.nodes().forEach(nodes::awaitReady));
        return nodes.awaitLeader(nodes.nodes());
    }

    private void handOver(int to) {
        request("POST", "/v1/cluster/transfer?to=n" + to, Set.of(200));
    }

    private void request(String method, String target, Set<Integer> successes) {
        run.retry(() -> {
            try {
                var answer = cluster.nodes.call(cluster.longLived, method, target, new byte[0]);
                if (!successes.contains(answer.statusCode()))
                    throw new OutageException(new String(answer.body(), UTF_8));
            } catch (IOException unanswered) {
                throw new OutageException(unanswered);
            }
        });
    }

    private void kill(int node) throws IOException {
        saveLogs();
        cluster.nodes.kill(node);
    }

    private void restart(int node) throws IOException {
        saveLogs();
        cluster.nodes.stop(node);
        start(node);
    }

    private void start(int node) {
        run.awaitPatiently(() -> {
            cluster.nodes.startAll();
            cluster.nodes.awaitReady(node);
        });
    }

    private void replace(int node) throws IOException {
        var nodes = cluster.nodes;
        nodes.dismiss(node);
        kill(node);
        SharedCluster.delete(nodes.directory(node));
        // The name is unknown if an unanswered attempt has succeeded.
        request("DELETE", "/v1/cluster/members/n" + node, Set.of(200, 404));
        var token = cluster.dir.resolve("token");
        run.retry(() -> Files.writeString(token,
                cluster.bell("invite --once").lines().toList().getLast()));
        var joining = nodes.join(node, "n" + node, "--token-file", token.toString());
        Await.within(SoakRun.TIMEOUT, joining::text,
                () -> joining.text().contains("has caught up"));
        run.awaitPatiently(() -> nodes.admit(node));
        // This succeeds only once the node votes, and shows its copy of the data to all applications.
        handOver(node);
    }

    void saveLogs() throws IOException {
        Files.createDirectories(LOGS);
        for (var node : cluster.nodes.processes().entrySet()) {
            Files.write(LOGS.resolve("n" + node.getKey() + "-" + node.getValue().pid() + ".log"),
                    node.getValue().lines());
        }
    }
}
