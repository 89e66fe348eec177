package org.bellwether.node.writes;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.bellwether.api.Ack;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Token;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// Writes that this node, as leader, has appended, and whose callers wait for the outcome. From here on a caller
/// gets its result, or *unknown*, because the entry may still be applied.
final class AppendedWrites {
    /// In log order, for entries that are not applied yet.
    private final Deque<Batch> batches = new ArrayDeque<>();
    /// Applied writes with [Ack#ALL].
    private final Deque<AppliedWrite> awaitingAllVoters = new ArrayDeque<>();
    private final LeaderAckedWrites leaderAcked;
    /// Writes with [Ack#LEADER] in `batches`. They are acknowledged when this node's disk has them.
    private int leaderAcksPending;
    private long leaderAckedThrough;
    private long work;
    /// Whether another node took over leadership and commits the entries in `batches`.
    private boolean handedOver;

    /// The callers of one entry, in the order of its commands.
    ///
    /// @param work of all commands
    private record Batch(Position at, List<PendingWrite> writes, long work) {}

    private record AppliedWrite(long index, PendingWrite write, Outcome.Applied outcome) {
        void answer(boolean onAllVoters) {
            write.answer(new Outcome.Applied(
                    new Result.Replicated(outcome.result(), onAllVoters), outcome.at()));
        }
    }

    AppendedWrites(LeaderAckedWrites leaderAcked) {
        this.leaderAcked = leaderAcked;
    }

    /// Whether an entry with callers is not applied yet.
    boolean isWaiting() {
        return !batches.isEmpty();
    }

    int entryCount() {
        return batches.size();
    }

    /// Returns the work of all entries that are not applied yet, in the unit of [Limits#ENTRY_WORK_BYTES].
    long work() {
        return work;
    }

    void appended(Position at, List<PendingWrite> writes) {
        long added = 0;
        for (var write : writes) {
            added += write.work;
            if (write.ack == Ack.LEADER) leaderAcksPending++;
        }
        batches.addLast(new Batch(at, writes, added));
        work += added;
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
        for (var batch : batches) {
            if (batch.at.index() > through) return;
            if (batch.at.index() <= leaderAckedThrough) continue;
            leaderAckedThrough = batch.at.index();
            int answered = 0;
            for (var write : batch.writes) {
                if (write.ack == Ack.LEADER && !write.isAnswered()) {
                    write.answer(new Outcome.Accepted(tokenOf(batch.at)));
                    answered++;
                }
            }
            leaderAcked.accepted(batch.at, answered);
        }
    }

    private static Token tokenOf(Position at) {
        return new Token(at.term(), at.index());
    }

    /// @param outcomes of the entry's commands; none if the leader has executed the writes
    void applied(Position at, List<Outcome> outcomes) {
        var batch = take(at);
        if (batch == null) return;
        if (outcomes.isEmpty()) {
            for (var write : batch.writes)
                answer(batch.at, write, Objects.requireNonNull(write.outcome));
            return;
        }
        if (batch.writes.size() != outcomes.size()) {
            throw new IllegalStateException("entry " + at.index() + " has " + outcomes.size()
                    + " commands, but " + batch.writes.size() + " callers wait for it");
        }
        for (int i = 0; i < outcomes.size(); i++)
            answer(batch.at, batch.writes.get(i), outcomes.get(i));
    }

    /// Returns the callers of the applied entry, or null. Callers of other entries up to its index get *unknown*,
    /// because those entries were truncated.
    private @Nullable Batch take(Position at) {
        while (!batches.isEmpty() && batches.getFirst().at.index() <= at.index()) {
            var batch = batches.removeFirst();
            work -= batch.work;
            if (batch.at.equals(at)) return batch;
            PendingCall.answerAll(batch.writes, new Outcome.Unknown(
                    "another node leads, and it did not confirm the write"));
        }
        return null;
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
        var batch = take(at);
        if (batch == null) return;
        for (var write : batch.writes)
            write.answer(outcome.apply(write));
    }

    /// This node handed leadership over to a node that has all these entries. Their callers get the outcome when the
    /// entries are applied here. That does not work for [Ack#LEADER]: the entries must then be on the disk of the
    /// leader, which is another node now.
    void handOver() {
        if (leaderAcksPending > 0) {
            abandon("this node handed leadership over before its disk confirmed the write");
        } else {
            handedOver = true;
            answerAwaitingAllVoters();
        }
    }

    private void answerAwaitingAllVoters() {
        while (!awaitingAllVoters.isEmpty())
            awaitingAllVoters.removeFirst().answer(false);
    }

    /// Answers all callers with *unknown*: another leader may commit or truncate the entries.
    void abandon(String why) {
        var unknown = new Outcome.Unknown(why);
        while (!batches.isEmpty())
            PendingCall.answerAll(batches.removeFirst().writes, unknown);
        work = 0;
        leaderAcksPending = 0;
        handedOver = false;
        leaderAckedThrough = 0;
        answerAwaitingAllVoters();
    }

    void postpone(long nanos) {
        for (var batch : batches)
            PendingCall.postpone(batch.writes, nanos);
    }

    /// The batches stay, because other callers of the same entry may still have time.
    void expire(long nowNanos) {
        for (var batch : batches) {
            for (var write : batch.writes) {
                if (!write.isAnswered() && write.isOverdue(nowNanos)) {
                    write.answer(new Outcome.Unknown(write.ack == Ack.LEADER
                            ? "the leader's disk did not confirm the write in time"
                            : "no majority confirmed the write in time"));
                }
            }
        }
        for (var waiting : awaitingAllVoters) {
            if (waiting.write.isOverdue(nowNanos)) waiting.answer(false);
        }
        awaitingAllVoters.removeIf(waiting -> waiting.write.isAnswered());
    }
}
