package org.bellwether.queues.redelivery;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.bellwether.api.ClusterView;
import org.bellwether.api.NodeId;
import org.bellwether.contract.NodeView;
import org.bellwether.node.context.NodeContext;
import org.bellwether.transport.PeerMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices failures that can make a worker drop a job which it was sent. That of any node counts: a
/// worker may record its job through a second connection, which a proxy has routed there.
public final class FailureWatch {
    private static final Logger log = LoggerFactory.getLogger(FailureWatch.class);
    /// A node that stands still or is silent for this long has failed.
    private static final long SILENCE_NANOS = Duration.ofMillis(1_500).toNanos();
    /// A proxy sends clients to a failed node until several of its checks have failed.
    private static final long AFTERMATH_NANOS = Duration.ofSeconds(4).toNanos();
    /// Those checks take much longer if they must time out.
    private static final long SILENT_AFTERMATH_NANOS = Duration.ofSeconds(26).toNanos();
    /// A client may notice only this much later that a stop has closed one of its connections.
    private static final long STOP_AFTERMATH_NANOS = Duration.ofSeconds(60).toNanos();
    /// No node reaches this tick, so the answer is not measured as a round trip.
    static final PeerMessage PROBE = new PeerMessage.Ping(Long.MAX_VALUE);

    private final NodeContext context;
    /// When each member was last heard, unless it has stopped or failed. A removed one stays until
    /// it is [#heard] again, because it may have failed just before its removal.
    private final Map<NodeId, Long> heardNanos = new TreeMap<>();
    /// Since when members are silent.
    private final Map<NodeId, Long> silentNanos = new TreeMap<>();
    /// Members that have announced their stop, or have lost their link.
    private final Set<NodeId> gone = new TreeSet<>();
    private final Set<NodeId> linked = new TreeSet<>();
    private long nowNanos;
    private long stampNanos;

    private long calmFromNanos;
    /// The start of this process counts as a stop.
    private long stopCalmFromNanos = STOP_AFTERMATH_NANOS;
    private long dropCalmFromNanos;
    private long ownFailureStartNanos;
    private long ownCalmFromNanos;
    /// When this node was last ready; 0 while it catches up after its start.
    private long readyNanos;

    FailureWatch(NodeContext context) {
        this.context = context;
    }

    /// Returns a time that leaves out the stalls of this process, in which it has read no socket.
    long nowNanos() {
        return nowNanos;
    }

    /// Like [#nowNanos], with the time since the last tick: the next one would otherwise add a
    /// pause to the age of an event that has followed it.
    long stampNanos(long loopNanos) {
        long gap = context.pauses().sinceTickNanos(loopNanos);
        stampNanos = Math.max(stampNanos, nowNanos + (gap < SILENCE_NANOS ? gap : 0));
        return stampNanos;
    }

    /// Whether there was a failure after this time, or shortly before.
    boolean hasFailureAround(long nanos) {
        return nanos < calmFromNanos;
    }

    /// Whether a node has stopped or restarted after this time, or shortly before.
    boolean hasStopAround(long nanos) {
        return nanos < stopCalmFromNanos;
    }

    /// Whether a node has dropped a request of a recording client after this time, or shortly before.
    boolean hasDroppedRequestAround(long nanos) {
        return nanos < dropCalmFromNanos;
    }

    public void noteDroppedRequest() {
        dropCalmFromNanos = nowNanos + AFTERMATH_NANOS;
    }

    /// Whether a failure up to this time would be known by now: each member has been heard since,
    /// has stopped, or counts as failed.
    boolean knowsFailuresUntil(long nanos) {
        return heardNanos.values().stream().allMatch(heard -> heard > nanos);
    }

    public void noteFailure() {
        if (nowNanos >= calmFromNanos)
            log.debug("redelivery: suspecting a node failure; recent jobs may return if their"
                    + " workers disconnect");
        calmFromNanos = nowNanos + AFTERMATH_NANOS;
    }

    /// Notes a failure of this node, after which a proxy or a client may close connections with
    /// replies in flight.
    public void noteOwnFailure() {
        noteFailure();
        noteOwnTrouble();
    }

    private void noteOwnTrouble() {
        if (nowNanos >= ownCalmFromNanos) ownFailureStartNanos = nowNanos;
        ownCalmFromNanos = nowNanos + AFTERMATH_NANOS;
    }

    /// Like [#hasFailureAround], if this node may be the one that has failed.
    boolean hasOwnFailureAround(long nanos) {
        return nanos < ownCalmFromNanos;
    }

    /// After a pause, the events of sockets come before the tick that notices it.
    boolean isAfterUnnoticedPause(long loopNanos) {
        return context.pauses().sinceTickNanos(loopNanos) >= SILENCE_NANOS;
    }

    long ownFailureStartNanos() {
        return ownFailureStartNanos;
    }

    public void onTick() {
        long step = nowNanos == 0 ? 1 : context.pauses().intervalNanos();
        if (step < SILENCE_NANOS) {
            nowNanos += step;
        } else {
            log.debug("redelivery: this node was paused for {} ms", step / 1_000_000);
            noteOwnFailure();
            // Each stall can cut the connections that have opened since the last one.
            ownFailureStartNanos = nowNanos;
        }
    }

    void observe(NodeView node, ClusterView cluster) {
        var staleness = node.staleness();
        // A proxy cuts the sessions of a node that lags too far to be ready, after several checks.
        // A node that is cut off notices the silence of the others.
        if (node.notReady() == null) readyNanos = nowNanos;
        boolean lags = staleness != null && staleness.toNanos() >= SILENCE_NANOS;
        if (lags) noteOwnTrouble();
        if (lags && readyNanos > 0 && nowNanos - readyNanos >= SILENCE_NANOS) noteFailure();
        heardNanos.keySet().removeAll(gone);
        for (var peer : cluster.members()) {
            var silence = peer.sinceHeard();
            var id = peer.member().id();
            // A new leader reports nothing about a member at first, so the latest time counts.
            if (silence != null && silence.toNanos() < SILENCE_NANOS && !gone.contains(id))
                heardNanos.merge(id, nowNanos - silence.toNanos(), Math::max);
        }
        heardNanos.forEach((id, heard) -> {
            if (nowNanos - heard >= SILENCE_NANOS) {
                log.debug("redelivery: node {} has been silent for {} ms", nameOf(id),
                        (nowNanos - heard) / 1_000_000);
                silentNanos.put(id, heard);
            } else {
                silentNanos.remove(id);
            }
        });
        heardNanos.keySet().removeAll(silentNanos.keySet());
        silentNanos.entrySet()
                .removeIf(each -> !isMember(each.getKey()) && !mayGetClients(each.getValue()));
        if (silentNanos.values().stream().anyMatch(this::mayGetClients)) noteFailure();
    }

    private boolean mayGetClients(long silentSinceNanos) {
        return nowNanos - silentSinceNanos < SILENT_AFTERMATH_NANOS;
    }

    /// Called in place of [#observe] while redelivery is off.
    void forgetMembers() {
        heardNanos.clear();
        silentNanos.clear();
    }

    private String nameOf(NodeId id) {
        var raft = context.raft();
        return raft == null ? id.toString() : raft.membership().nameOf(id);
    }

    private boolean isMember(NodeId id) {
        var raft = context.raft();
        return raft != null && raft.membership().find(id) != null;
    }

    /// The link of a frozen or powerless machine stays open.
    boolean isReachable(NodeId peer) {
        return linked.contains(peer) && !silentNanos.containsKey(peer);
    }

    /// Asks removed nodes for a sign of life. Their links stay open for at least a heartbeat.
    ///
    /// @param answersPings a node that does not is taken to be alive
    void probeRemoved(Predicate<NodeId> answersPings) {
        heardNanos.keySet().removeIf(id -> !isMember(id) && !answersPings.test(id));
        for (var id : heardNanos.keySet()) {
            if (!isMember(id)) context.send(id, PROBE);
        }
    }

    /// A node that is heard after its removal has left without a failure.
    public void heard(NodeId node) {
        if (!isMember(node)) heardNanos.remove(node);
    }

    /// A peer has announced that it stops.
    public void stops(NodeId peer) {
        log.debug("redelivery: node {} is stopping as planned", nameOf(peer));
        stopCalmFromNanos = nowNanos + STOP_AFTERMATH_NANOS;
        gone.add(peer);
        heardNanos.remove(peer);
    }

    /// A second link shows that the first has ended unnoticed, as it does at a power loss.
    public void connected(NodeId peer) {
        if (linked.contains(peer)) disconnected(peer);
        linked.add(peer);
        if (gone.remove(peer)) stopCalmFromNanos = nowNanos + STOP_AFTERMATH_NANOS;
    }

    public void disconnected(NodeId peer) {
        linked.remove(peer);
        if (gone.add(peer) && isMember(peer)) {
            log.debug("redelivery: node {} disconnected without announcing a stop", nameOf(peer));
            noteFailure();
        }
        gone.removeIf(id -> !isMember(id));
    }
}
