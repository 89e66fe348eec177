package org.bellwether.node.writes.v4;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.jspecify.annotations.Nullable;

/// Makes the entries of one turn of the leader's loop.
public final class CommandEntryMaker {
    private final Machine machine;
    private final Storage storage;
    private final NodeContext context;
    private final int entryBytesMax;
    private final WorkEstimator estimator;

    /// Admits writes while the leader has no space for more data.
    @FunctionalInterface
    public interface Reserve {
        /// Takes the space for a write, or returns the outcome that refuses it.
        @Nullable
        Outcome admit(PendingWrite write);
    }

    /// The payload of an entry, and its callers in the order of its commands.
    public record Planned(byte[] payload, List<PendingWrite> callers) {}

    public CommandEntryMaker(LocalState state, Limits limits, NodeContext context) {
        this.machine = state.machine();
        this.storage = state.storage();
        this.context = context;
        this.entryBytesMax = limits.entryBytesMax();
        this.estimator = new WorkEstimator(state, limits);
    }

    /// Takes waiting writes, answers those that it refuses, and returns the entries for the others.
    ///
    /// @param take         removes the writes before the first one that does not fit
    /// @param appendedWork of the writes that are not applied yet
    /// @param reserve      null if there is space for any write
    public List<Planned> plan(Raft core, LeaderTerm leading, Consumer<Predicate<PendingWrite>> take,
            long appendedWork, @Nullable Reserve reserve) {
        long last = core.last().index();
        estimator.forgetApplied(last);
        var turn = new AppendTurn(storage.roomBytes(), entryBytesMax, estimator,
                storage.appliedIndex() == last, appendedWork);
        var stamp = leading.stamp();
        var programs = new ProgramTurn(machine, context.programRunner(), turn, stamp, reserve);
        take.accept(programs::accepts);
        var writes = programs.finish();
        var refusal = turn.refusal();
        if (refusal == null) return entriesOf(stamp, leading.admit(writes));
        PendingCall.answerAll(writes, new Outcome.Refused(refusal));
        return List.of();
    }

    private static List<Planned> entriesOf(Stamp stamp, List<PendingWrite> writes) {
        var entries = new ArrayList<Planned>();
        for (int start = 0, end; start < writes.size(); start = end) {
            end = endOfEntry(writes, start);
            var group = writes.subList(start, end);
            var commands = new ArrayList<byte[]>(group.size());
            for (var write : group)
                commands.add(write.encoded());
            entries.add(new Planned(Payload.of(stamp, commands), group));
        }
        return entries;
    }

    /// Returns the end of the entry that [AppendTurn] has planned.
    private static int endOfEntry(List<PendingWrite> writes, int start) {
        int end = start + 1;
        while (end < writes.size() && writes.get(end).entry == writes.get(start).entry)
            end++;
        return end;
    }
}
