package org.bellwether.client;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/// The client's clock: it starts the probes that are due, and lets the lanes check their calls. Its
/// threads are platform threads, because a probe may wait for DNS, and because timeouts must work while
/// the application keeps all carriers of virtual threads busy.
final class ClusterWatch implements AutoCloseable {
    private static final Duration TICK = Duration.ofMillis(50);

    private final KnownNodes nodes;
    private final NodeLine line;
    private final Runnable onTick;
    private final ExecutorService threads = Executors
            .newCachedThreadPool(Thread.ofPlatform().name("bellwether-watch").daemon().factory());

    ClusterWatch(KnownNodes nodes, NodeLine line, Runnable onTick) {
        this.nodes = nodes;
        this.line = line;
        this.onTick = onTick;
    }

    void start() {
        threads.execute(this::keepTicking);
    }

    private void keepTicking() {
        try {
            while (true) {
                onTick.run();
                nodes.beginProbes(System.nanoTime()).forEach(this::begin);
                Thread.sleep(TICK);
            }
        } catch (InterruptedException | RejectedExecutionException closed) {
            // The client is closed.
        }
    }

    /// The process may be at its limit of threads for a moment, and all timeouts depend on this one.
    private void begin(KnownNodes.Probe probe) {
        try {
            threads.execute(() -> run(probe));
        } catch (OutOfMemoryError noThread) {
            nodes.onProbeFailed(probe.node(), new NodeFailure(NodeFailure.Kind.UNAVAILABLE,
                    probe.node().address, "cannot be probed: " + noThread.getMessage()));
        }
    }

    private void run(KnownNodes.Probe probe) {
        var node = probe.node();
        try {
            line.reloadCaIfDoubted();
            var uri = line.locate(node.address, probe.turn());
            nodes.onProbed(node, uri, line.probe(node.address, uri), System.nanoTime());
        } catch (NodeFailure failed) {
            nodes.onProbeFailed(node, failed);
        } catch (InterruptedException closed) {
            // The client is closed.
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
