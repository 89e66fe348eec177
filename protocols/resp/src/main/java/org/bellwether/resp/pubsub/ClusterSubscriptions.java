package org.bellwether.resp.pubsub;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.bellwether.api.NodeId;
import org.bellwether.fields.FieldReader;
import org.bellwether.redis.glob.Glob;
import org.bellwether.resp.nodes.NodeNotices;
import org.bellwether.resp.nodes.NodeNotices.Topic;
import org.bellwether.resp.pubsub.SubscriberCounts.Name;
import org.jspecify.annotations.Nullable;

/// Tells every other node how many subscribers each channel has here, and keeps what they tell. So
/// `PUBLISH` and `PUBSUB` count for the cluster without asking (ADR 24).
///
/// One numbered update at a time is on its way to a node, which confirms it. After a gap, the sender
/// begins again with all its counts. A client gets the reply to a subscription when the nodes that
/// answer have confirmed it.
public final class ClusterSubscriptions {
    /// Clients wait this long for a node that has stopped answering, once.
    private static final long SILENCE_TIMEOUT_NANOS = Duration.ofMillis(500).toNanos();
    /// An empty update shows that the node is alive. A lost one is noticed after twice this time.
    private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    /// The counts of a node are dropped when it is silent for this long.
    private static final long SILENCE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int UPDATE_BYTES = 128 * 1024;
    /// Memory of a name of another node, beside its bytes.
    private static final int NAME_BYTES = 256;

    private final NodeNotices notices;
    private final EventLoop loop;
    private final RandomGenerator random;
    private final long remoteBytesMax;
    private final SubscriberCounts counts = new SubscriberCounts();
    private final Map<Name, Integer> local = new HashMap<>();
    private final Map<NodeId, Outgoing> outgoing = new HashMap<>();
    private final Map<NodeId, Incoming> incoming = new HashMap<>();
    private final Set<PushConnection> waiting = new LinkedHashSet<>();
    /// The number of local changes and probes so far.
    private long changes;
    private long remoteBytes;
    private boolean isScheduled;
    private boolean hasAudiences;

    /// The state of another node's copy of the local counts.
    private final class Outgoing {
        final Set<Name> unsent = new LinkedHashSet<>(local.keySet());
        /// Random, so that a confirmation for an earlier copy fits no update.
        long number = random.nextLong();
        boolean isFirst = true;
        boolean isAwaited;
        long sentNanos;
        long sentChanges;
        long confirmedChanges;
    }

    /// The counts of another node.
    private static final class Incoming {
        final Map<Name, Integer> counts = new HashMap<>();
        long number;
        long heardNanos;
    }

    /// @param remoteBytesMax further names of other nodes are not counted
    public ClusterSubscriptions(NodeNotices notices, EventLoop loop, RandomGenerator random,
            long remoteBytesMax) {
        this.random = random;
        this.notices = notices;
        this.loop = loop;
        this.remoteBytesMax = remoteBytesMax;
        notices.on(Topic.SUBSCRIPTIONS, this::onUpdate);
        notices.on(Topic.CONFIRMATION, (from, in) -> onConfirmation(from, in.i64(), in.bool()));
    }

    public SubscriberCounts counts() {
        return counts;
    }

    /// Whether all nodes understand an [AddressedName].
    public boolean hasAudiences() {
        return hasAudiences;
    }

    public void enableAudiences() {
        hasAudiences = true;
    }

    /// Counts a local subscription, or its end.
    ///
    /// @param glob of a pattern
    /// @return the number for [#isConfirmed]
    long add(Name name, @Nullable Glob glob, int subscribers) {
        counts.add(name, glob, subscribers);
        if (local.merge(name, subscribers, Integer::sum) == 0) local.remove(name);
        for (var peer : outgoing.values())
            peer.unsent.add(name);
        return probe();
    }

    /// Sends every node an update, even an empty one. A node that confirms it has received all that
    /// this node has sent before.
    ///
    /// @return the number for [#isProbeAnswered]
    long probe() {
        if (!isScheduled) loop.execute(this::sendUpdates);
        isScheduled = true;
        return ++changes;
    }

    /// Whether all nodes that answer know a change. If not, the connection is activated later.
    boolean isConfirmed(long change, PushConnection connection) {
        return isConfirmed(change, _ -> true, connection);
    }

    /// Like [#isConfirmed], for the nodes that have subscribers.
    boolean isProbeAnswered(long probe, PushConnection connection) {
        return isConfirmed(probe, peer -> {
            var known = incoming.get(peer);
            return known != null && !known.counts.isEmpty();
        }, connection);
    }

    private boolean isConfirmed(long change, Predicate<NodeId> matters, PushConnection connection) {
        boolean isConfirmed = outgoing.entrySet().stream().allMatch(
                each -> each.getValue().confirmedChanges >= change
                        || notices.isSilent(each.getKey()) || !matters.test(each.getKey()));
        if (!isConfirmed) waiting.add(connection);
        return isConfirmed;
    }

    /// Called several times a second.
    public void check() {
        long now = loop.ticker().nanoTime();
        var peers = notices.peers();
        outgoing.keySet().retainAll(peers);
        for (var peer : peers) {
            var link = outgoing.get(peer);
            long age = link == null || !link.isAwaited ? 0 : now - link.sentNanos;
            if (age > SILENCE_TIMEOUT_NANOS) notices.onSilent(peer);
            if (link == null || age > 2 * INTERVAL_NANOS) outgoing.put(peer, new Outgoing());
        }
        Map.copyOf(incoming).forEach((peer, known) -> {
            if (!peers.contains(peer) || now - known.heardNanos > SILENCE_NANOS) drop(peer);
        });
        sendUpdates();
        resumeWaiting();
    }

    private void sendUpdates() {
        isScheduled = false;
        outgoing.forEach(this::sendUpdate);
    }

    private void sendUpdate(NodeId peer, Outgoing link) {
        long now = loop.ticker().nanoTime();
        if (link.isAwaited || link.sentChanges == changes && !link.isFirst
                && now - link.sentNanos < INTERVAL_NANOS)
            return;
        var update = Topic.SUBSCRIPTIONS.begin().i64(++link.number).bool(link.isFirst);
        for (var names = link.unsent.iterator(); names.hasNext()
                && update.length() < UPDATE_BYTES; names.remove()) {
            var name = names.next();
            update.bytes(name.text()).bool(name.isPattern()).i32(local.getOrDefault(name, 0));
        }
        if (link.unsent.isEmpty()) link.sentChanges = changes;
        link.isFirst = false;
        link.isAwaited = true;
        link.sentNanos = now;
        notices.send(peer, update);
    }

    private void onConfirmation(NodeId from, long number, boolean hasFit) {
        var link = outgoing.get(from);
        if (link == null || link.number != number) return;
        link.isAwaited = false;
        link.confirmedChanges = link.sentChanges;
        if (!hasFit) outgoing.put(from, new Outgoing());
        sendUpdates();
        resumeWaiting();
    }

    private void resumeWaiting() {
        waiting.forEach(PushConnection::activate);
        waiting.clear();
    }

    private void onUpdate(NodeId from, FieldReader in) {
        long number = in.i64();
        boolean isFirst = in.bool();
        if (isFirst) {
            if (!incoming.containsKey(from)) beginAgain(from);
            drop(from);
            incoming.put(from, new Incoming());
        }
        var known = incoming.get(from);
        boolean fits = known != null && (isFirst || number == known.number + 1);
        if (known != null && fits) {
            known.number = number;
            known.heardNanos = loop.ticker().nanoTime();
            while (!in.isAtEnd())
                set(known, new Name(in.bytes(), in.bool()), in.i32());
        }
        notices.send(from, Topic.CONFIRMATION.begin().i64(number).bool(fits));
    }

    /// A node that is new here has missed the updates from before it listened.
    private void beginAgain(NodeId peer) {
        outgoing.remove(peer);
        check();
    }

    private void set(Incoming peer, Name name, int subscribers) {
        int before = peer.counts.getOrDefault(name, 0);
        if (before == 0 && remoteBytes >= remoteBytesMax) return;
        counts.add(name, null, subscribers - before);
        remoteBytes += (long) (Integer.signum(subscribers) - Integer.signum(before))
                * (NAME_BYTES + name.text().length());
        peer.counts.compute(name, (_, _) -> subscribers == 0 ? null : subscribers);
    }

    private void drop(NodeId peer) {
        var dropped = incoming.remove(peer);
        if (dropped != null)
            List.copyOf(dropped.counts.keySet()).forEach(name -> set(dropped, name, 0));
    }

    public long heapBytes() {
        return remoteBytes;
    }
}
