package org.bellwether.simulation.world;

import java.util.List;

/// The two directories of one machine: the log and the tables.
public record NodeDisks(SimulatedDisk log, SimulatedDisk tables) {
    public List<SimulatedDisk> both() {
        return List.of(log, tables);
    }

    public boolean haveFailed() {
        return log.hasFailed() || tables.hasFailed();
    }

    public void losePower() {
        log.losePower();
        tables.losePower();
    }

    public void processDied() {
        log.processDied();
        tables.processDied();
    }

    public void wipe() {
        log.wipe();
        tables.wipe();
    }

    /// [SimulatedDisk#fill]
    public void fill(boolean unannounced, boolean copiesOnWrite) {
        log.fill(unannounced, copiesOnWrite);
        tables.fill(unannounced, copiesOnWrite);
    }

    public void makeRoom() {
        log.makeRoom();
        tables.makeRoom();
    }

    public void heal() {
        log.heal();
        tables.heal();
    }
}
