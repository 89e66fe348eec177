package org.bellwether.server.transport;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.NodeId;

/// The nodes of a cluster that this one has replaced, and that have dialed this node lately. Used on the event loop.
public final class ReturnedNodes {
    /// Such a node stops at once, but an operator must still disable it.
    private static final Duration REMEMBERED = Duration.ofMinutes(15);

    private final int nodesMax;
    private final Map<NodeId, Visit> visits = new LinkedHashMap<>();

    private record Visit(String warning, long nanos) {}

    ReturnedNodes(int nodesMax) {
        this.nodesMax = nodesMax;
    }

    /// @return the warning about this node
    String add(Hello hello, long nowNanos) {
        var warning = "a node of the old cluster " + hello.cluster() + " has returned at "
                + LogSanitizer.printable(hello.returnAddress().toString())
                + ", and was told to stop. Disable its service. Its data directory may have writes that this cluster lacks";
        forgetOld(nowNanos);
        if (visits.size() < nodesMax || visits.containsKey(hello.from()))
            visits.put(hello.from(), new Visit(warning, nowNanos));
        return warning;
    }

    /// Returns one sentence for each node.
    public List<String> warnings(long nowNanos) {
        forgetOld(nowNanos);
        return visits.values().stream().map(Visit::warning).toList();
    }

    private void forgetOld(long nowNanos) {
        visits.values().removeIf(visit -> nowNanos - visit.nanos() > REMEMBERED.toNanos());
    }
}
