package org.bellwether.node.redelivery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.fields.PopId;
import org.bellwether.machine.call.PopRelease;
import org.bellwether.machine.keyspace.KeptPops;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// Goes through the kept pops in this node's tables, and returns those that no node will confirm.
///
/// It looks at what is stored, again and again, so it also finds a pop that commits after its node has
/// died or given up. A return names its pops, and skips those that were confirmed before it. So
/// neither a late pop nor a late return needs a fence.
final class OrphanSweep {
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final RedeliveryParts parts;
    private final Predicate<PopId> isKnown;
    /// Null between two passes.
    private @Nullable PopId position;
    private int ticksToSkip;
    private boolean isWriting;
    private long returned;

    OrphanSweep(RedeliveryParts parts, Predicate<PopId> isKnown) {
        this.parts = parts;
        this.isKnown = isKnown;
    }

    long returned() {
        return returned;
    }

    void onTick(Raft raft) {
        if (isWriting || ticksToSkip-- > 0) return;
        var self = parts.settings().self();
        // A replica returns only its own pops.
        if (position == null && !raft.leads()) position = new PopId(self, Long.MAX_VALUE);
        var page = parts.machine().catalog().kept().pops() == 0
                || !parts.context().tablesAreTrusted()
                        ? List.<KeptPops.Summary>of()
                        : parts.machine().keptPops(position, parts.batchPopsMax(),
                                RedeliveryParts.BATCH_BYTES_MAX);
        boolean isAtEnd = page.isEmpty()
                || !raft.leads() && !page.getLast().id().node().equals(self);
        position = isAtEnd ? null : page.getLast().id();
        ticksToSkip = isAtEnd ? parts.settings().cluster().ticks(PAUSE) : 0;
        var orphans = new ArrayList<PopId>(0);
        for (var pop : page)
            if (isOrphan(raft, pop)) orphans.add(pop.id());
        if (orphans.isEmpty()) return;
        isWriting = true;
        parts.writes().accept(PopRelease.RETURN_POPS.of(orphans), outcome -> {
            isWriting = false;
            if (outcome instanceof Outcome.Applied(Result.Amount(long pops), var _))
                returned += pops;
        });
    }

    private boolean isOrphan(Raft raft, KeptPops.Summary pop) {
        var node = pop.id().node();
        if (node.equals(parts.settings().self()))
            return parts.rules().returnsOwn(isKnown.test(pop.id()));
        if (!raft.leads()) return false;
        var report = raft.report(node);
        long tickNanos = parts.settings().cluster().tick().toNanos();
        return parts.rules().returnsForeign(
                report == null ? null : Duration.ofNanos(tickNanos * report.silentTicks()),
                Duration.ofMillis(parts.context().now().elapsedMillis() - pop.poppedMillis()));
    }
}
