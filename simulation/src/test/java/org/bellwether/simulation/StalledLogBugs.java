package org.bellwether.simulation;

import java.util.List;

/// The planted bugs in which a node takes an applied entry for one that is on its disk.
final class StalledLogBugs {
    private StalledLogBugs() {}

    static List<PlantedBug> all() {
        var appliedAsSynced = Wiring.REAL.withRaftFactory(MisreportingRaft::takesAppliedForSynced);
        return List.of(
                new PlantedBug("backup reads beyond the synced log",
                        StalledLogScenarios.REPLACED_ENTRIES, "a backup gets", appliedAsSynced),
                new PlantedBug("repair reads beyond the synced log", StalledLogScenarios.REPAIR,
                        "the log lost entry", appliedAsSynced),
                new PlantedBug("stalled replica taken for caught up",
                        StalledLogScenarios.STALLED_REPLICA, "for caught up", appliedAsSynced),
                new PlantedBug("ack=all answered once applied", StalledLogScenarios.STALLED_LEADER,
                        "ack=all is answered", Wiring.REAL.withRaftFactory(
                                MisreportingRaft::takesAppliedForSyncedEverywhere)));
    }
}
