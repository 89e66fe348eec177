package org.bellwether.legacy;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.log.LogStore;
import org.bellwether.machine.Payload;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.requests.AppendedEntry;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.writes.EntryMaker;
import org.bellwether.node.writes.LegacyWrites;
import org.bellwether.node.writes.ReservedSpace;
import org.bellwether.raft.Event;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// Appends writes as commands, which every node executes after the commit.
final class CommandEntryMaker implements EntryMaker {
    private final LegacyWrites.LeaderParts parts;
    private final LeaderTerm leading;
    private final NodeContext context;
    private final Raft raft;
    private final WorkEstimator estimator;

    CommandEntryMaker(LegacyWrites.LeaderParts parts, LeaderTerm leading) {
        this.parts = parts;
        this.leading = leading;
        this.context = parts.context();
        this.raft = parts.raft();
        this.estimator = new WorkEstimator(parts.state(), parts.limits());
    }

    @Override
    public boolean appendWrites(boolean onlyForwarded, @Nullable ReservedSpace reserve) {
        var inbox = parts.inbox();
        if (inbox.contains(write -> parts.safeguards().awaitsUpgrade(write.id))) return false;
        int waiting = inbox.size();
        var turn = beginTurn(raft.last().index());
        var stamp = leading.stamp();
        var scripts = new ScriptTurn(parts.state().machine(), context.scriptRunner(), turn,
                stamp, reserve);
        if (onlyForwarded) {
            inbox.takeForwardedWhile(scripts::accepts);
        } else {
            inbox.takeWhile(scripts::accepts);
        }
        var writes = admit(scripts.finish(), turn.refusal());
        if (writes.isEmpty()) {
            // No entry will be applied that starts the next turn.
            if (inbox.size() != waiting && inbox.size() > 0) context.scheduleTurn();
            return false;
        }
        append(turn, stamp, writes);
        return true;
    }

    private AppendTurn beginTurn(long lastIndex) {
        var storage = parts.state().storage();
        estimator.forgetApplied(lastIndex);
        return new AppendTurn(storage.roomBytes(), parts.limits().entryBytesMax(), estimator,
                storage.appliedIndex() == lastIndex, parts.appended().work());
    }

    /// Answers the writes that are refused, and returns the others.
    private List<PendingWrite> admit(List<PendingWrite> writes, @Nullable Refusal refusal) {
        if (refusal == null) return leading.admit(writes);
        PendingCall.answerAll(writes, new Outcome.Refused(refusal));
        return List.of();
    }

    private void append(AppendTurn turn, Stamp stamp, List<PendingWrite> writes) {
        // The work of commands is unknown until they are applied.
        leading.expiryPace().wrote(0);
        var payloads = new ArrayList<byte[]>();
        for (int start = 0, end; start < writes.size(); start = end) {
            int entry = turn.placementOf(writes.get(start)).entry();
            var commands = new ArrayList<byte[]>();
            long work = 0;
            for (end = start; end < writes.size(); end++) {
                var placement = turn.placementOf(writes.get(end));
                if (placement.entry() != entry) break;
                commands.add(writes.get(end).command.encoded());
                work += placement.work();
            }
            payloads.add(Payload.of(stamp, commands));
            var at = new Position(raft.term(), raft.last().index() + payloads.size());
            parts.appended()
                    .add(new AppendedEntry(at, writes.subList(start, end), List.of(), work));
        }
        context.handle(new Event.Propose(payloads));
    }

    @Override
    public boolean appendMarker(byte[] marker) {
        context.handle(new Event.Propose(List.of(marker)));
        return true;
    }

    @Override
    public boolean appendRemoval(Stamp stamp, List<Bytes> rowKeys) {
        var payload = Payload.expiredKeys(stamp, rowKeys);
        if (!context.logHasRoomFor(LogStore.recordBytes(payload.length))) return false;
        context.handle(new Event.Propose(List.of(payload)));
        return true;
    }
}
