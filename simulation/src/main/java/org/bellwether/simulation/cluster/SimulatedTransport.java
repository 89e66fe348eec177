package org.bellwether.simulation.cluster;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.simulation.invariants.Invariants;
import org.bellwether.simulation.world.SimulatedLoop;
import org.bellwether.simulation.world.World;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;
import org.jspecify.annotations.Nullable;

/// The transport of one running node on the [SimulatedNetwork].
final class SimulatedTransport implements Transport {
    private final SimulatedNetwork network;
    private final SimulatedLoop loop;
    private final Invariants invariants;
    private final int node;
    private final NodeId id;
    private List<Outgoing> outgoing = new ArrayList<>();
    private @Nullable Receiver receiver;
    private boolean closed;
    private List<NodeId> named = List.of();
    private Set<Integer> peers = Set.of();
    private Set<NodeId> removed = Set.of();

    private record Outgoing(int to, PeerMessage message) {}

    SimulatedTransport(SimulatedNetwork network, SimulatedLoop loop, Invariants invariants,
            int node) {
        this.network = network;
        this.loop = loop;
        this.invariants = invariants;
        this.node = node;
        this.id = network.id(node);
    }

    int node() {
        return node;
    }

    /// The ID of the node when it started. Its last messages have this ID even if the machine has
    /// become another node.
    NodeId id() {
        return id;
    }

    boolean isClosed() {
        return closed;
    }

    boolean loopIsStopped() {
        return network.world().now() < loop.stoppedUntil();
    }

    @Override
    public void start(Receiver receiver) {
        this.receiver = receiver;
        network.started(this);
    }

    @Override
    public void connect(Collection<Member> peers, Collection<NodeId> removed) {
        this.removed = Set.copyOf(removed);
        named = peers.stream().map(Member::id).toList();
        link();
    }

    /// Opens links to all named nodes that have a machine by now.
    void link() {
        var wanted = new TreeSet<Integer>();
        for (var id : named) {
            int to = network.indexOf(id);
            if (to >= 0 && to != node) wanted.add(to);
        }
        for (int no : new TreeSet<>(this.peers)) {
            if (!wanted.contains(no)) network.closeLinks(this, no);
        }
        this.peers = wanted;
        for (int to : wanted) {
            if (!network.hasOpenLink(this, to)) network.dial(this, to, 200 * World.MICRO);
        }
    }

    boolean wants(int peer) {
        return peers.contains(peer);
    }

    boolean hasRemoved(NodeId peer) {
        return removed.contains(peer);
    }

    @Override
    public boolean isLinked(NodeId to) {
        int peer = network.indexOf(to);
        return !closed && peer >= 0 && network.hasOpenLink(this, peer);
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
        int peer = network.indexOf(to);
        if (!closed && peer >= 0) outgoing.add(new Outgoing(peer, message));
    }

    @Override
    public long bytesWaiting(NodeId to) {
        return 0;
    }

    @Override
    public void flush() {
        var leaving = outgoing;
        outgoing = new ArrayList<>();
        long delay = loop.turnNanos();
        if (delay == 0)
            send(leaving);
        else
            network.world().after(delay, () -> {
                if (!closed) send(leaving);
            });
    }

    private void send(List<Outgoing> leaving) {
        for (var each : leaving) {
            invariants.sent(node, each.to(), each.message());
            network.send(this, each.to(), each.message());
        }
    }

    @Override
    public void reconnect(NodeId peer) {
        int other = network.indexOf(peer);
        if (closed || other < 0) return;
        outgoing.removeIf(each -> each.to() == other);
        network.reconnect(this, other);
    }

    @Override
    public void close() {
        end(false);
    }

    /// @param silently whether the peers do not notice
    void end(boolean silently) {
        if (closed) return;
        closed = true;
        outgoing.clear();
        network.died(this, silently);
    }

    /// Calls this node's receiver on its loop.
    void tell(Consumer<Receiver> what) {
        loop.execute(() -> {
            if (!closed && receiver != null) what.accept(receiver);
        });
    }
}
