package org.bellwether.simulation.invariants;

import java.util.List;
import org.bellwether.log.Runway;
import org.bellwether.log.Runway.Flight;
import org.bellwether.raft.Persist;
import org.bellwether.raft.Synced;
import org.bellwether.simulation.world.FaultCounts;
import org.bellwether.simulation.world.World;
import org.jspecify.annotations.Nullable;

/// The runway of an [ObservedLog].
record ObservedRunway(int node, Runway runway, Invariants invariants,
        World world) implements Runway {
    @Override
    public @Nullable Flight begin(List<Persist> groups, int lane, boolean isAlone) {
        var flight = runway.begin(groups, lane, isAlone);
        if (flight == null) return null;
        groups.forEach(group -> invariants.writes(node, group));
        if (!isAlone) world.counts().count(FaultCounts.Kind.OVERLAPPING_FLIGHTS);
        return flight;
    }

    @Override
    public Synced land(Flight flight) {
        invariants.syncedThrough(node, flight.lastIndex());
        return runway.land(flight);
    }

    @Override
    public void handBack(@Nullable Throwable failure) {
        if (failure != null) world.counts().count(FaultCounts.Kind.FAILED_FLIGHTS);
        runway.handBack(failure);
    }
}
