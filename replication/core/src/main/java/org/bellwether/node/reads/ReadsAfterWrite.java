package org.bellwether.node.reads;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Token;
import org.bellwether.node.config.ClusterEpoch;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingRead;
import org.bellwether.node.requests.TimeoutCheck;
import org.bellwether.raft.Raft;
import org.bellwether.storage.RowStorage;

/// Reads of this node's own state that wait until it has applied a certain write.
final class ReadsAfterWrite {

    private final RowStorage storage;
    private final Consumer<PendingRead> answer;
    private final Set<Waiting> waiting = new LinkedHashSet<>();

    private static final class Waiting extends PendingRead {
        final Consistency.AfterWrite consistency;

        Waiting(Read read, Consistency.AfterWrite consistency, long deadlineNanos,
                Consumer<? super Outcome> reply) {
            super(read, deadlineNanos, reply);
            this.consistency = consistency;
        }
    }

    /// @param answer answers a read from the current state
    ReadsAfterWrite(RowStorage storage, Consumer<PendingRead> answer) {

        this.storage = storage;
        this.answer = answer;
    }

    int size() {
        return waiting.size();
    }

    void add(Raft raft, Read read, Consistency.AfterWrite consistency, long deadlineNanos,
            Consumer<? super Outcome> reply) {
        var call = new Waiting(read, consistency, deadlineNanos, reply);
        if (!answerIfDecided(raft, call)) waiting.add(call);
    }

    void entriesApplied(Raft raft) {
        if (waiting.isEmpty()) return;
        // A copy, because a caller may send its next read at once.
        for (var call : List.copyOf(waiting))
            if (answerIfDecided(raft, call)) waiting.remove(call);
    }

    /// Returns false if the read must wait.
    private boolean answerIfDecided(Raft raft, Waiting call) {
        switch (call.consistency) {
            case Consistency.AtLeast(var revision) -> {
                if (storage.revision().compareTo(revision) < 0) return false;
                answer.accept(call);
            }
            case Consistency.Including(var write) -> {
                switch (fate(raft, write)) {
                    case UNDECIDED -> {
                        return false;
                    }
                    case APPLIED -> answer.accept(call);
                    case LOST -> call.answer(new Outcome.Refused(new Refusal.Lost(write)));
                    case COMPACTED -> call.answer(new Outcome.Refused(
                            new Refusal.Forgotten(write, raft.base().index() + 1)));
                }
            }
        }
        return true;
    }

    private enum Fate {
        UNDECIDED, APPLIED, LOST,
        /// The log no longer shows whether the write was applied or lost.
        COMPACTED
    }

    /// Follows from the Log Matching Property: a log with a later entry of the write's term has the write too, and after
    /// the first entry of a later term there are no more of the write's term.
    private Fate fate(Raft raft, Token write) {
        if (isOfLostCluster(raft, write)) return Fate.COMPACTED;
        long applied = storage.appliedIndex();
        // A snapshot was installed, and Raft does not know it yet.
        if (applied < raft.base().index() || applied > raft.last().index()) return Fate.UNDECIDED;
        if (write.index() > applied)
            return raft.termAt(applied) > write.term() ? Fate.LOST : Fate.UNDECIDED;
        if (write.index() >= raft.base().index())
            return raft.termAt(write.index()) == write.term() ? Fate.APPLIED : Fate.LOST;
        if (raft.base().term() == write.term()) return Fate.APPLIED;
        return raft.base().term() < write.term() ? Fate.LOST : Fate.COMPACTED;
    }

    /// Only the log of a restored or recovered cluster begins at the term of its epoch.
    private static boolean isOfLostCluster(Raft raft, Token write) {
        long first = ClusterEpoch.of(raft.membership().cluster()).term();
        return write.term() < first && first <= raft.base().term();
    }

    void answerAll(Outcome outcome) {
        var all = List.copyOf(waiting);
        waiting.clear();
        PendingCall.answerAll(all, outcome);
    }

    void expire(TimeoutCheck now) {
        if (waiting.isEmpty()) return;
        PendingCall.expire(List.copyOf(waiting), now, new Outcome.Overloaded(
                Outcome.Busy.NOT_READY,
                "this node has not applied that write in time; it is at revision "
                        + storage.revision()));
        waiting.removeIf(PendingCall::isAnswered);
    }
}
