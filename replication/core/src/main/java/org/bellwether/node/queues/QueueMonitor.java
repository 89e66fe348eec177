package org.bellwether.node.queues;

import java.util.List;
import java.util.function.Consumer;

/// Follows the cluster's queues.
public final class QueueMonitor implements QueueReports {
    @Override
    public void fetch(Consumer<QueueReport> done) {
        done.accept(new QueueReport.Listed(latest(), 0));
    }

    @Override
    public List<QueueFigures> latest() {
        return List.of();
    }
}
