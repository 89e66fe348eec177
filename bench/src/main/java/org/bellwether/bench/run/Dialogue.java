package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// A client that repeats a dialogue: it sends the commands of one step together, and waits for
/// their replies.
final class Dialogue {
    private final LoadConnection connection;
    private final Script script;
    private final long deadlineNanos;
    private final DoubleStream.Builder millis = DoubleStream.builder();
    private final CompletableFuture<DoubleStream> latencies = new CompletableFuture<>();

    interface Script {
        /// Returns the steps of the next dialogue.
        List<List<List<String>>> next();
    }

    private Dialogue(LoadConnection connection, Script script, long deadlineNanos) {
        this.connection = connection;
        this.script = script;
        this.deadlineNanos = deadlineNanos;
    }

    /// Gives each script a connection. The time begins when all have logged in. If the clients are
    /// spread, the first one gets a replica, as two of three clients do.
    static Timings repeat(ServerGroup servers, Duration time, List<Script> scripts)
            throws IOException {
        try (var clients = new LoadClients(servers)) {
            var connections = clients.await(
                    IntStream.rangeClosed(1, scripts.size()).mapToObj(clients::connect).toList(),
                    Duration.ZERO);
            long began = System.nanoTime();
            var running = new ArrayList<CompletableFuture<DoubleStream>>();
            for (int i = 0; i < scripts.size(); i++) {
                var each = new Dialogue(connections.get(i), scripts.get(i), began + time.toNanos());
                running.add(each.latencies);
                clients.execute(each::begin);
            }
            var millis = clients.await(running, time);
            return new Timings(Duration.ofNanos(System.nanoTime() - began),
                    millis.stream().map(DoubleStream::toArray).toList());
        }
    }

    /// @param millis the latencies of each connection
    record Timings(Duration time, List<double[]> millis) {
        Load.Speed speed(int requestsPerDialogue) {
            var sorted = millis.stream().flatMapToDouble(DoubleStream::of).sorted().toArray();
            long requests = (long) sorted.length * requestsPerDialogue;
            return new Load.Speed(requests, requests * 1e9 / time.toNanos(),
                    sorted[(int) (0.99 * sorted.length)]);
        }
    }

    private void begin() {
        proceed(script.next(), 0, System.nanoTime());
    }

    private void proceed(List<List<List<String>>> steps, int step, long beganNanos) {
        if (step < steps.size()) {
            connection.send(steps.get(step), () -> proceed(steps, step + 1, beganNanos));
            return;
        }
        long now = System.nanoTime();
        millis.add((now - beganNanos) / 1e6);
        if (now - deadlineNanos < 0)
            begin();
        else
            latencies.complete(millis.build());
    }
}
