package org.bellwether.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.bellwether.api.NodeId;
import org.bellwether.raft.SendWindow.SentAppend;
import org.jspecify.annotations.Nullable;

/// Appends entries to the log and replicates them to all other nodes (Raft §5.3, §5.4). It steps
/// down when it hears no majority for an election timeout (check-quorum), and hands over when its
/// own disk has not answered for that long.
final class Leader implements Role {
    private final Raft core;
    private final Map<NodeId, Progress> followers = new TreeMap<>();
    private final HeartbeatRounds rounds;
    /// Index of the empty entry that began this term. Before it is committed, the leader does not
    /// know which entries are committed (Raft §8).
    private long termStart;
    private long commitIndexMax = Long.MAX_VALUE;
    private int heartbeatTicks;
    /// How long this leader has waited for its disk while the other voters could do without it.
    private int replaceableTicks;

    private @Nullable NodeId transferTo;
    private int transferTicks;
    /// Whether a node was told in this term to take over. This message may still be under way long
    /// after the transfer was given up, and its receiver is elected at once.
    private boolean timeoutNowSent;

    Leader(Raft core) {
        this.core = core;
        this.rounds = new HeartbeatRounds(core, followers);
        updateFollowers();
    }

    /// Follows the nodes of the current membership.
    private void updateFollowers() {
        var peers = core.electorate().peers();
        followers.keySet().retainAll(peers);
        rounds.chooseVotersAgain();
        long next = core.log.last().index() + 1;
        for (var peer : peers)
            followers.computeIfAbsent(peer, _ -> new Progress(peer, next, core.config));
    }

    @Override
    public NodeId leader() {
        return core.self;
    }

    /// Raft §8: appends the empty entry of the new term. It also announces the new leader.
    void appendFirstEntry() {
        termStart = core.log.last().index() + 1;
        for (var follower : followers.values())
            follower.probeFrom(termStart);
        append(List.of(Entry.empty(new Position(core.term(), termStart))));
        advanceCommit();
    }

    void propose(List<byte[]> payloads) {
        if (transferring())
            throw new IllegalStateException("a proposal arrived during a leadership transfer");
        var entries = new ArrayList<Entry>(payloads.size());
        long index = core.log.last().index();
        for (var payload : payloads) {
            entries.add(Entry.of(new Position(core.term(), ++index), Entry.Kind.COMMANDS, payload));
        }
        append(entries);
    }

    boolean mayReconfigure() {
        return !transferring() && core.commitIndex() >= termStart && core.membershipIsCommitted();
    }

    void reconfigure(Membership next) {
        if (!mayReconfigure()) {
            throw new IllegalStateException(
                    "a membership was proposed before the last one was committed");
        }
        if (!core.membership().changesAtMostOneVoter(next)) {
            throw new IllegalStateException("the change from " + core.membership() + " to " + next
                    + " affects more than one voter");
        }
        var position = new Position(core.term(), core.log.last().index() + 1);
        core.appendToLog(Entry.of(position, Entry.Kind.MEMBERSHIP, next.encode()));
        updateFollowers();
        replicateToAll();
        // The change may have made the majority smaller, so that more entries are committed.
        advanceCommit();
    }

    private void append(List<Entry> entries) {
        for (var entry : entries)
            core.appendToLog(entry);
        replicateToAll();
    }

    // Replication.

    private void replicateToAll() {
        for (var follower : followers.values())
            replicate(follower);
    }

    private void replicate(Progress follower) {
        while (follower.next <= core.log.last().index() && follower.maySend()) {
            if (follower.next <= core.log.base().index()) {
                offerSnapshot(follower);
                return;
            }
            if (!core.log.inMemory(follower.next)) {
                follower.fetching = true;
                core.out.fetch(new Effects.Fetch(follower.peer, follower.next,
                        core.config.appendBytesMax()));
                return;
            }
            send(follower, core.log.slice(follower.next, core.config.appendBytesMax()));
        }
    }

    /// The offer is also a probe: the follower answers when its log has reached the base. Only
    /// that answer ends the probing, because it tells how many later entries the snapshot covers.
    private void offerSnapshot(Progress follower) {
        follower.probeFrom(follower.match + 1);
        core.out.send(follower.peer, new Message.SnapshotOffer(core.term(), core.log.base()));
        follower.awaitReply();
    }

    /// A probe is sent even if it has no entries: it asks up to where the logs are equal.
    private void probe(Progress follower) {
        if (follower.next <= core.log.last().index()) {
            replicate(follower);
        } else if (follower.maySend()) {
            send(follower, List.of());
        }
    }

    private void send(Progress follower, List<Entry> entries) {
        var append = new Message.Append(core.term(), core.log.positionAt(follower.next - 1),
                entries, core.commitIndex());
        core.out.send(follower.peer, append);
        long bytes = 0;
        for (var entry : entries)
            bytes += entry.bytes();
        follower.commitSent = Math.max(follower.commitSent,
                Math.min(core.commitIndex(), append.last().index()));
        follower.sent(new SentAppend(append.last().index(), bytes));
        if (follower.window.needsHeartbeat()) rounds.send(follower);
    }

    void fetched(NodeId peer, List<Entry> entries) {
        var follower = followers.get(peer);
        if (follower == null || !follower.fetching) return;
        follower.fetching = false;
        // The log or the follower's next index may have changed while the entries were read.
        boolean fits = !entries.isEmpty() && entries.getFirst().index() == follower.next
                && core.log.holds(entries.getLast().position());
        if (fits && follower.maySend()) send(follower, entries);
        replicate(follower);
    }

    void holdCommit(long index) {
        commitIndexMax = index > termStart ? index - 1 : Long.MAX_VALUE;
        advanceCommit();
    }

    /// Commits what a majority has synced (Raft §5.3), if §5.4.2 allows it.
    private void advanceCommit() {
        long index = Math.min(core.majorityMatched(this), commitIndexMax);
        if (index <= core.commitIndex() || !core.mayCommit(index)) return;
        boolean firstOfTerm = core.commitIndex() < termStart;
        core.commitThrough(index);
        if (firstOfTerm && index >= termStart) readArrived();
    }

    /// Thesis §4.2.2: a leader that has lost its vote leads without counting itself until that
    /// change is committed, and then steps down. This leader also waits until the entry is
    /// delivered, so that the caller gets its answer.
    private boolean wasRemovedAsVoter() {
        return !core.electorate().isVoter(core.self)
                && core.appliedIndex() >= core.log.membershipIndex();
    }

    private void stepDownAfterRemoval() {
        announceCommit(core.commitIndex());
        // No time is left to catch a successor up, and one with a shorter log may lose the election.
        var able = successors();
        long longest = able.stream().mapToLong(Progress::expectedLast).max().orElse(0);
        able.stream().filter(voter -> voter.expectedLast() == longest).findFirst().ifPresent(
                successor -> core.out.send(successor.peer, new Message.TimeoutNow(core.term())));
        core.becomeFollower(core.term(), null);
    }

    /// Tells followers the commit index if no append does it. Under load the next append carries
    /// it: a separate message for every commit would wake every follower twice per batch (ADR 6).
    /// Linearizable reads on replicas do not wait for it, because the read index tells them what to
    /// apply.
    ///
    /// @param index only followers that do not know yet that this index is committed get a message
    void announceCommit(long index) {
        for (var follower : followers.values()) {
            if (!lacksCommitIndex(index, follower)) continue;
            follower.commitSent = Math.min(core.commitIndex(), follower.next - 1);
            core.out.send(follower.peer, new Message.Committed(core.term(),
                    core.log.positionAt(follower.commitSent)));
        }
    }

    boolean hasUnannouncedCommit() {
        for (var follower : followers.values())
            if (lacksCommitIndex(core.commitIndex(), follower)) return true;
        return false;
    }

    /// If the log does not hold the follower's position any longer, the follower gets a snapshot
    /// instead.
    private boolean lacksCommitIndex(long committed, Progress follower) {
        long through = Math.min(committed, follower.next - 1);
        return follower.streaming && through > follower.commitSent
                && through >= core.log.base().index();
    }

    boolean hearsMajority() {
        int ticks = 2 * core.config.heartbeatTicks();
        return core.electorate().isMajority(id -> id.equals(core.self) || isHeardWithin(ticks, id));
    }

    private boolean isHeard(NodeId peer) {
        return isHeardWithin(core.config.electionTicksMin(), peer);
    }

    private boolean isHeardWithin(int ticks, NodeId peer) {
        var follower = followers.get(peer);
        return follower != null && follower.silentTicks < ticks;
    }

    long matchOf(NodeId peer) {
        var follower = followers.get(peer);
        return follower == null ? 0 : follower.match;
    }

    // Messages.

    @Override
    public void received(NodeId from, Message message) {
        var follower = followers.get(from);
        if (follower == null) return;
        // A replica may send a read request in an older term. This does not prove that it accepts
        // this leader.
        if (message.term() == core.term()) follower.heard();
        switch (message) {
            case Message.AppendAck ack -> acknowledged(follower, ack);
            case Message.AppendReject reject -> rejected(follower, reject);
            case Message.HeartbeatReply reply -> heartbeatAnswered(follower, reply);
            case Message.ReadRequest request -> readRequested(from, request);
            case Message.Append _, Message.Heartbeat _, Message.Committed _, Message.TimeoutNow _, Message.SnapshotOffer _ ->
                throw new IllegalStateException(
                        "another leader in term " + core.term() + ": " + from);
            case Message.VoteReply _ -> {
            }
            // A late reply to a request that this node sent as a follower.
            case Message.ReadReply _ -> {
            }
            case Message.VoteRequest _ -> throw new IllegalStateException("handled in every role");
        }
    }

    private void heartbeatAnswered(Progress follower, Message.HeartbeatReply reply) {
        follower.heartbeatAnswered(reply);
        boolean logsMatch = core.log.holds(reply.last());
        if (logsMatch) follower.receivedThrough(reply.last().index());
        var loss = follower.detectLoss(reply);
        if (loss == Progress.Loss.ACKNOWLEDGEMENT && logsMatch) {
            // An empty append asks for the acknowledgement again, and the stream continues.
            core.out.send(follower.peer,
                    new Message.Append(core.term(), reply.last(), List.of(), core.commitIndex()));
        } else if (loss != Progress.Loss.NONE) {
            follower.resumeProbing();
        }
        if (follower.mayRepeatProbe()) {
            follower.waiting = false;
            probe(follower);
        } else {
            replicate(follower);
        }
        rounds.confirm();
    }

    private void acknowledged(Progress follower, Message.AppendAck ack) {
        if (!core.log.matchesLeaderAt(ack.matched())) {
            throw new IllegalStateException(follower.peer + " acknowledged " + ack.matched()
                    + ", which this leader's log does not hold");
        }
        follower.acknowledged(ack.matched().index());
        advanceCommit();
        replicate(follower);
        handOverIfCaughtUp();
    }

    private void rejected(Progress follower, Message.AppendReject reject) {
        boolean stale = follower.streaming
                ? reject.previous().index() <= follower.match
                : reject.previous().index() != follower.next - 1;
        if (stale) return;
        long common = core.log.lastPossibleMatch(reject.hint()).index();
        if (common < follower.match) follower.lostAcknowledged(common);
        follower.probeFrom(common + 1);
        probe(follower);
    }

    @Override
    public void synced() {
        advanceCommit();
    }

    @Override
    public void connected(NodeId peer) {
        var follower = followers.get(peer);
        if (follower == null) return;
        follower.resumeProbing();
        // Without enough links, rounds for reads may have asked fewer voters than necessary.
        rounds.chooseVotersAgain();
        rounds.send(follower);
        probe(follower);
    }

    /// Appends that were sent ahead may be lost. The next heartbeat reply or a new link resumes.
    @Override
    public void disconnected(NodeId peer) {
        var follower = followers.get(peer);
        if (follower == null) return;
        follower.resumeProbing();
        follower.waiting = true;
        rounds.askRemainingVoters();
        rounds.chooseVotersAgain();
    }

    // Time.

    @Override
    public int idleTicks() {
        int heartbeat = core.config.heartbeatTicks();
        boolean isIdle = !transferring() && core.electorate()
                .isMajority(id -> id.equals(core.self) || isHeardWithin(2 * heartbeat, id));
        return isIdle ? heartbeat - heartbeatTicks : 0;
    }

    @Override
    public void tick() {
        int electionTicks = core.config.electionTicksMin();
        for (var follower : followers.values())
            follower.tick();
        boolean hearsMajority = core.electorate().isMajority(
                id -> id.equals(core.self) || isHeard(id));
        if (!hearsMajority) {
            core.becomeFollower(core.term(), null);
            return;
        }
        if (wasRemovedAsVoter()) {
            stepDownAfterRemoval();
            return;
        }
        replaceableTicks = isReplaceable()
                ? Math.min(replaceableTicks + 1, core.unsyncedTicks())
                : 0;
        if (replaceableTicks > electionTicks) {
            // The disk hangs. The leader tries to hand over, and steps down if that has failed.
            if (replaceableTicks > 2 * electionTicks || !startTransfer(null)) {
                core.becomeFollower(core.term(), null);
                return;
            }
        }
        if (transferTo != null && ++transferTicks > electionTicks) transferTo = null;
        announceCommit(core.commitIndex());
        rounds.tick();
        if (++heartbeatTicks >= core.config.heartbeatTicks()) {
            // Rounds for reads do not reset this timer: the timed heartbeats also detect lost
            // messages.
            heartbeatTicks = 0;
            rounds.start();
            for (var follower : followers.values())
                follower.heartbeatSent(rounds.latest());
        }
    }

    void ticksMissed(int ticks) {
        heartbeatTicks += Math.min(ticks, core.config.heartbeatTicks());
    }

    /// Whether the other voters may be able to elect a successor, for which they must sync their
    /// votes. Otherwise a leader whose disk hangs stays, because it can at least serve reads.
    private boolean isReplaceable() {
        return core.electorate().isMajority(id -> !id.equals(core.self) && !diskHangsOn(id));
    }

    private boolean diskHangsOn(NodeId peer) {
        var follower = followers.get(peer);
        return follower != null && isHeard(peer)
                && follower.unsyncedTicks > core.config.electionTicksMin() / 2;
    }

    // Reads.

    /// Until the term's first entry is committed, reads wait for it.
    @Override
    public void readArrived() {
        if (core.commitIndex() >= termStart) rounds.addOwnReads();
    }

    /// A request of this term shows that the replica had not voted in a later term when its reads
    /// had arrived, and neither has this leader. If the two are a majority, no later leader existed
    /// then, so these reads need no round. The replica's ballot need not be synced, because its
    /// term is never older than a vote that it has sent.
    private void readRequested(NodeId replica, Message.ReadRequest request) {
        if (core.commitIndex() < termStart) {
            core.out.send(replica, new Message.ReadReply(core.term(), request.ticket(), null));
        } else if (request.term() == core.term() && isConfirmedBy(replica)) {
            core.out.send(replica,
                    new Message.ReadReply(core.term(), request.ticket(), core.commitIndex()));
        } else {
            rounds.add(replica, request.ticket());
        }
    }

    boolean isConfirmedBy(NodeId replica) {
        return core.commitIndex() >= termStart && core.isMajorityWith(replica);
    }

    long round() {
        return rounds.latest();
    }

    long leaseRound() {
        boolean mayServe = core.membership().leaseReads() && core.membershipIsCommitted()
                && core.commitIndex() >= termStart && core.electorate().isVoter(core.self)
                && !transferring() && !timeoutNowSent;
        return mayServe ? rounds.latestForLease() : 0;
    }

    // Leadership transfer (thesis §3.10).

    boolean transferring() {
        return transferTo != null;
    }

    void transfer(@Nullable NodeId to) {
        startTransfer(to);
    }

    private boolean startTransfer(@Nullable NodeId wanted) {
        if (transferring()) return true;
        var best = successors().stream()
                .filter(voter -> wanted == null || wanted.equals(voter.peer)).findFirst()
                .orElse(null);
        if (best == null) return false;
        transferTo = best.peer;
        transferTicks = 0;
        handOverIfCaughtUp();
        return true;
    }

    /// Returns the voters that were heard within an election timeout, in the order of
    /// [Event.Successors].
    private List<Progress> successors() {
        return Stream.concat(core.successors.stream(), followers.keySet().stream()).distinct()
                .filter(peer -> core.electorate().isVoter(peer) && core.connected.contains(peer)
                        && isHeard(peer))
                .map(followers::get).toList();
    }

    private void handOverIfCaughtUp() {
        if (transferTo == null || matchOf(transferTo) != core.log.last().index()) return;
        timeoutNowSent = true;
        core.out.send(transferTo, new Message.TimeoutNow(core.term()));
    }

    @Nullable
    PeerReport report(NodeId peer) {
        var follower = followers.get(peer);
        return follower == null
                ? null
                : new PeerReport(core.connected.contains(peer), follower.heardEver,
                        follower.silentTicks, follower.echoedRound, follower.match,
                        follower.appliedIndex, follower.bytesSent, follower.missing);
    }
}
