package org.bellwether.simulation.invariants;

import java.util.List;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.Restore;
import org.bellwether.storage.Storage;
import org.bellwether.storage.View;

/// Real tables that report every change to the [Invariants].
public final class ObservedStorage extends ForwardingStorage {
    private final int node;
    private final Invariants invariants;
    private final World world;

    public ObservedStorage(int node, Storage real, Invariants invariants, World world) {
        super(real);
        this.node = node;
        this.invariants = invariants;
        this.world = world;
    }

    @Override
    public void commit(List<Change> changes, CommitMetadata mark) {
        invariants.applied(node, changes, mark);
        super.commit(changes, mark);
    }

    @Override
    public void replace(List<Change> changes, CommitMetadata mark) {
        invariants.replaced(node, changes, mark);
        super.replace(changes, mark);
    }

    @Override
    public long flush(View now) {
        long durable = super.flush(now);
        world.counts().count(FaultCounts.Kind.FLUSHES);
        invariants.flushed(node, durable);
        return durable;
    }

    @Override
    public void install(Restore restore) {
        super.install(restore);
        if (real.appliedIndex() == 0) {
            world.counts().count(FaultCounts.Kind.DROPPED_TABLES);
            invariants.dropped(node);
            return;
        }
        world.counts().count(FaultCounts.Kind.SNAPSHOTS_INSTALLED);
        invariants.installed(node, real);
    }
}
