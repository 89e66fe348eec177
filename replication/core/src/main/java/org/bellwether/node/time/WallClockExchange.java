package org.bellwether.node.time;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.bellwether.api.NodeId;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.context.Platform;
import org.bellwether.node.loop.Loop;
import org.bellwether.raft.Raft;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;
import org.jspecify.annotations.Nullable;

/// Reads the wall clocks of this node and of all members that it is linked to.
///
/// Each reading is kept as its distance from this node's monotonic clock, so a step of this node's
/// wall clock changes none of the others.
public final class WallClockExchange {

    private static final long NANOS = 1_000_000;
    private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long READING_NANOS_MAX = Duration.ofSeconds(4).toNanos();
    /// Both clocks are rounded to milliseconds.
    private static final long JITTER_MILLIS = 2;

    private final NodeId self;
    private final Loop loop;
    private final LongSupplier wallMillis;
    private final Transport transport;
    private final NodeContext context;
    private final Map<NodeId, Reading> readings = new TreeMap<>();
    /// The ID of a request is this number plus the time of sending, so that a reply to an earlier
    /// process has no plausible round trip.
    private final long idOffset;
    private long roundNanos;
    private long ownOffsetMillis;
    private @Nullable ClockRange majorityOffset;

    private record Reading(ClockRange offset, long sentNanos) {}

    public WallClockExchange(NodeId self, Platform platform, Transport transport,
            NodeContext context) {
        this.self = self;
        this.loop = platform.loop();
        this.wallMillis = platform.wallMillis();
        this.transport = transport;
        this.context = context;
        this.idOffset = platform.firstRequestId();
        this.roundNanos = loop.nanoTime() - ROUND_NANOS;
    }

    long ownMillis() {
        return ClusterClock.valid(wallMillis.getAsLong());
    }

    /// Returns the dates that a majority of the voters vouches for; null if too few have answered.
    @Nullable
    ClockRange majority(long nowNanos, long ownMillis) {
        long offset = ownMillis - millisOf(nowNanos);
        if (majorityOffset == null || Math.abs(offset - ownOffsetMillis) > JITTER_MILLIS) {
            // The other clocks may have been set too.
            if (Math.abs(offset - ownOffsetMillis) > ClusterClock.AGREEMENT_MILLIS)
                roundNanos = nowNanos - ROUND_NANOS;
            ownOffsetMillis = offset;
            majorityOffset = offsetOfMajority(nowNanos);
        }
        return majorityOffset == null ? null : majorityOffset.plus(millisOf(nowNanos));
    }

    private @Nullable ClockRange offsetOfMajority(long nowNanos) {
        var raft = context.raft();
        if (raft == null) return null;
        var voters = raft.membership().voters();
        var offsets = new ArrayList<ClockRange>();
        for (var voter : voters) {
            var offset = offsetOf(voter, nowNanos);
            if (offset != null) offsets.add(offset);
        }
        return ClockRange.ofMajority(offsets, voters.size());
    }

    private @Nullable ClockRange offsetOf(NodeId node, long nowNanos) {
        if (node.equals(self)) return ClockRange.at(ownOffsetMillis);
        var reading = readings.get(node);
        return reading == null || isOld(reading.sentNanos, nowNanos) ? null : reading.offset;
    }

    /// Returns what a node's clock shows; null if it has not answered lately.
    @Nullable
    ClockRange of(NodeId node, long nowNanos) {
        var offset = offsetOf(node, nowNanos);
        return offset == null ? null : offset.plus(millisOf(nowNanos));
    }

    public void received(NodeId from, PeerMessage.OfClocks message) {
        switch (message) {
            case PeerMessage.ClockRequest(long id) ->
                context.send(from, new PeerMessage.ClockReply(id, ownMillis()));
            case PeerMessage.ClockReply(long id, long millis) ->
                read(from, id - idOffset, ClusterClock.valid(millis));
        }
    }

    private void read(NodeId peer, long sentNanos, long millis) {
        long nowNanos = loop.nanoTime();
        var last = readings.get(peer);
        if (nowNanos - sentNanos < 0 || isOld(sentNanos, nowNanos)
                || last != null && sentNanos - last.sentNanos < 0)
            return;
        readings.put(peer, new Reading(
                new ClockRange(millis - millisOf(nowNanos), millis - millisOf(sentNanos)),
                sentNanos));
        forgetMajority();
    }

    private void forgetMajority() {
        majorityOffset = null;
    }

    /// The reply arrives before an election can end, so the first entry has the majority's date.
    public void linkOpened(NodeId peer) {
        ask(peer);
    }

    void onHeartbeat(Raft raft, long nowNanos) {
        readings.values().removeIf(reading -> isOld(reading.sentNanos, nowNanos));
        forgetMajority();
        askIfDue(raft, nowNanos);
    }

    /// The voters or the cluster version may have changed.
    void clusterChanged() {
        forgetMajority();
        var raft = context.raft();
        if (raft != null) askIfDue(raft, loop.nanoTime());
    }

    private void askIfDue(Raft raft, long nowNanos) {
        if (nowNanos - roundNanos < ROUND_NANOS) return;
        roundNanos = nowNanos;
        for (var member : raft.membership().members()) {
            if (!member.id().equals(self) && transport.isLinked(member.id())) ask(member.id());
        }
    }

    private void ask(NodeId peer) {
        // A peer that cannot be asked yet must not wait for a whole round.
        if (!context.isUnderstoodBy(peer)) roundNanos = loop.nanoTime() - ROUND_NANOS;
        context.send(peer, new PeerMessage.ClockRequest(idOffset + loop.nanoTime()));
    }

    private static boolean isOld(long sentNanos, long nowNanos) {
        return nowNanos - sentNanos > READING_NANOS_MAX;
    }

    private static long millisOf(long nanos) {
        return Math.floorDiv(nanos, NANOS);
    }
}
