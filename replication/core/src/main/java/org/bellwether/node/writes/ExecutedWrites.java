package org.bellwether.node.writes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.api.Sequence;
import org.bellwether.machine.OpenEntry;
import org.bellwether.machine.call.CallTable;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.SequenceReceipt;
import org.jspecify.annotations.Nullable;

/// The writes that the leader has executed for one entry, in order, with the outcomes that their
/// callers get after the commit. Two lists save an object for each write.
final class ExecutedWrites {
    /// The entries that the leader makes for itself have no writes.
    static final ExecutedWrites NONE = new ExecutedWrites(List.of(), List.of());

    private final List<PendingWrite> callers;
    private final List<Outcome> outcomes;
    private long receiptBytes;
    /// By the index of the write.
    private final Map<Integer, Bytes> shortReceipts = new TreeMap<>();

    ExecutedWrites() {
        this(new ArrayList<>(), new ArrayList<>());
    }

    private ExecutedWrites(List<PendingWrite> callers, List<Outcome> outcomes) {
        this.callers = callers;
        this.outcomes = outcomes;
    }

    List<PendingWrite> callers() {
        return callers;
    }

    List<Outcome> outcomes() {
        return outcomes;
    }

    /// See [ReceiptWriter#bytesOf].
    long receiptBytes() {
        return receiptBytes;
    }

    boolean isEmpty() {
        return callers.isEmpty();
    }

    void add(PendingWrite write, Outcome outcome, long bytesOfReceipt) {
        receiptBytes += bytesOfReceipt;
        callers.add(write);
        outcomes.add(outcome);
    }

    /// Makes a [SequenceReceipt] for each sequence that needs one. No write may follow.
    void shortenReceipts(OpenEntry entry, CallTable calls) {
        for (int i = 0; i < callers.size(); i++) {
            var write = callers.get(i);
            if (!write.command.isSequence || !ReceiptWriter.needsReceipt(write, outcomes.get(i))
                    || !(outcomes.get(i) instanceof Outcome.Applied applied))
                continue;

            shortReceipts.put(i, SequenceReceipt.encode((Sequence) write.command.decode(calls),
                    applied, entry::readAtEnd));
        }
    }

    /// Returns null unless the write with this index has a [SequenceReceipt].
    @Nullable
    Bytes shortReceipt(int index) {
        return shortReceipts.isEmpty() ? null : shortReceipts.get(index);
    }

    PendingWrite removeLast() {
        outcomes.removeLast();
        return callers.removeLast();
    }

    /// Whether a caller has asked for an acknowledgement that only an entry can give.
    boolean needEntry() {
        for (var write : callers) {
            if (write.ack != Ack.QUORUM) return true;
        }
        return false;
    }

    void answerAll() {
        for (int i = 0; i < callers.size(); i++)
            callers.get(i).answer(outcomes.get(i));
    }
}
