package org.bellwether.node;

import java.time.Duration;
import java.util.function.LongConsumer;
import org.bellwether.api.NodeId;
import org.bellwether.api.PatientCaller;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.membership.MemberHeaps;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage;

/// Measures for how long writes wait behind earlier ones, and adds that time to the timeouts of
/// [patient callers][PatientCaller]. A script may run for as long as a write may wait, so such a
/// write would end as *unknown* in a healthy cluster.
///
/// The leader tells the other nodes about its delays. Each node adds those of its own messages in
/// pieces.
final class WriteDelays {
    /// A delay below this fraction of a heartbeat is usual work, and does not count.
    private static final int USUAL_SHARE = 10;
    /// News of a delay can be late by this many election timeouts.
    private static final int LATE_TIMEOUTS = 2;

    private final NodeId self;
    private final ClusterConfig config;
    private final Loop loop;
    private final NodeContext context;
    private final MemberHeaps heaps;
    private final LongConsumer postpone;
    /// Time since the last heartbeat in which writes have waited for a transfer.
    private long waitingNanos;
    private long lastTickNanos;
    private boolean wasWaiting;
    private long totalNanos;
    /// The time before this one is counted. Delays that overlap count once.
    private long countedUntilNanos;

    /// @param postpone moves the deadlines of the waiting writes by so many nanoseconds
    WriteDelays(NodeSettings settings, Loop loop, NodeContext context, MemberHeaps heaps,
            LongConsumer postpone) {
        this.self = settings.self();
        this.config = settings.cluster();
        this.loop = loop;
        this.context = context;
        this.heaps = heaps;
        this.postpone = postpone;
    }

    /// See [org.bellwether.api.KeyValueStore#writeDelayNanos].
    long totalNanos() {
        return totalNanos;
    }

    /// Reads the clock, because ticks are late while the loop copies large messages.
    ///
    /// @param isWaiting whether writes wait for large messages or replies
    void onTick(boolean isWaiting) {
        if (!isWaiting && !wasWaiting) return;
        long now = loop.nanoTime();
        if (wasWaiting) waitingNanos += now - lastTickNanos;
        lastTickNanos = now;
        wasWaiting = isWaiting;
    }

    /// Called before overdue writes are answered.
    ///
    /// @param busyNanos that this node has spent on executing writes since the last call
    void onHeartbeat(Raft raft, long busyNanos) {
        long nanos = busyNanos + waitingNanos;
        waitingNanos = 0;
        if (nanos < config.heartbeat().toNanos() / USUAL_SHARE) return;
        add(nanos);
        if (!raft.leads()) return;
        var news = new PeerMessage.LeaderBusy((int) Duration.ofNanos(nanos).toMillis());
        for (var member : raft.membership().members()) {
            if (!member.id().equals(self) && heaps.isKnown(member.id()))
                context.send(member.id(), news);
        }
    }

    void received(Raft raft, NodeId from, PeerMessage.LeaderBusy news) {
        if (from.equals(raft.leader())) add(Duration.ofMillis(news.millis()).toNanos());
    }

    /// Counts a delay that has ended just now.
    void add(long nanos) {
        long nowNanos = loop.nanoTime();
        long uncounted = Math.max(nanos, LATE_TIMEOUTS * config.electionTimeout().toNanos());
        if (totalNanos > 0) uncounted = Math.min(uncounted, nowNanos - countedUntilNanos);
        long counted = Math.min(nanos, uncounted);
        if (counted <= 0) return;
        countedUntilNanos = nowNanos - uncounted + counted;
        totalNanos += counted;
        postpone.accept(counted);
    }
}
