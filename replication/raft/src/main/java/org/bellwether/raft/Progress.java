package org.bellwether.raft;

import org.bellwether.api.NodeId;
import org.bellwether.raft.SendWindow.SentAppend;
import org.jspecify.annotations.Nullable;

/// The leader's knowledge about one follower's log (`nextIndex` and `matchIndex` of Raft, figure 2,
/// with the pipelining of thesis §10.2.1).
///
/// The leader *probes* with one append at a time until it finds an entry that both logs hold. Then
/// it *streams*: it sends appends ahead, up to a limit, without waiting for replies. After a
/// rejection, a lost append or a closed link it probes again, from the last entry that the follower
/// has received.
///
/// An acknowledgement waits for the follower's disk, but a heartbeat reply does not. So the replies
/// keep the stream going while that disk is slow. Only acknowledgements count for a commit.
final class Progress {
    /// After so many heartbeats without progress, the leader asks for an acknowledgement again.
    private static final int STALLED_HEARTBEATS_MAX = 2;

    final NodeId peer;
    final SendWindow window;

    /// The last entry that the follower has acknowledged.
    long match;
    /// The last entry that the follower is known to hold, synced or not. A crash may lose it.
    long received;
    /// The next index to send.
    long next;
    boolean streaming;
    /// A probe is unanswered. Nothing more is sent before its reply or a heartbeat's reply.
    boolean waiting;
    /// A timed heartbeat was sent after that probe.
    private boolean probeIsOld;
    /// Entries are being read from the log on disk.
    boolean fetching;
    /// The append that probes from `next`; null if none was sent.
    private @Nullable SentAppend probe;

    /// Ticks since the last message of the current term.
    int silentTicks;
    /// Ticks for which the follower has held entries without acknowledging any of them.
    long unsyncedTicks;
    boolean heardEver;
    /// The latest heartbeat round that the follower has answered.
    long echoedRound;
    long appliedIndex;
    /// Entries that the follower had acknowledged and lost; null if none.
    PeerReport.@Nullable MissingEntries missing;
    long bytesSent;
    /// The highest commit index that the follower was sent.
    long commitSent;

    /// The state at the last timed heartbeat, for [#detectLoss].
    private long nextAtHeartbeat;
    private long matchAtHeartbeat;
    private long heartbeatRound;
    private int stalledHeartbeats;
    private boolean awaitsHeartbeatReply;

    Progress(NodeId peer, long next, RaftConfig config) {
        this.peer = peer;
        this.window = new SendWindow(config);
        this.next = next;
        this.nextAtHeartbeat = next;
    }

    /// Returns the last entry that the follower should hold when the next message reaches it.
    long expectedLast() {
        return streaming ? next - 1 : match;
    }

    boolean maySend() {
        if (fetching) return false;
        return streaming ? window.hasRoom() : !waiting;
    }

    void sent(SentAppend append) {
        bytesSent += append.entryBytes();
        if (streaming) {
            advancePast(append);
        } else {
            probe = append;
            awaitReply();
        }
    }

    void awaitReply() {
        waiting = true;
        probeIsOld = false;
    }

    private void advancePast(SentAppend append) {
        if (append.lastIndex() >= next) window.add(append);
        next = append.lastIndex() + 1;
    }

    /// A probe is repeated only after a timed heartbeat. Replies to read rounds may arrive by the
    /// thousand while a slow disk delays the reply to the probe.
    boolean mayRepeatProbe() {
        return !streaming && (!waiting || probeIsOld);
    }

    void acknowledged(long index) {
        if (index > match) {
            stalledHeartbeats = 0;
            unsyncedTicks = 0;
        }
        match = Math.max(match, index);
        next = Math.max(next, match + 1);
        received = Math.max(received, match);
        window.acknowledgedThrough(match);
        startStreaming();
    }

    /// The follower's log equals the leader's up to this index, but may not be synced.
    void receivedThrough(long index) {
        // A restarted follower commits nothing until an append arrives. If no acknowledgement is
        // outstanding, only further probes would make up for a lost one.
        if (probe != null && probe.lastIndex() > match && index >= probe.lastIndex()
                && window.hasRoom()) {
            advancePast(probe);
            // A new leader waits for this acknowledgement, so it asks again without delay.
            stalledHeartbeats = STALLED_HEARTBEATS_MAX;
            startStreaming();
        }
        if (!streaming) return;
        received = Math.max(received, Math.min(index, next - 1));
        window.receivedThrough(received);
    }

    private void startStreaming() {
        streaming = true;
        waiting = false;
        probe = null;
    }

    /// The follower lacks entries that it had acknowledged: it was started from an older copy of
    /// its data directory, or the end of its log was unreadable and was truncated. Its disk has broken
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
        probe = null;
        received = Math.min(received, next - 1);
        window.rewindTo(next);
    }

    /// Messages under way may be lost, so the leader probes again: from the last received
    /// entry, or, if there is none yet, from the last guess. A new leader knows no received
    /// entry, and the first entry of the log would be the worst guess.
    void resumeProbing() {
        if (streaming) {
            probeFrom(received + 1);
        } else {
            waiting = false;
        }
    }

    void tick() {
        if (silentTicks < Integer.MAX_VALUE) silentTicks++;
        unsyncedTicks = received > match ? unsyncedTicks + 1 : 0;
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

    /// Called for timed heartbeats only, not for read rounds. Records the state for [#detectLoss],
    /// unless the last record still waits for its reply: a round trip may take longer than the
    /// heartbeat interval.
    void heartbeatSent(long round) {
        probeIsOld = waiting;
        if (awaitsHeartbeatReply && streaming) return;
        boolean isStalled = streaming && match < next - 1 && match == matchAtHeartbeat;
        stalledHeartbeats = isStalled ? stalledHeartbeats + 1 : 0;
        heartbeatRound = round;
        nextAtHeartbeat = next;
        matchAtHeartbeat = match;
        awaitsHeartbeatReply = true;
    }

    enum Loss {
        NONE, APPEND,
        /// It may also be waiting for the follower's disk.
        ACKNOWLEDGEMENT
    }

    /// Returns what seems lost, given the reply to the recorded heartbeat or to a later one. A link
    /// keeps the order of messages, so every append that was sent before the heartbeat has arrived
    /// before it. A false alarm costs one repeated append.
    Loss detectLoss(Message.HeartbeatReply reply) {
        if (!awaitsHeartbeatReply || reply.round() < heartbeatRound) return Loss.NONE;
        awaitsHeartbeatReply = false;
        if (!streaming) return Loss.NONE;
        if (reply.last().index() < nextAtHeartbeat - 1) return Loss.APPEND;
        if (stalledHeartbeats < STALLED_HEARTBEATS_MAX || match == next - 1) return Loss.NONE;
        return received > match ? Loss.ACKNOWLEDGEMENT : Loss.APPEND;
    }
}
