package org.bellwether.client;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.client.KnownNode.Health;
import org.bellwether.fields.NodeState;
import org.jspecify.annotations.Nullable;

/// Chooses the node for each request, and the nodes to probe. It learns from each reply, and does no
/// I/O. Safe for several threads.
///
/// The client stays with one cluster. Only when none of its nodes answers, it follows a given address
/// to a cluster with later revisions, as a restore or a recovery makes it.
final class KnownNodes {
    private static final Duration URGENT = Duration.ofMillis(200);
    private static final Duration WATCHFUL = Duration.ofMillis(400);
    /// The leader may be out of the client's reach for good.
    private static final Duration SEARCHING = Duration.ofSeconds(1);

    private final Map<Address, KnownNode> nodes = new LinkedHashMap<>();
    private final String zone;
    private final RandomGenerator random;
    private @Nullable ClusterId cluster;
    /// The highest that the nodes of the cluster have reported.
    private long term;
    private long revision;

    /// The node for a request.
    ///
    /// @param elapsedMillis the cluster's clock for durations, as that node estimates it
    record Target(KnownNode node, URI uri, ClusterId cluster, long elapsedMillis) {}

    /// @param turn chooses among the IP addresses of a name
    record Probe(KnownNode node, int turn) {}

    /// @param zone of the client; empty for none
    KnownNodes(List<Address> given, String zone, RandomGenerator random) {
        this.zone = zone;
        this.random = random;
        for (var address : given)
            nodes.put(address, new KnownNode(address, true, random.nextInt()));
    }

    // Choices.

    /// Returns null if no node answers. If the leader is out of reach, any node forwards a write.
    synchronized @Nullable Target choose(boolean isWrite, long nowNanos) {
        KnownNode best = null;
        long bestRank = Long.MAX_VALUE;
        for (var node : nodes.values()) {
            var health = healthOf(node, nowNanos);
            long rank = health == Health.DOWN
                    ? Long.MAX_VALUE
                    : rank(node, health, isWrite, nowNanos);
            if (rank < bestRank) best = node;
            bestRank = Math.min(rank, bestRank);
        }
        if (best == null || healthOf(best, nowNanos) != Health.HEALTHY) probeAllSoon(nowNanos);
        if (best == null) return null;
        var state = Objects.requireNonNull(best.state);
        if (isWrite && !state.leads()) probeAll(SEARCHING, nowNanos);
        return new Target(best, Objects.requireNonNull(best.uri), state.cluster(),
                state.elapsedMillis() + Math.max(0, nowNanos - best.heardNanos) / 1_000_000);
    }

    /// Returns a number whose digits are the criteria, the weightiest first. A lower one is better.
    private long rank(KnownNode node, Health health, boolean isWrite, long nowNanos) {
        var state = Objects.requireNonNull(node.state);
        int[] criteria = {penalty(health != Health.HEALTHY) + penalty(health == Health.LATE),
                penalty(isWrite ? !state.leads() : node.isFull(nowNanos)),
                // Without a leader, only a node with this client's last revision can answer it.
                penalty(health != Health.HEALTHY && state.revision().number() < revision),
                penalty(state.isStandby()), penalty(!zone.isEmpty() && !zone.equals(state.zone())),
                node.distance(), penalty(state.leads()), node.lot & 0x7f};
        long rank = 0;
        for (int criterion : criteria)
            rank = rank << 7 | criterion;
        return rank;
    }

    private static int penalty(boolean applies) {
        return applies ? 1 : 0;
    }

    private Health healthOf(KnownNode node, long nowNanos) {
        return node.health(cluster, term, nowNanos);
    }

    /// Whether the calls at this node should move.
    synchronized boolean hasHealthierThan(KnownNode node, long nowNanos) {
        var own = healthOf(node, nowNanos);
        if (own == Health.HEALTHY) return false;
        probeAllSoon(nowNanos);
        return nodes.values().stream().map(other -> healthOf(other, nowNanos))
                .anyMatch(other -> other.compareTo(own) < 0 && other != Health.LATE);
    }

    synchronized boolean isStale(KnownNode node, long nowNanos) {
        return healthOf(node, nowNanos) == Health.STALE;
    }

    /// Returns null if some node answers.
    synchronized @Nullable Outcome whyUnavailable(long nowNanos) {
        if (nodes.values().stream().anyMatch(node -> healthOf(node, nowNanos) != Health.DOWN))
            return null;
        var reasons = nodes.values().stream().map(KnownNode::problem)
                .collect(Collectors.joining("; "));
        return nodes.values().stream().anyMatch(KnownNode::refusesLogin)
                ? new Outcome.Refused(new Refusal.Forbidden(reasons))
                : new Outcome.Overloaded(Outcome.Busy.NOT_READY, reasons);
    }

    private Stream<NodeFailure> failures() {
        return nodes.values().stream().map(node -> node.failure).filter(Objects::nonNull);
    }

    /// Returns null once a node has answered, and otherwise the reasons.
    synchronized @Nullable Outcome awaitFirstAnswer(Duration timeout) {
        long beganNanos = System.nanoTime();
        try {
            while (cluster == null
                    && failures().filter(it -> !it.isTemporary()).count() < nodes.size()) {
                var left = timeout.minusNanos(System.nanoTime() - beganNanos);
                if (!left.isPositive()) break;
                probeAllSoon(System.nanoTime());
                TimeUnit.NANOSECONDS.timedWait(this,
                        Collections.min(List.of(left, URGENT)).toNanos());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return cluster == null ? whyUnavailable(System.nanoTime()) : null;
    }

    // Probes.

    /// Called while a call waits for longer than usual.
    synchronized void probeAllSoon(long nowNanos) {
        probeAll(URGENT, nowNanos);
    }

    private void probeAll(Duration age, long nowNanos) {
        for (var node : nodes.values())
            node.probeIfOlderThan(age, nowNanos);
    }

    /// Called while a watch waits at this node, whose silence would not show that it hangs.
    synchronized void keepProbing(KnownNode node, long nowNanos) {
        node.probeIfOlderThan(WATCHFUL, nowNanos);
    }

    /// Begins the probes that are due. Each must end with [#onProbed] or [#onProbeFailed].
    synchronized List<Probe> beginProbes(long nowNanos) {
        var due = new ArrayList<Probe>(0);
        for (var node : nodes.values())
            if (node.beginsProbe(nowNanos)) due.add(new Probe(node, node.failures));
        return due;
    }

    // Replies and failures.

    synchronized void onProbed(KnownNode node, URI uri, NodeState state, long nowNanos) {
        node.onProbed(uri, state, nowNanos);
        if (cluster == null || node.isGiven && isSuccessor(state, nowNanos)) {
            cluster = state.cluster();
            term = 0;
            notifyAll();
        }
        if (!state.cluster().equals(cluster)) return;
        note(state);
        // A node that lags may list removed members, or lack new ones.
        if (healthOf(node, nowNanos) == Health.HEALTHY) {
            for (var it : nodes.values())
                it.isRemoved = !it.isGiven && !state.members().contains(it.address);
            nodes.values().removeIf(it -> it.isRemoved);
        }
        for (var address : state.members())
            nodes.computeIfAbsent(address, _ -> new KnownNode(address, false, random.nextInt()));
    }

    private boolean isSuccessor(NodeState other, long nowNanos) {
        return !other.cluster().equals(cluster) && other.revision().number() >= revision
                && other.staleMillis() != NodeState.NOT_READY && whyUnavailable(nowNanos) != null;
    }

    synchronized void onProbeFailed(KnownNode node, NodeFailure failure) {
        node.onProbeFailed(failure);
        notifyAll();
    }

    synchronized void onReply(KnownNode node, NodeState state, long nowNanos) {
        node.onReply(state, nowNanos);
        if (state.cluster().equals(cluster)) note(state);
        if (healthOf(node, nowNanos) != Health.HEALTHY) probeAllSoon(nowNanos);
    }

    /// Called if a node had no room for a read, which another one may have.
    synchronized void onFull(KnownNode node, long nowNanos) {
        node.onFull(nowNanos);
    }

    private void note(NodeState state) {
        term = Math.max(term, state.term());
        revision = Math.max(revision, state.revision().number());
    }

    /// The other nodes may be about to leave too, so the client asks them for the new members.
    synchronized void onFailure(KnownNode node, NodeFailure failure, long nowNanos) {
        node.onFailure(failure);
        probeAllSoon(nowNanos);
    }
}
