package org.bellwether.node.writes;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.bellwether.api.Ack;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Token;
import org.bellwether.node.requests.AppendedEntry;
import org.bellwether.node.requests.InFlightRequests;
import org.bellwether.node.requests.InFlightRequests.EntryDoubt;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;

/// Answers the writes that this node has appended as leader, each when its [Ack] is satisfied.
/// Their callers wait in [InFlightRequests].
public final class AppendedWrites {
    private final InFlightRequests inFlight;
    /// Applied writes with [Ack#ALL].
    private final Deque<AppliedWrite> awaitingAllVoters = new ArrayDeque<>();
    private final LeaderAckedWrites leaderAcked;
    /// Writes with [Ack#LEADER] in flight. They are acknowledged when this node's disk has them.
    private int leaderAcksPending;
    private long leaderAckedThrough;
    /// Whether another node took over leadership and commits the entries in flight.
    private boolean handedOver;

    private record AppliedWrite(long index, PendingWrite write, Outcome.Applied outcome) {
        void answer(boolean onAllVoters) {
            write.answer(new Outcome.Applied(
                    new Result.Replicated(outcome.result(), onAllVoters), outcome.at()));
        }
    }

    AppendedWrites(InFlightRequests inFlight, LeaderAckedWrites leaderAcked) {
        this.inFlight = inFlight;
        this.leaderAcked = leaderAcked;
    }

    /// Returns the work of all entries that are not applied yet, in the unit of
    /// [Limits#ENTRY_WORK_BYTES].
    public long work() {
        return inFlight.appendedWork();
    }

    /// Must precede the proposal: a sole voter with a fast disk may apply the entry at once.
    public void add(AppendedEntry entry) {
        for (var write : entry.callers()) {
            if (write.ack == Ack.LEADER) leaderAcksPending++;
        }
        inFlight.addEntry(entry);
    }

    /// Called after each event that the core has handled: more disks may have the entries.
    void progressed(Raft core) {
        if (handedOver) return;
        if (leaderAcksPending > 0) ackSynced(core.syncedIndex());
        if (awaitingAllVoters.isEmpty()) return;
        long onAllVoters = core.syncedOnAllVoters();
        while (!awaitingAllVoters.isEmpty() && awaitingAllVoters.getFirst().index <= onAllVoters)
            awaitingAllVoters.removeFirst().answer(true);
    }

    private void ackSynced(long through) {
        for (var entry : inFlight.entries()) {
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

    /// @param ofCommands the outcomes from applying the entry; none if it has mutations
    void applied(Position at, List<Outcome> ofCommands) {
        var entry = inFlight.takeApplied(at);
        if (entry == null) return;
        var outcomes = ofCommands.isEmpty() ? entry.outcomes() : ofCommands;
        if (entry.callers().size() != outcomes.size()) {
            throw new IllegalStateException("entry " + at.index() + " has " + outcomes.size()
                    + " outcomes for " + entry.callers().stream().map(write -> write.id).toList());
        }
        for (int i = 0; i < outcomes.size(); i++)
            answer(at, entry.callers().get(i), outcomes.get(i));
    }

    private void answer(Position at, PendingWrite write, Outcome outcome) {
        switch (write.ack) {
            case LEADER -> {
                leaderAcksPending--;
                // The effects of one event can report an entry as synced and as committed.
                write.answer(new Outcome.Accepted(tokenOf(at)));
            }
            case QUORUM -> write.answer(outcome);
            case ALL -> {
                if (outcome instanceof Outcome.Applied applied) {
                    var waiting = new AppliedWrite(at.index(), write, applied);
                    // Only the new leader knows which voters have the entry.
                    if (handedOver)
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
    void applied(Position at, Function<? super PendingWrite, Outcome> outcome) {
        var entry = inFlight.takeApplied(at);
        if (entry == null) return;
        for (var write : entry.callers())
            write.answer(outcome.apply(write));
    }

    /// This node handed leadership over to a node that has all these entries. Their callers get the
    /// outcome when the entries are applied here. That does not work for [Ack#LEADER]: the entries
    /// must then be on the disk of the leader, which is another node now.
    void handOver() {
        if (leaderAcksPending > 0) {
            abandon(EntryDoubt.HANDED_OVER_UNSYNCED);
        } else {
            handedOver = true;
            answerAwaitingAllVoters();
        }
    }

    /// Answers the applied writes with [Ack#ALL] without waiting for further voters.
    void answerAwaitingAllVoters() {
        while (!awaitingAllVoters.isEmpty())
            awaitingAllVoters.removeFirst().answer(false);
    }

    /// Stops waiting for all appended entries.
    void abandon(EntryDoubt doubt) {
        inFlight.entriesInDoubt(doubt);
        leaderAcksPending = 0;
        handedOver = false;
        leaderAckedThrough = 0;
        answerAwaitingAllVoters();
    }

    void expire(long nowNanos) {
        inFlight.expireEntries(nowNanos);
        for (var waiting : awaitingAllVoters) {
            if (waiting.write.isOverdue(nowNanos)) waiting.answer(false);
        }
        awaitingAllVoters.removeIf(waiting -> waiting.write.isAnswered());
    }
}
