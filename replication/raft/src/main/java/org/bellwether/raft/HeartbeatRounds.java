package org.bellwether.raft;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// The heartbeats of a leader, in numbered rounds. A round that a majority has answered proves that
/// this node led when the round *started*, so it confirms the reads that arrived before (Raft §8).
///
/// Rounds overlap, so that a read does not wait for the round trip of another.
final class HeartbeatRounds {
    private final Raft core;
    private final Map<NodeId, Progress> followers;
    private final Deque<WaitingRead> waitingReads = new ArrayDeque<>();
    private long lastQueuedTicket;

    private long latest;
    private long confirmed;
    private long latestAtTick;
    /// The voters that rounds for reads ask; null if they must be chosen again.
    private @Nullable List<Progress> readVoters;
    /// Whether the latest round has asked only these voters.
    private boolean isPartial;
    /// A round that had to ask the remaining voters. Its replies show the fastest ones.
    private long widenedRound;

    /// A read that waits for a round, and then needs the log applied up to `index`.
    ///
    /// @param replica the node that asked; null for this node's own callers
    private record WaitingRead(long round, long index, @Nullable NodeId replica, long ticket) {}

    /// @param followers all other nodes of the current membership
    HeartbeatRounds(Raft core, Map<NodeId, Progress> followers) {
        this.core = core;
        this.followers = followers;
    }

    long latest() {
        return latest;
    }

    void tick() {
        if (confirmed < latestAtTick) askRemainingVoters();
        latestAtTick = latest;
    }

    /// Starts a timed round.
    void start() {
        latest++;
        isPartial = false;
        for (var follower : followers.values())
            send(follower);
        confirm();
    }

    void send(Progress follower) {
        core.out.send(follower.peer, new Message.Heartbeat(core.term(), latest,
                Math.min(core.commitIndex(), follower.received)));
        follower.window.heartbeatSent();
    }

    /// Called when the membership or a link has changed.
    void chooseVotersAgain() {
        readVoters = null;
    }

    /// The reads of this node's own callers that have arrived so far join the next round.
    void addOwnReads() {
        if (!core.pendingReads.hasUnconfirmed()) return;
        long newest = core.pendingReads.newest();
        if (newest == lastQueuedTicket) return;
        lastQueuedTicket = newest;
        add(null, newest);
    }

    /// @param replica the node that asked; null for this node's own callers
    void add(@Nullable NodeId replica, long ticket) {
        waitingReads.add(new WaitingRead(latest + 1, core.commitIndex(), replica, ticket));
        startForReads();
    }

    /// Every voter that is asked must wake up and answer. So this round asks only as many voters as
    /// a majority needs, and those that answered fastest. If they do not answer within a tick or
    /// two, it asks the others as well.
    private void startForReads() {
        if (latest - confirmed >= PendingReads.OPEN_PROOFS_MAX) return;
        latest++;
        isPartial = true;
        if (readVoters == null) readVoters = fastestVoters();
        for (var voter : readVoters)
            send(voter);
        confirm();
    }

    private List<Progress> fastestVoters() {
        int others = core.electorate().majority()
                - (core.electorate().isVoter(core.self) ? 1 : 0);
        return followers.values().stream()
                .filter(follower -> core.electorate().isVoter(follower.peer)
                        && core.connected.contains(follower.peer))
                .sorted(Comparator.comparingLong((Progress follower) -> follower.echoedRound)
                        .reversed())
                .limit(others).toList();
    }

    void askRemainingVoters() {
        if (!isPartial || confirmed == latest) return;
        isPartial = false;
        for (var follower : followers.values()) {
            boolean asked = readVoters != null && readVoters.contains(follower);
            if (!asked && core.electorate().isVoter(follower.peer)) send(follower);
        }
        if (widenedRound <= confirmed) widenedRound = latest;
    }

    /// Confirms the reads that waited for a round that a majority has answered by now.
    void confirm() {
        long answered = core.electorate().majorityOf(
                id -> id.equals(core.self) ? latest : follower(id).echoedRound);
        if (answered <= confirmed) return;
        // The rounds after a widened one have asked only the slow voters.
        boolean hasWidened = confirmed < widenedRound && answered >= widenedRound;
        if (hasWidened) chooseVotersAgain();
        confirmed = answered;
        while (!waitingReads.isEmpty() && waitingReads.peekFirst().round <= answered) {
            var read = waitingReads.removeFirst();
            if (read.replica == null) {
                core.pendingReads.confirm(read.ticket, read.index);
            } else {
                core.out.send(read.replica,
                        new Message.ReadReply(core.term(), read.ticket, read.index));
            }
        }
        if (!waitingReads.isEmpty() && (hasWidened || waitingReads.getLast().round > latest))
            startForReads();
    }

    /// The latest round that gives the leader a lease. A reply counts only if its sender has synced
    /// the current membership, which switches leases on: then it keeps the promise even after a
    /// restart. It is not enough that some majority has synced it, because another majority may
    /// answer the round.
    long latestForLease() {
        long membershipIndex = core.log.membershipIndex();
        return core.electorate().majorityOf(id -> {
            if (id.equals(core.self)) return latest;
            var follower = follower(id);
            return follower.match >= membershipIndex ? follower.echoedRound : 0;
        });
    }

    private Progress follower(NodeId voter) {
        return Objects.requireNonNull(followers.get(voter), "every other voter is followed");
    }
}
