package org.bellwether.node.writes;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.bellwether.api.Ack;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Token;
import org.bellwether.node.loop.InvariantChecks;
import org.bellwether.node.requests.AppendedEntry;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.TimeoutCheck;
import org.bellwether.node.requests.UnknownOutcomes;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// Answers the writes that this node has appended as leader, each when its [Ack] is satisfied.
///
/// The callers keep waiting when the node loses its leadership, and the *applied* entries decide: a
/// truncated entry can still be committed from another node's copy. If an entry of a later term is
/// applied first, their writes never happened, and their clients' nodes repeat them (ADR 31).
public final class AppendedWrites {
    private final Inbox inbox;
    private final UnknownOutcomes unknown;
    private final InvariantChecks checks;
    /// In the order in which they were appended.
    private final Deque<AppendedEntry> entries = new ArrayDeque<>();
    private long work;
    /// Applied writes with [Ack#ALL].
    private final Deque<AppliedWrite> awaitingAllVoters = new ArrayDeque<>();
    private final LeaderAckedWrites leaderAcked;
    /// Writes with [Ack#LEADER] in flight. They are acknowledged when this node's disk has them.
    private int leaderAcksPending;
    private long leaderAckedThrough;
    /// The term in which this node leads; 0 if it does not.
    private long leadingTerm;

    private record AppliedWrite(long index, PendingWrite write, Outcome.Applied outcome) {
        void answer(boolean onAllVoters) {
            write.answer(new Outcome.Applied(
                    new Result.Replicated(outcome.result(), onAllVoters), outcome.at()));
        }
    }

    AppendedWrites(Inbox inbox, UnknownOutcomes unknown, LeaderAckedWrites leaderAcked,
            InvariantChecks checks) {
        this.inbox = inbox;
        this.unknown = unknown;
        this.leaderAcked = leaderAcked;
        this.checks = checks;
    }

    /// Returns the work of all entries that are not applied yet, in the unit of
    /// [NodeLimits#ENTRY_WORK_BYTES].
    public long work() {
        return work;
    }

    int entryCount() {
        return entries.size();
    }

    boolean hasCallers() {
        for (var entry : entries) {
            if (!PendingCall.areAnswered(entry.callers())) return true;
        }
        return false;
    }

    /// Must precede the proposal: a sole voter with a fast disk may apply the entry at once.
    public void add(AppendedEntry entry) {
        var last = entries.peekLast();
        checks.require(last == null || !last.at().equals(entry.at()),
                "two batches of writes wait for the same log entry");
        for (var write : entry.callers()) {
            if (write.ack == Ack.LEADER) leaderAcksPending++;
        }
        entries.addLast(entry);
        work += entry.work();
    }

    /// Lets callers wait for the entry that this leader proposes next.
    void addNext(Raft raft, List<PendingWrite> callers, List<Outcome> outcomes, long work) {
        if (callers.isEmpty()) return;
        var next = new Position(raft.term(), raft.last().index() + 1);
        add(new AppendedEntry(next, callers, outcomes, work));
    }

    private AppendedEntry removeFirst() {
        var entry = entries.removeFirst();
        work -= entry.work();
        for (var write : entry.callers()) {
            if (write.ack == Ack.LEADER) leaderAcksPending--;
        }
        return entry;
    }

    /// Called after each event that Raft has handled: more disks may have the entries.
    void progressed(Raft raft) {
        if (!raft.leads() || raft.term() != leadingTerm) return;
        if (leaderAcksPending > 0) ackSynced(raft.syncedIndex());
        if (awaitingAllVoters.isEmpty()) return;
        long onAllVoters = raft.syncedOnAllVoters();
        while (!awaitingAllVoters.isEmpty() && awaitingAllVoters.getFirst().index <= onAllVoters)
            awaitingAllVoters.removeFirst().answer(true);
    }

    private void ackSynced(long through) {
        for (var entry : entries) {
            if (entry.at().term() != leadingTerm) continue;
            if (entry.at().index() > through) return;
            if (entry.at().index() <= leaderAckedThrough) continue;
            leaderAckedThrough = entry.at().index();
            int answered = 0;
            for (var write : entry.callers()) {
                if (write.ack == Ack.LEADER && !write.isAnswered()) {
                    write.answer(new Outcome.Accepted(tokenOf(entry.at())));
                    answered++;
                }
            }
            leaderAcked.accepted(entry.at(), answered);
        }
    }

    private static Token tokenOf(Position at) {
        return new Token(at.term(), at.index());
    }

    /// An entry of this term is being applied, so the waiting entries of earlier terms are lost.
    void reachedTerm(long term) {
        while (!entries.isEmpty() && entries.getFirst().at().term() < term) {
            var lost = removeFirst();
            // A membership was made for the state of its time.
            if (lost.outcomes().isEmpty())
                PendingCall.answerAll(lost.callers(), Inbox.LOST_WITH_LEADERSHIP);
            else
                lost.callers().forEach(inbox::repeat);
        }
    }

    private @Nullable AppendedEntry take(Position at) {
        reachedTerm(at.term());
        if (entries.isEmpty()) return null;
        var first = entries.getFirst().at();
        // The next term would take these writes for lost, and repeat them.
        checks.require(first.term() != at.term() || first.index() >= at.index(),
                "a log entry was applied without answering its writes");
        return first.equals(at) ? removeFirst() : null;
    }

    /// @param ofCommands the outcomes from applying the entry; none if it has mutations
    void answerWrites(Position at, List<Outcome> ofCommands) {
        var entry = take(at);
        if (entry == null) return;
        var outcomes = ofCommands.isEmpty() ? entry.outcomes() : ofCommands;
        checks.require(entry.callers().size() == outcomes.size(),
                "a log entry does not have one outcome for each write");
        for (int i = 0; i < outcomes.size(); i++)
            answer(at, entry.callers().get(i), outcomes.get(i));
    }

    private void answer(Position at, PendingWrite write, Outcome outcome) {
        switch (write.ack) {
            // The effects of one event can report an entry as synced and as committed.
            case LEADER -> write.answer(new Outcome.Accepted(tokenOf(at)));
            case QUORUM -> write.answer(outcome);
            case ALL -> {
                if (outcome instanceof Outcome.Applied applied) {
                    var waiting = new AppliedWrite(at.index(), write, applied);
                    // Only the new leader knows which voters have the entry.
                    if (at.term() != leadingTerm)
                        waiting.answer(false);
                    else
                        awaitingAllVoters.addLast(waiting);
                } else {
                    write.answer(outcome);
                }
            }
        }
    }

    /// A membership was applied. It has one caller at most.
    void answerMembership(Position at, Function<? super PendingWrite, Outcome> outcome) {
        var entry = take(at);
        if (entry == null) return;
        for (var write : entry.callers())
            write.answer(outcome.apply(write));
    }

    void leaderChanged(Raft raft) {
        leadingTerm = raft.leads() ? raft.term() : 0;
        leaderAckedThrough = 0;
        answerAwaitingAllVoters();
    }

    /// Answers the applied writes with [Ack#ALL] without waiting for further voters.
    private void answerAwaitingAllVoters() {
        while (!awaitingAllVoters.isEmpty())
            awaitingAllVoters.removeFirst().answer(false);
    }

    /// A snapshot does not show which entries up to its index were committed.
    void snapshotInstalled(Position at) {
        if (entries.stream().anyMatch(entry -> entry.at().index() <= at.index()))
            abandon(UnknownOutcomes.Cause.SNAPSHOT,
                    "this node caught up from a snapshot, which does not show the write's result");
        reachedTerm(at.term());
    }

    /// Stops waiting for all appended entries.
    void abandon(UnknownOutcomes.Cause cause, String why) {
        while (!entries.isEmpty())
            removeFirst().callers().forEach(write -> unknown.answer(write, cause, why));
        answerAwaitingAllVoters();
    }

    void expire(TimeoutCheck now) {
        for (var entry : entries) {
            for (var write : entry.callers()) {
                if (write.isTimedByOrigin() || !write.isOverdue(now))
                    continue;
                unknown.answer(write, UnknownOutcomes.Cause.TIMEOUT, write.ack == Ack.LEADER
                        ? "the leader's disk did not confirm the write in time"
                        : "no quorum confirmed the write in time");
            }
        }
        for (var waiting : awaitingAllVoters) {
            if (waiting.write.isOverdue(now)) waiting.answer(false);
        }
        awaitingAllVoters.removeIf(waiting -> waiting.write.isAnswered());
    }

    void checkInvariants() {
        checks.expectTotal(work, "the bytes of appended writes",
                entries.stream().mapToLong(AppendedEntry::work).sum());
        checks.expectTotal(leaderAcksPending, "the appended writes with ack=leader",
                entries.stream().flatMap(entry -> entry.callers().stream())
                        .filter(write -> write.ack == Ack.LEADER).count());
        checks.expect(leadingTerm != 0 || awaitingAllVoters.isEmpty(),
                "a follower waits for the acknowledgements of all voters");
    }
}
