package org.bellwether.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// The leader's knowledge about one follower's log (`nextIndex` and `matchIndex` of Raft, figure 2,
/// with the pipelining of thesis §10.2.1).
///
/// The leader *probes* with one append at a time until it finds an entry that both logs hold. Then
/// it *streams*: it sends appends ahead, up to a limit, without waiting for replies. After a
/// rejection, a lost append or a closed link it probes again, from the last entry that the follower
/// has acknowledged.
final class Progress {
    final NodeId peer;

    /// The last entry that the follower has acknowledged.
    long match;
    /// The next index to send.
    long next;
    boolean streaming;
    /// A probe is unanswered. Nothing more is sent before its reply or a heartbeat's reply.
    boolean waiting;
    /// A timed heartbeat was sent after that probe.
    private boolean probeIsOld;
    /// Entries are being read from the log on disk.
    boolean fetching;

    /// Last index of each unacknowledged append.
    private final Deque<Long> inFlight = new ArrayDeque<>();

    /// Ticks since the last message of the current term.
    int silentTicks;
    boolean heardEver;
    /// The latest heartbeat round that the follower has answered.
    long echoedRound;
    long appliedIndex;
    /// Entries that the follower had acknowledged and lost; null if none.
    PeerReport.@Nullable MissingEntries missing;
    long bytesSent;
    /// The highest commit index that the follower was sent.
    long commitSent;

    /// The state at the last timed heartbeat, for [#detectsLoss].
    private long nextAtHeartbeat;
    private long matchAtHeartbeat;
    private long heartbeatRound;
    private int stalledHeartbeats;
    private boolean awaitsHeartbeatReply;

    Progress(NodeId peer, long next) {
        this.peer = peer;
        this.next = next;
        this.nextAtHeartbeat = next;
    }

    boolean maySend(int appendsInFlightMax) {
        if (fetching) return false;
        return streaming ? inFlight.size() < appendsInFlightMax : !waiting;
    }

    void sent(long lastIndex, boolean hasEntries) {
        if (streaming) {
            if (hasEntries) inFlight.addLast(lastIndex);
            next = lastIndex + 1;
        } else {
            waiting = true;
            probeIsOld = false;
        }
    }

    /// A probe is repeated only after a timed heartbeat. Replies to read rounds may arrive by the
    /// thousand while a slow disk delays the reply to the probe.
    boolean mayRepeatProbe() {
        return !streaming && (!waiting || probeIsOld);
    }

    void acknowledged(long index) {
        match = Math.max(match, index);
        next = Math.max(next, match + 1);
        streaming = true;
        waiting = false;
        while (!inFlight.isEmpty() && inFlight.peekFirst() <= match)
            inFlight.removeFirst();
    }

    /// The follower lacks entries that it had acknowledged: it was started from an older copy of
    /// its data folder, or the end of its log was unreadable and was truncated. Its disk has broken
    /// the promise on which Raft depends. Committed entries are safe as long as this leader holds
    /// them, so they are sent again at once.
    void lostAcknowledged(long after) {
        missing = new PeerReport.MissingEntries(after, match);
        match = after;
    }

    /// Forgets the appends that were sent ahead and probes again, starting at `from`.
    void probeFrom(long from) {
        next = Math.max(from, match + 1);
        streaming = false;
        waiting = false;
        inFlight.clear();
    }

    /// Messages under way may be lost, so the leader probes again: from the last acknowledged
    /// entry, or, if there is none yet, from the last guess. A new leader knows no acknowledged
    /// entry, and the first entry of the log would be the worst guess.
    void resumeProbing() {
        if (streaming) {
            probeFrom(match + 1);
        } else {
            waiting = false;
        }
    }

    boolean hasInFlight() {
        return !inFlight.isEmpty();
    }

    void tick() {
        if (silentTicks < Integer.MAX_VALUE) silentTicks++;
    }

    void heard() {
        silentTicks = 0;
        heardEver = true;
    }

    /// The applied index may fall: the follower may have been started with older tables.
    void heartbeatAnswered(Message.HeartbeatReply reply) {
        if (reply.round() < echoedRound) return;
        echoedRound = reply.round();
        appliedIndex = reply.appliedIndex();
    }

    /// Called for timed heartbeats only, not for read rounds. Records the state for [#detectsLoss],
    /// unless the last record still waits for its reply: a round trip may take longer than the
    /// heartbeat interval.
    void heartbeatSent(long round) {
        probeIsOld = waiting;
        if (awaitsHeartbeatReply && streaming) return;
        stalledHeartbeats = hasInFlight() && match == matchAtHeartbeat ? stalledHeartbeats + 1 : 0;
        heartbeatRound = round;
        nextAtHeartbeat = next;
        matchAtHeartbeat = match;
        awaitsHeartbeatReply = true;
    }

    /// Whether the reply to the recorded heartbeat, or to a later one, shows that an append was
    /// lost, or suggests that an acknowledgement was lost. A link keeps the order of messages, so
    /// every append that was sent before the heartbeat has arrived before it. A false alarm costs
    /// one repeated append.
    boolean detectsLoss(Message.HeartbeatReply reply) {
        if (!awaitsHeartbeatReply || reply.round() < heartbeatRound) return false;
        awaitsHeartbeatReply = false;
        if (!streaming) return false;
        boolean appendLost = reply.last().index() < nextAtHeartbeat - 1;
        return appendLost || stalledHeartbeats >= 2;
    }
}
