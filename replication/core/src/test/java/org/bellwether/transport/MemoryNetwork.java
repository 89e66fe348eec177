package org.bellwether.transport;

import java.util.ArrayList;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;

/// Connects nodes within one process without sockets. Every message is encoded by [PeerCodec], as
/// on a real network.
///
/// There is a connection from one node to another while both are started, one of them names the other in
/// [Transport#connect], and neither has removed the other. It is opened and closed by tasks on the two event loops,
/// never during a call. An event loop must run its tasks in order, and outlive its transport.
public final class MemoryNetwork {
    private final Limits limits;
    private final TreeMap<NodeId, MemoryTransport> started = new TreeMap<>();
    private final ArrayList<MemoryLink> links = new ArrayList<>();

    public MemoryNetwork(Limits limits) {
        this.limits = limits;
    }

    /// Creates the transport of one node. A node that was closed can be started again with the same ID.
    public Transport transport(NodeId self, Executor loop) {
        return new MemoryTransport(this, self, loop);
    }

    Limits limits() {
        return limits;
    }

    synchronized void start(MemoryTransport transport) {
        if (started.putIfAbsent(transport.self(), transport) != null)
            throw new IllegalStateException("node " + transport.self() + " is already started");
        updateLinks();
    }

    synchronized void leave(MemoryTransport transport) {
        if (started.remove(transport.self(), transport)) updateLinks();
    }

    synchronized void changed() {
        updateLinks();
    }

    /// Closes a connection. A new one replaces it when the receiver has processed the messages of the old one.
    synchronized void cut(MemoryLink link) {
        if (links.remove(link)) link.close();
        updateLinks();
    }

    synchronized void cutBoth(MemoryTransport one, NodeId peer) {
        var other = started.get(peer);
        if (other == null) return;
        links.stream().filter(link -> link.joins(other, one)).forEach(MemoryLink::stopReceiving);
        links.stream().filter(link -> link.joins(one, other) || link.joins(other, one)).toList()
                .forEach(this::cut);
    }

    private void updateLinks() {
        links.removeIf(link -> {
            if (wanted(link.from(), link.to())) return false;
            link.close();
            return true;
        });
        for (var from : started.values()) {
            for (var to : started.values()) {
                if (from.hasPeer(to.self()) && to.hasRemoved(from.self()))
                    from.loop().execute(() -> from.removedBy(to.self()));
                if (wanted(from, to) && links.stream().noneMatch(link -> link.joins(from, to))) {
                    var link = new MemoryLink(from, to);
                    links.add(link);
                    link.open();
                }
            }
        }
    }

    private boolean wanted(MemoryTransport from, MemoryTransport to) {
        boolean known = from.hasPeer(to.self()) || to.hasPeer(from.self());
        return known && from.isAt(started) && to.isAt(started) && !from.hasRemoved(to.self())
                && !to.hasRemoved(from.self());
    }
}
