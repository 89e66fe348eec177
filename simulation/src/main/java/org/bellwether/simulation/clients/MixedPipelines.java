package org.bellwether.simulation.clients;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.simulation.cluster.SimulatedNode;
import org.bellwether.simulation.world.Chance;
import org.bellwether.simulation.world.World;

/// Clients that send reads, writes, transactions and scripts without waiting for replies (ADR 13).
/// Each node has one [PipeliningClient] at a time, whose keys other clients read meanwhile.
public final class MixedPipelines {
    private static final long PAUSE = 60 * World.MILLI;
    /// The next burst meets running requests after this time.
    private static final long SHORT_PAUSE = 2 * World.MILLI;

    private final World world;
    private final Chance chance;
    private final List<SimulatedNode> nodes;
    private final boolean hasShortPatience;
    private final Map<SimulatedNode, PipeliningClient> connections = new LinkedHashMap<>();
    private final List<PipeliningClient> unchecked = new ArrayList<>();
    private boolean isStopped;
    private long lastCheckNanos;

    public MixedPipelines(World world, Chance chance,
            List<SimulatedNode> nodes, boolean hasShortPatience) {
        this.world = world;
        this.chance = chance;
        this.nodes = nodes;
        this.hasShortPatience = hasShortPatience;
    }

    public void start() {
        nodes.forEach(this::keepSending);
    }

    public void stop() {
        isStopped = true;
        connections.values().forEach(PipeliningClient::finish);
    }

    public boolean isIdle() {
        return connections.values().stream().allMatch(PipeliningClient::isClosed);
    }

    public long lastReplyNanos() {
        return connections.values().stream().mapToLong(PipeliningClient::lastReplyNanos)
                .reduce(lastCheckNanos, Math::max);
    }

    /// Checks the data of the interrupted connections, until each read has succeeded. Called at the
    /// end of a run, because a write with an unknown outcome may take effect late.
    public void checkStoredData() {
        if (unchecked.removeIf(connection -> !connection.needsCheck()))
            lastCheckNanos = world.now();
        if (unchecked.isEmpty()) return;
        for (var leader : nodes.stream().filter(SimulatedNode::leads).toList())
            unchecked.forEach(connection -> leader.onLoop(connection::checkStoredData));
        world.after(PAUSE, this::checkStoredData);
    }

    public boolean isChecked() {
        return unchecked.isEmpty();
    }

    private void keepSending(SimulatedNode host) {
        if (isStopped) return;
        if (host.isReady()) send(host);
        world.after(chance.untilNext(chance.percent(30) ? SHORT_PAUSE : PAUSE),
                () -> keepSending(host));
    }

    private void send(SimulatedNode host) {
        var last = connections.get(host);
        var connection = last == null || last.isClosed()
                ? new PipeliningClient(world, chance, host, hasShortPatience)
                : last;
        if (!connection.equals(last)) unchecked.add(connection);
        connections.put(host, connection);
        connection.sendBurst();
        var observer = nodes.get(chance.below(nodes.size()));
        world.after(chance.untilNext(4 * SHORT_PAUSE), () -> {
            if (observer.isReady()) observer.onLoop(connection::observeFrom);
        });
    }
}
