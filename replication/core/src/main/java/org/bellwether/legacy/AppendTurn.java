package org.bellwether.legacy;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.bellwether.api.Limits;
import org.bellwether.api.Refusal;
import org.bellwether.machine.Payload;
import org.bellwether.machine.rows.Location;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.request.RequestDescription;
import org.jspecify.annotations.Nullable;

/// Chooses the writes that the leader appends in one turn of the loop, and divides them into entries that each node can
/// apply in a few milliseconds. It accepts writes in order until their size or their work reaches its limit, or
/// the tables might not have room for them.
final class AppendTurn {
    /// A write adds fewer bytes to the tables than it has work, but a large value can take twice
    /// its length of the heap.
    private static final int HEAP_PER_BYTE = 2;

    private final int entryBytesMax;
    private final WorkEstimator estimator;
    private final boolean isAllApplied;
    private final long appendedWork;
    private final long roomBytes;
    private long bytes;
    private long work;
    private boolean isFull;
    private @Nullable Refusal refusal;

    private int entry;
    private long entryBytes = Payload.HEADER_BYTES;
    private long entryWork;
    /// Large values that the entry changes. The tables get only the last state of each.
    private final Set<Location> changedKeys = new HashSet<>(0);
    private final Map<PendingWrite, Placement> placements = new HashMap<>();

    /// @param entry number of a write's entry among those of this turn
    /// @param work  of the write, in the unit of [Limits#ENTRY_WORK_BYTES]
    record Placement(int entry, long work) {}

    /// @param isAllApplied whether the tables have all entries of the log
    /// @param appendedWork of the writes that are not applied yet
    AppendTurn(long roomBytes, int entryBytesMax, WorkEstimator estimator, boolean isAllApplied,
            long appendedWork) {
        this.appendedWork = appendedWork;
        this.roomBytes = roomBytes;
        this.entryBytesMax = entryBytesMax;
        this.estimator = estimator;
        this.isAllApplied = isAllApplied;
    }

    /// Whether the write fits into this turn. If so, it has a [placement][#placementOf].
    boolean accepts(PendingWrite write) {
        boolean isFirst = bytes == 0;
        isFull |= !isFirst && (bytes + write.command.bytes > entryBytesMax
                || work >= Limits.TURN_WORK_BYTES);
        if (isFull) return false;
        int writeBytes = Payload.COMMAND_HEADER_BYTES + write.command.bytes;
        if (entryWork >= Limits.ENTRY_WORK_BYTES || entryBytes + writeBytes > entryBytesMax)
            beginEntry();
        var description = RequestDescription.of(write.command.decode(estimator.calls()));
        var uses = ValueUse.of(description);
        var calls = CallUse.of(description, estimator.calls());
        long changedBytes = uses.isEmpty() ? 0 : estimator.changedBytes(uses, changedKeys);
        if (changedBytes > Limits.CHANGED_BYTES_MAX) {
            isFull = true;
            // The estimate may be wrong while earlier writes are not applied. Then the next turn tries again.
            if (!isFirst || !isAllApplied) return false;
            refusal = new Refusal.OverLimit("command", changedBytes, Limits.CHANGED_BYTES_MAX,
                    "bytes in the values that it changes");
        }
        long callWork = calls.isEmpty() ? 0 : estimator.callWork(calls);
        long storedBytes = calls.isEmpty() ? 0 : estimator.storedBytes(calls);
        long writeWork = (long) Limits.COMMAND_WORK_BYTES_MIN * description.weight()
                + write.command.bytes
                + changedBytes + Math.max(callWork, storedBytes);
        if (!write.command.onlyRemoves
                && HEAP_PER_BYTE * (appendedWork + work + writeWork) > roomBytes) {
            isFull = true;
            if (!isFirst || appendedWork > 0) return false;
            if (refusal == null && write.command.bytes + changedBytes + storedBytes > roomBytes) {
                refusal = new Refusal.StorageFull("the leader has no memory for a result that may"
                        + " be so large; deletes and reads still work");
            }
        }
        bytes += write.command.bytes;
        work += writeWork;
        entryBytes += writeBytes;
        entryWork += writeWork;
        placements.put(write, new Placement(entry, writeWork));
        return true;
    }

    Placement placementOf(PendingWrite accepted) {
        return Objects.requireNonNull(placements.get(accepted));
    }

    boolean isAllApplied() {
        return isAllApplied;
    }

    private void beginEntry() {
        entry++;
        entryBytes = Payload.HEADER_BYTES;
        entryWork = 0;
        changedKeys.clear();
    }

    /// Returns why the only accepted write must be refused, or null.
    @Nullable
    Refusal refusal() {
        return refusal;
    }
}
